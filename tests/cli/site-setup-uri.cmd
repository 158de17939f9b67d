64
site setup --active a --standby b --active-uri amqp://user:secret@host
