64
queue purge jobs --yes=
