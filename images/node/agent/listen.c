// "listen": a TCP port, or a socket in the file system, whose connections the page takes; "accepted": one of those connections.
//
// Keys of "listen": port, netns, uid, gid, host (IPv4; any address if left out), or path in place of them; knock(1). STARTED once bound. DATA is a run of u32, each a
// connection's socket, which the page opens with "accepted" (key: socket). Its STARTED has `source` and `destination` as IP:PORT, the
// latter from before any NAT in the socket's network namespace.
// With `knock` nothing is accepted: the one DATA is the listening socket itself, sent when
// somebody waits, for a program that is started then and goes on with it ("exec", key: socket). CLOSE gives the port back; RESULT "ok".
#include "agent.h"
#include <arpa/inet.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

#define SO_ORIGINAL_DST 80 // from linux/netfilter_ipv4.h, which conflicts with the C library's headers
#define ADDRESS_LENGTH (INET_ADDRSTRLEN + 6)

struct listener {
  struct stream *stream;
  struct watch socket;
  struct socket_owner owner;
  bool knock;
};

static void ready(struct watch *w, uint32_t events) {
  (void)events;
  struct listener *l = w->owner;
  if (l->knock) {
    uint32_t number = w->fd;
    watch_set(w, 0);
    stream_data(l->stream, T_DATA, &number, sizeof number);
    return;
  }
  for (int fd; l->stream->window >= CHUNK && (fd = accept_socket(w->fd, l->owner)) >= 0;) {
    uint32_t number = fd;
    stream_data(l->stream, T_DATA, &number, sizeof number);
  }
}

static void on_close(struct stream *s) { stream_result(s, "ok", NULL); }

static void on_free(struct stream *s) {
  struct listener *l = s->state;
  watch_close(&l->socket);
  free(l);
}

static const struct operation listen_operation = {.close = on_close, .free = on_free};

static int bind_address(int fd, const struct list *l) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(list_number(l, "port", 0))};
  const char *host = list_get(l, "host");
  int yes = 1;
  if (host && inet_pton(AF_INET, host, &address.sin_addr) != 1) return errno = EINVAL, -1;
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  return bind(fd, (struct sockaddr *)&address, sizeof address);
}

static int bind_path(int fd, const char *path) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  if (strlen(path) >= sizeof address.sun_path) return errno = ENAMETOOLONG, -1;
  strcpy(address.sun_path, path);
  unlink(path);
  return bind(fd, (struct sockaddr *)&address, sizeof address);
}

void open_listen(uint32_t id, const struct list *l) {
  const char *path = list_get(l, "path");
  int fd = open_socket(l, path ? AF_UNIX : AF_INET, SOCK_STREAM);
  if (fd < 0 || (path ? bind_path(fd, path) : bind_address(fd, l)) < 0 || listen(fd, 1024) < 0) {
    int error = errno;
    if (fd >= 0) close(fd);
    stream_error_id(id, error, "bind");
    return;
  }
  struct listener *listener = calloc(1, sizeof *listener);
  listener->stream = stream_new(id, &listen_operation, listener);
  listener->owner = socket_owner_of(l);
  listener->knock = list_number(l, "knock", 0);
  watch_add(&listener->socket, fd, EPOLLIN, ready, listener);
  stream_started(listener->stream, NULL);
}

static void format_address(const struct sockaddr_in *address, char *text) {
  if (address->sin_family == AF_INET) snprintf(text, ADDRESS_LENGTH, "%s:%d", inet_ntoa(address->sin_addr), ntohs(address->sin_port));
}

void open_accepted(uint32_t id, const struct list *l) {
  int fd = list_number(l, "socket", -1);
  struct sockaddr_in peer = {0}, local = {0};
  socklen_t peer_size = sizeof peer, local_size = sizeof local;
  char source[ADDRESS_LENGTH] = "", destination[ADDRESS_LENGTH] = "";
  getpeername(fd, (struct sockaddr *)&peer, &peer_size);
  // A namespace without NAT rules tracks no connections.
  if (getsockopt(fd, IPPROTO_IP, SO_ORIGINAL_DST, &local, &local_size) < 0) getsockname(fd, (struct sockaddr *)&local, &local_size);
  format_address(&peer, source);
  format_address(&local, destination);
  if (fd <= 2) stream_error_id(id, EBADF, "accepted");
  else stream_started(relay_socket(id, fd), "source", source, "destination", destination, NULL);
}
