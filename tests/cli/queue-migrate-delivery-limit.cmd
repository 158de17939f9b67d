64
queue migrate --all --plan --delivery-limit many
