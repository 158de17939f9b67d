%% The watermark as it is set: 0.6, {absolute,1000000} or {absolute,"2GB"}.
vm_memory_monitor:get_vm_memory_high_watermark().
