%% "stopped" if the application was stopped, and not about to start.
rabbit_boot_state:get().
