64
drain rabbit1
