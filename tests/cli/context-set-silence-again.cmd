0
context set prod silence=QUEUE-BACKLOG:mail
config [contexts.prod]
config silence = ["QUEUE-NO-CONSUMER:archive.*"]
