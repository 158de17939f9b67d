65
queue load missing.dump --check
