64
client close --of-user shop --queue= --yes
