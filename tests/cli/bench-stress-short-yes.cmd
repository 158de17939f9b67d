64
bench stress --fault kill -y
