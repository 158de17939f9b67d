64
setup shovel restart mover
