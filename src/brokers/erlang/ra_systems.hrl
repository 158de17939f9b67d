%% From RabbitMQ 3.9 on, Ra's functions take the name of a system.
HasSystems = erlang:function_exported(ra_directory, uid_of, 2),
