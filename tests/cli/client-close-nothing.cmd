64
client close
