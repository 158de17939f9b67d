64
--via bastion connect
