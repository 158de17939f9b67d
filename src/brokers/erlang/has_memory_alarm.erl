%% Whether this node has a memory alarm.
lists:keymember({resource_limit, memory, node()}, 1, rabbit_alarm:get_alarms()).
