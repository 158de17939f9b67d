64
cluster init systemd a b.example.com --dry-run
