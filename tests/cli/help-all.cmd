0
--help-all
