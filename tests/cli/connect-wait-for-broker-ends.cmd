75
connect --wait-for-broker 1s --node 127.0.0.1:1 -q
