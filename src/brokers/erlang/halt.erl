%% Ends the Erlang VM as abruptly as SIGKILL, and with its exit code.
erlang:halt(137, [{flush, false}]).
