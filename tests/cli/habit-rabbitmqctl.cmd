64
list_queues name messages
