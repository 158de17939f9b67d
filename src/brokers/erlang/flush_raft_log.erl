%% Writes the write-ahead log of the quorum queues to their segments, which frees its memory.
ra_log_wal:force_roll_over(ra_log_wal).
