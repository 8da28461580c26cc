// The agent's subcommands for the network, which pod-network.c documents.
#pragma once

int pod_link(char **argv);
int node_link(char **argv);
int pod_routes(char **argv);
int load_nftables(char **argv);

// A veth pair with one end in the current network namespace. Returns 0 or -errno.
int create_veth(const char *name, int peer_netns, const char *peer_name);
