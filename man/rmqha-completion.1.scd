rmqha-completion(1)

# NAME

rmqha-completion - print the completion script for a shell

# SYNOPSIS

*rmqha completion* [_options_] _SHELL_

# DESCRIPTION

Prints a script for bash, zsh or fish that completes commands, options and their values: contexts, local
clusters, strategies, formats, columns, files, kinds of objects, and the keys of _KEY=VALUE_ and *--accept*. Packages install it for all three shells. The script gets its
suggestions from *rmqha* itself, so it stays correct after an upgrade.

Names of queues, exchanges, policies, vhosts, users, nodes and connections come from the cluster that the command line selects. Completion waits
at most a second for these names, offers at most 200 names, and never asks for a password. If the cluster does not
answer, no error is shown.

# EXIT STATUS

*0*
	Success.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Enable completion in the current bash; add the line to ~/.bashrc to make it permanent:

	*source <(rmqha completion bash)*

Enable completion in every new zsh:

	*rmqha completion zsh > "${fpath[1]}/\_rmqha"*

# SEE ALSO

*rmqha*(1)
