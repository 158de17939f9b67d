rmqha-context(1)

# NAME

rmqha-context - save clusters under names, and choose the default one

# SYNOPSIS

*rmqha context list* [_options_]++
*rmqha context show* [_options_] [_NAME_]++
*rmqha context use* [_options_] _NAME_++
*rmqha context set* [_options_] _NAME_ _SETTING..._++
*rmqha context delete* [_options_] _NAME_++
*rmqha context import kubernetes* [_options_] [_CLUSTER_]++
*rmqha context import docker* [_options_] [_CLUSTER_]

# DESCRIPTION

A context is a named cluster: its nodes, user, virtual host, TLS and other connection settings, its thresholds, and
default options for commands. Contexts are defined under [contexts.NAME] in the configuration file. Local clusters
created by *rmqha cluster up* are contexts too.

*use*, *set*, *delete* and *import* change the user's own configuration file, or the one given by *--config*. They keep other
content and comments. With *--dry-run* they only show the new file.

# COMMANDS

## list

List all contexts, from the configuration files and local clusters. The current one is marked.

*--columns* _A,B_
	@help.

*--no-headers*
	@help. See *LISTS* in *rmqha*(1).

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

## delete

Deletes a context with its tables, and the comments right above its lines. If it was the current one, none is current
afterwards. The context of a local cluster goes with *rmqha cluster down*.

*--if-exists*
	@help.

## import kubernetes

Finds a cluster with *kubectl*, saves it as a context, and tries the login. The context becomes the default if there is
none yet. Connection options that you give, such as *--vhost*, *--cacert*, or *--user* with *--password-file*, are saved
too. Run it again after scaling: it updates the nodes, and keeps the other settings.

_CLUSTER_ is the name of a RabbitmqCluster of the Cluster Operator, a release of Bitnami's chart, or a StatefulSet, such
as that of *rmqha cluster init kubernetes*. All namespaces are searched; if you may not list them, only that of
kubectl's context.

The context names the Kubernetes context and namespace, so it stays with this cluster when kubectl's current context
changes. It reaches the pods by port-forwards; see *TUNNELS* in *rmqha*(1). The password stays in the cluster's secret,
and is read from there by each command. If the pods accept only TLS, give the CA with *--cacert*, and *--server-name*
unless the certificate has the names POD.SERVICE.NAMESPACE.

This needs the rights to list statefulsets, to get pods and that secret, and to create pods/portforward. Commands that
restart nodes or read their logs need more; see *NODE HOSTS* in *rmqha*(1).

*--as* _NAME_
	@help.

*-n*, *--namespace* _NAME_
	@help.

*--kube-context* _NAME_
	@help.

## import docker

The same for a container, or for all brokers of a Compose project, with *docker*. Nodes are reached at their published
ports; otherwise at the container's own address, with a warning. If the Docker context uses ssh, so does rmqha.

The login is that of *rmqha cluster init compose*, or that in the container's variables RABBITMQ_DEFAULT_USER and
RABBITMQ_DEFAULT_PASS (Bitnami: first RABBITMQ_USERNAME and RABBITMQ_PASSWORD), where the password stays. Otherwise it is guest.

*--as* _NAME_
	@help.

*--docker-context* _NAME_
	@help.

# EXIT STATUS

*0*
	Success.

*1*
	*import*: no cluster was found.

*3*
	*import*: the context is saved, but the login did not work.

*64*
	Unknown setting, or invalid value. *import*: several clusters match, or another cluster's context has that name.

*69*, *77*
	*import*: kubectl or docker failed, or lacks a right.

*78*
	There is no context called _NAME_, or the configuration file cannot be read.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Define a cluster with two nodes and a user, and make it the default:

	*rmqha context set prod node=rabbit1 node=rabbit2,weight=2 user=ops*

	*rmqha context use prod*

Change a threshold:

	*rmqha context set prod thresholds.memory\_usage\_max=70*

# SEE ALSO

*rmqha*(1), *rmqha-cluster*(1)
