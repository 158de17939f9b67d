3
monitor check --end-to-end --dry-run
