0
--json get contexts
