64
setup export shop.yaml
