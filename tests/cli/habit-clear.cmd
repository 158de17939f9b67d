64
queue clear jobs
