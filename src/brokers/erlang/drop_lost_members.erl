%% Removes the node _1 from quorum queues, and from the Raft groups in the list _2. `forget_cluster_node` does that too,
%% but refuses a node that the forced metadata store has dropped already.
-include("node_list.hrl").
Node = binary_to_atom(_1, utf8), rabbit_quorum_queue:shrink_all(Node),
[catch ra:remove_member([{Name, N} || N <- [node() | nodes()]], {Name, Node}) || Name <- NodeList(_2)], ok.
