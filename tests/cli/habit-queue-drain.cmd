64
queue drain jobs
