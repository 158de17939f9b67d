64
consume jobs
env RMQHA_DRY_RUN=true
