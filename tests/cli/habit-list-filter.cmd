64
binding list --exchange orders
