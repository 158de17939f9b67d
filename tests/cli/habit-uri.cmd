64
--uri amqp://ops:topsecret@rabbit1 queue rm jobs
secret topsecret
