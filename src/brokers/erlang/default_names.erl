%% The user and the vhost that every new node has.
{application:get_env(rabbit, default_user), application:get_env(rabbit, default_vhost)}.
