%% Prints what kind of file each setting names. No content leaves the node. _1: a list of KEY:PATH, both in Base64.
-include("print_files.hrl").
[Put(named, base64:decode(K), case file:read_file(base64:decode(P)) of
     {error, _} -> "unreadable";
     {ok, B} -> case binary:match(B, <<"-----BEGIN ">>) of nomatch -> "other"; _ -> "pem" end end)
 || Pair <- binary:split(_1, <<",">>, [global]), [K, P] <- [binary:split(Pair, <<":">>)]], ok.
