64
queue purge jobs --where body~ --yes
