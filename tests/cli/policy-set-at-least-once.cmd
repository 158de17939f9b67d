1
policy set dead '.*' dead-letter-strategy=at-least-once overflow=reject-publish --node 127.0.0.1:1,management=1
env RMQHA_PASSWORD=x
