64
bench stress --fault kill -y --duration 5s
