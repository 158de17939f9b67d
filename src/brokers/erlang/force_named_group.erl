%% Gives the Raft group _1 the members in the list of nodes _2.
-include("node_list.hrl").
-include("force_group.hrl").
Force(binary_to_atom(_1, utf8), NodeList(_2)).
