%% The plugins that the file of enabled plugins names. Packages let only root run rabbitmq-plugins.
{ok, File} = application:get_env(rabbit, enabled_plugins_file), rabbit_plugins:read_enabled(File).
