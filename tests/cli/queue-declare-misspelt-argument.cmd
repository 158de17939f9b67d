64
queue declare jobs --argument x-dead-letter-exchnage=dlx --node 127.0.0.1:1
