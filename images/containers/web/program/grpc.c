// agnhost grpc-health-checking: answers every call over HTTP/2 as grpc.health.v1.Health/Check, the only one there is. The headers of a call are not read.
//
// --port (5000), --service (the name that it knows), --delay-unhealthy-sec (after which it is NOT_SERVING; never if left out).
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "web.h"

enum { DATA = 0, HEADERS = 1, SETTINGS = 4, PING = 6 };
enum { END_STREAM = 1, ACK = 1, END_HEADERS = 4 };
enum { SERVING = 1, NOT_SERVING = 2 };

static const char *service;
static int well_for;

static int take(int peer, void *bytes, size_t length) { return !length || recv(peer, bytes, length, MSG_WAITALL) == (ssize_t)length; }

// `stream`: its four bytes.
static void frame(int peer, int type, int flags, const uint8_t *stream, const void *payload, uint8_t length) {
  uint8_t bytes[9 + 255] = {0, 0, length, type, flags};
  memcpy(bytes + 5, stream, 4);
  memcpy(bytes + 9, payload, length);
  send(peer, bytes, 9 + length, 0);
}

// A call is five bytes of framing, then the service's name as field 1, if there is one.
static void answer(int peer, const uint8_t *stream, const uint8_t *call, size_t length) {
  static const char head[] = "\x88\x0f\x10\x10" "application/grpc", well[] = "\x00\x0b" "grpc-status\x01" "0",
                    unknown[] = "\x00\x0b" "grpc-status\x01" "5" "\x00\x0c" "grpc-message\x0f" "unknown service";
  size_t named = length > 7 ? length - 7 : 0;
  frame(peer, HEADERS, END_HEADERS, stream, head, sizeof head - 1);
  if (named != strlen(service) || memcmp(call + 7, service, named)) {
    frame(peer, HEADERS, END_HEADERS | END_STREAM, stream, unknown, sizeof unknown - 1);
    return;
  }
  uint8_t status[] = {0, 0, 0, 0, 2, 8, well_for >= 0 && uptime() >= well_for ? NOT_SERVING : SERVING};
  frame(peer, DATA, 0, stream, status, sizeof status);
  frame(peer, HEADERS, END_HEADERS | END_STREAM, stream, well, sizeof well - 1);
}

static void *converse(void *connection) {
  int peer = (intptr_t)connection;
  uint8_t head[9] = {0}, payload[16384];
  if (take(peer, payload, 24) && !memcmp(payload, "PRI * HTTP/2.0", 14)) {
    frame(peer, SETTINGS, 0, head + 5, payload, 0);
    while (take(peer, head, sizeof head)) {
      size_t length = head[0] << 16 | head[1] << 8 | head[2];
      if (length > sizeof payload || !take(peer, payload, length)) break;
      if (head[3] == SETTINGS && !(head[4] & ACK)) frame(peer, SETTINGS, ACK, head + 5, payload, 0);
      if (head[3] == PING && !(head[4] & ACK)) frame(peer, PING, ACK, head + 5, payload, 8);
      if (head[3] == DATA && length >= 5) answer(peer, head + 5, payload, length);
    }
  }
  close(peer);
  return NULL;
}

int serve_grpc_health(int argc, char **argv) {
  service = option(argc, argv, "service", "");
  well_for = atoi(option(argc, argv, "delay-unhealthy-sec", "-1"));
  int server = listen_on(atoi(option(argc, argv, "port", "5000")), SOCK_STREAM);
  if (server < 0) return 1;
  for (;;) {
    pthread_t thread;
    int peer = accept(server, NULL, NULL);
    if (peer < 0) continue;
    if (pthread_create(&thread, NULL, converse, (void *)(intptr_t)peer)) close(peer);
    else pthread_detach(thread);
  }
}
