// "listen": a TCP port, or a socket in the file system, whose connections the page takes; "accepted": one of those connections.
//
// Keys of "listen": port, netns, host (IPv4; any address if left out), or path in place of them; knock(1). STARTED once bound. DATA is a run of u32, each a
// connection's socket, which the page opens with "accepted" (key: socket; STARTED tells the IPv4 address of the `client`).
// With `knock` nothing is accepted: the one DATA is the listening socket itself, sent when
// somebody waits, for a program that is started then and goes on with it ("exec", key: socket). CLOSE gives the port back; RESULT "ok".
#include "agent.h"
#include <arpa/inet.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

struct listener {
  struct stream *stream;
  struct watch socket;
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
  for (int fd; l->stream->window >= CHUNK && (fd = accept4(w->fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC)) >= 0;) {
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
  int fd = socket_in(list_get(l, "netns"), path ? AF_UNIX : AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (fd < 0 || (path ? bind_path(fd, path) : bind_address(fd, l)) < 0 || listen(fd, 128) < 0) {
    int error = errno;
    if (fd >= 0) close(fd);
    stream_error_id(id, error, "bind");
    return;
  }
  struct listener *listener = calloc(1, sizeof *listener);
  listener->stream = stream_new(id, &listen_operation, listener);
  listener->knock = list_number(l, "knock", 0);
  watch_add(&listener->socket, fd, EPOLLIN, ready, listener);
  stream_started(listener->stream, NULL);
}

void open_accepted(uint32_t id, const struct list *l) {
  int fd = list_number(l, "socket", -1);
  struct sockaddr_in peer = {0};
  socklen_t size = sizeof peer;
  char client[INET_ADDRSTRLEN] = "";
  if (getpeername(fd, (struct sockaddr *)&peer, &size) == 0 && peer.sin_family == AF_INET) inet_ntop(AF_INET, &peer.sin_addr, client, sizeof client);
  if (fd <= 2) stream_error_id(id, EBADF, "accepted");
  else stream_started(relay_socket(id, fd), "client", client, NULL);
}
