%% Whether the node has booted, and its application runs.
rabbit:is_running().
