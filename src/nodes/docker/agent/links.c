// Creates veth pairs. It includes the Linux nodes' netlink code, whose request builder is private to that file.
#include "../../../../images/node/agent/network.c"
#include "pod-network.h"

int create_veth(const char *name, int peer_netns, const char *peer_name) {
  struct request r = link_request(NULL);
  put(&r, IFLA_IFNAME, name, strlen(name) + 1);
  struct rtattr *info = put(&r, IFLA_LINKINFO, NULL, 0);
  put(&r, IFLA_INFO_KIND, "veth", 4);
  struct rtattr *data = put(&r, IFLA_INFO_DATA, NULL, 0);
  struct ifinfomsg peer_head = {.ifi_family = AF_UNSPEC};
  struct rtattr *peer = put(&r, VETH_INFO_PEER, &peer_head, sizeof peer_head);
  put(&r, IFLA_IFNAME, peer_name, strlen(peer_name) + 1);
  put(&r, IFLA_NET_NS_FD, &peer_netns, 4);
  close_nest(&r, peer);
  close_nest(&r, data);
  close_nest(&r, info);
  return ask(&r, RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
}
