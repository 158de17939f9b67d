0
__complete policy set p . max-
