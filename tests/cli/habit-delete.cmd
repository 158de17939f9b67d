64
--context prod queue rm jobs --vhost shop
