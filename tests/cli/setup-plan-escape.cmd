65
setup plan - --node 127.0.0.1:1,management=1
stdin [[policies]]\npattern = "^zz\\."\n
