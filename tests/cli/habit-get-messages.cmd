64
get messages jobs
