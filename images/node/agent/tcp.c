// "tcp": one TCP connection from the node's or another network namespace; or, with the key path, to a socket in the node's files.
//
// Keys: host (IPv4) port netns uid gid source (IPv4 address to bind)
// deadline (ms of guest time for the whole connection; a probe's timeout). STARTED once connected; DATA both ways; END is a
// half close. RESULT "ok" when both sides have ended; "error" errno words: ETIMEDOUT after the deadline.
// CONTROL reset sends a TCP reset; release closes the socket once pending DATA is written, without waiting for the peer to end.
#include "agent.h"
#include <arpa/inet.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

#define LINGER_MS 60000

struct connection {
  struct stream *stream;
  struct watch socket;
  struct timer deadline, retry;
  struct buffer pending;
  int write_error;
  bool connected, input_ended, output_ended, shut;
};

static void update(struct connection *c);
static void retry_reading(struct timer *t) { update(t->owner); }

// Ends the stream, which frees `c`, if nothing is left to relay; otherwise chooses the events to wait for.
static void update(struct connection *c) {
  if (c->output_ended && c->write_error) stream_error(c->stream, c->write_error, "write");
  else if (c->output_ended && c->shut) stream_result(c->stream, "ok", NULL);
  else {
    uint32_t events = !c->connected || buffer_length(&c->pending) ? EPOLLOUT : 0;
    if (c->connected && !c->output_ended && c->stream->window >= CHUNK) {
      if (link_congested()) timer_start(&c->retry, 5, retry_reading, c);
      else events |= EPOLLIN;
    }
    watch_set(&c->socket, events);
  }
}

static void write_out(struct connection *c) {
  size_t taken = 0;
  while (c->connected && buffer_length(&c->pending)) {
    ssize_t n = write(c->socket.fd, c->pending.data + c->pending.start, buffer_length(&c->pending));
    if (n < 0 && errno == EAGAIN) break;
    if (n < 0 && !c->write_error) c->write_error = errno;
    if (n < 0) n = buffer_length(&c->pending);
    buffer_consume(&c->pending, n);
    taken += n;
  }
  stream_credit(c->stream, taken);
  if (c->connected && c->input_ended && !buffer_length(&c->pending) && !c->shut) {
    shutdown(c->socket.fd, SHUT_WR);
    c->shut = true;
  }
}

static void ready(struct watch *w, uint32_t events) {
  struct connection *c = w->owner;
  if (!c->connected) {
    int error = 0;
    socklen_t size = sizeof error;
    getsockopt(w->fd, SOL_SOCKET, SO_ERROR, &error, &size);
    if (error) {
      stream_error(c->stream, error, "connect");
      return;
    }
    c->connected = true;
    stream_started(c->stream, NULL);
  }
  if (events & EPOLLOUT) write_out(c);
  if (events & (EPOLLIN | EPOLLHUP | EPOLLERR) && !c->output_ended && c->stream->window >= CHUNK) {
    uint8_t bytes[CHUNK];
    ssize_t n = read(w->fd, bytes, sizeof bytes);
    if (n > 0) stream_data(c->stream, T_DATA, bytes, n);
    else if (n == 0) {
      c->output_ended = true;
      // The kernel reports a reset only once, so after a failed write it reads like a clean end.
      if (c->write_error != ECONNRESET) send_frame(c->stream->id, T_END, NULL, 0);
    } else if (errno != EAGAIN) {
      stream_error(c->stream, errno, "read");
      return;
    }
  }
  if (c->output_ended && events & EPOLLHUP) c->shut = true;
  update(c);
}

static void too_late(struct timer *t) {
  struct connection *c = t->owner;
  stream_error(c->stream, ETIMEDOUT, c->connected ? "read" : "connect");
}

static void on_data(struct stream *s, const uint8_t *bytes, size_t length) {
  struct connection *c = s->state;
  buffer_append(&c->pending, bytes, length);
  write_out(c);
  update(c);
}
static void finish(struct stream *s) {
  struct connection *c = s->state;
  c->input_ended = true;
  write_out(c);
  update(c);
}
static void on_control(struct stream *s, const struct list *l) {
  struct connection *c = s->state;
  if (!strcmp(l->item[0], "reset") || !c->connected) {
    reset_on_close(c->socket.fd);
    stream_error(s, ECANCELED, "closed");
  } else if (!strcmp(l->item[0], "release")) {
    c->output_ended = true;
    timer_start(&c->deadline, LINGER_MS, too_late, c);
    finish(s);
  }
}
static void on_credit(struct stream *s) { update(s->state); }
static void on_free(struct stream *s) {
  struct connection *c = s->state;
  timer_cancel(&c->deadline);
  timer_cancel(&c->retry);
  watch_close(&c->socket);
  buffer_free(&c->pending);
  free(c);
}
static const struct operation tcp_operation = {.data = on_data, .end = finish, .control = on_control, .credit = on_credit, .free = on_free};

struct stream *relay_socket(uint32_t id, int fd) {
  struct connection *c = calloc(1, sizeof *c);
  c->stream = stream_new(id, &tcp_operation, c);
  c->connected = true;
  watch_add(&c->socket, fd, EPOLLIN, ready, c);
  return c->stream;
}

static void open_local(uint32_t id, const char *path) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  snprintf(address.sun_path, sizeof address.sun_path, "%s", path);
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd >= 0 && connect(fd, (struct sockaddr *)&address, sizeof address) == 0) {
    stream_started(relay_socket(id, fd), NULL);
    return;
  }
  stream_error_id(id, errno, "connect");
  if (fd >= 0) close(fd);
}

void open_tcp(uint32_t id, const struct list *l) {
  if (list_get(l, "path")) {
    open_local(id, list_get(l, "path"));
    return;
  }
  const char *host = list_get(l, "host"), *source = list_get(l, "source");
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(list_number(l, "port", 0))}, local = {.sin_family = AF_INET};
  if (!host || inet_pton(AF_INET, host, &address.sin_addr) != 1 || (source && inet_pton(AF_INET, source, &local.sin_addr) != 1)) {
    stream_error_id(id, EINVAL, "address");
    return;
  }
  int fd = open_socket(l, AF_INET, SOCK_STREAM);
  if (fd < 0) {
    stream_error_id(id, errno, "socket");
    return;
  }
  bool bind_failed = source && bind(fd, (struct sockaddr *)&local, sizeof local) < 0;
  if (bind_failed || (connect(fd, (struct sockaddr *)&address, sizeof address) < 0 && errno != EINPROGRESS)) {
    int error = errno;
    close(fd);
    stream_error_id(id, error, bind_failed ? "bind" : "connect");
    return;
  }
  struct connection *c = calloc(1, sizeof *c);
  c->stream = stream_new(id, &tcp_operation, c);
  watch_add(&c->socket, fd, EPOLLOUT, ready, c);
  long long deadline = list_number(l, "deadline", 0);
  if (deadline > 0) timer_start(&c->deadline, deadline, too_late, c);
}
