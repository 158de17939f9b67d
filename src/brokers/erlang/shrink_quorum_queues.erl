%% Removes the node _1 from all quorum queues. On 4.3, `rabbitmq-queues shrink` refuses a node that does not run.
rabbit_quorum_queue:shrink_all(binary_to_atom(_1, utf8)).
