// "datagrams": a UDP port in a network namespace, answered by the page.
//
// Keys: port netns uid gid. STARTED once bound. DATA both ways is a run of records: u16 length of the payload | 4 bytes IPv4 address | u16 port (both in network
// order) | payload. What finds no room is dropped, as networks do. CLOSE gives the port back; RESULT "ok".
#include "agent.h"
#include <arpa/inet.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#define HEAD 8
#define LARGEST 4096

struct port {
  struct stream *stream;
  struct watch socket;
  struct buffer input;
};

static void ready(struct watch *w, uint32_t events) {
  (void)events;
  struct port *p = w->owner;
  uint8_t record[HEAD + LARGEST];
  for (int i = 0; i < 64; i++) {
    struct sockaddr_in from;
    socklen_t size = sizeof from;
    ssize_t n = recvfrom(w->fd, record + HEAD, LARGEST, 0, (struct sockaddr *)&from, &size);
    if (n < 0) return;
    if (p->stream->window < HEAD + n || link_congested()) continue;
    uint16_t length = n;
    memcpy(record, &length, 2);
    memcpy(record + 2, &from.sin_addr, 4);
    memcpy(record + 6, &from.sin_port, 2);
    stream_data(p->stream, T_DATA, record, HEAD + n);
  }
}

static void on_data(struct stream *s, const uint8_t *bytes, size_t length) {
  struct port *p = s->state;
  buffer_append(&p->input, bytes, length);
  stream_credit(s, length);
  while (buffer_length(&p->input) >= HEAD) {
    const uint8_t *record = p->input.data + p->input.start;
    uint16_t size;
    memcpy(&size, record, 2);
    if (buffer_length(&p->input) < (size_t)HEAD + size) return;
    struct sockaddr_in to = {.sin_family = AF_INET};
    memcpy(&to.sin_addr, record + 2, 4);
    memcpy(&to.sin_port, record + 6, 2);
    sendto(p->socket.fd, record + HEAD, size, MSG_DONTWAIT, (struct sockaddr *)&to, sizeof to);
    buffer_consume(&p->input, HEAD + size);
  }
}

static void on_close(struct stream *s) { stream_result(s, "ok", NULL); }

static void on_free(struct stream *s) {
  struct port *p = s->state;
  watch_close(&p->socket);
  buffer_free(&p->input);
  free(p);
}

static const struct operation datagrams_operation = {.data = on_data, .close = on_close, .free = on_free};

void open_datagrams(uint32_t id, const struct list *l) {
  int fd = open_socket(l, AF_INET, SOCK_DGRAM);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(list_number(l, "port", 0))};
  if (fd < 0 || bind(fd, (struct sockaddr *)&address, sizeof address) < 0) {
    int error = errno;
    if (fd >= 0) close(fd);
    stream_error_id(id, error, "bind");
    return;
  }
  struct port *p = calloc(1, sizeof *p);
  p->stream = stream_new(id, &datagrams_operation, p);
  watch_add(&p->socket, fd, EPOLLIN, ready, p);
  stream_started(p->stream, NULL);
}
