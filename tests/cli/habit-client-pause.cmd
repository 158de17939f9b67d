64
client pause
