rmqha-context(1)

# NAME

rmqha-context - save clusters under names, and choose the default one

# SYNOPSIS

*rmqha context list* [_options_]++
*rmqha context show* [_options_] [_NAME_]++
*rmqha context use* [_options_] _NAME_++
*rmqha context set* [_options_] _NAME_ _SETTING..._

# DESCRIPTION

A context is a named cluster: its nodes, user, virtual host, TLS and other connection settings, its thresholds, and
default options for commands. Contexts are defined under [contexts.NAME] in the configuration file. Local clusters
created by *rmqha cluster up* are contexts too.

*use* and *set* change the user's own configuration file, or the one given by *--config*. They keep other
content and comments. With *--dry-run* they only show the new file.

# COMMANDS

## list

List all contexts, from the configuration files and local clusters. The current one is marked.

## show

Show the settings of a context (default: the selected one); passwords are hidden.

## use

Make a context the default. *RMQHA\_CONTEXT*, *RMQHA\_NODE* and *RMQHA\_URI* override the default; rmqha warns if one
of them is set.

## set

Add a context or change its settings.

_SETTING_ is KEY=VALUE. Repeat node=HOST for more nodes. KEY= removes a setting. A context names its nodes
either by _uri_ or by _node_: to change from one to the other, remove the old setting with _uri=_ or _node=_
in the same command.

# EXIT STATUS

*0*
	Success.

*64*
	Unknown setting, or invalid value.

*78*
	There is no context called _NAME_, or the configuration file cannot be read.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Define a cluster with two nodes and a user, and make it the default:

	*rmqha context set prod node=rabbit1 node=rabbit2,weight=2 user=ops*

	*rmqha context use prod*

Change a threshold:

	*rmqha context set prod thresholds.memory\_usage\_max=70*

Go back to the default vhost:

	*rmqha context set prod vhost=*

Read the settings in a script:

	*rmqha context show prod --format json*

# SEE ALSO

*rmqha*(1), *rmqha-cluster*(1)
