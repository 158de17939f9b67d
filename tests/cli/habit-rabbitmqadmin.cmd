64
declare queue name=jobs
