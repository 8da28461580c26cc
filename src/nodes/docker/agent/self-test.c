// "self-test PORT TOKEN_FILE [CHECK TARGET]...": the program of the self-test's pod (src/cli/bridge/docker/self-test). It sends the file's content to
// every client of PORT, and repeats each probe until it passes. Each attempt prints a line of JSON: {"check", "target", "error"}, where the error
// is empty for a pass.
//
//   volume FILE       copies the token to the file, and reads it back
//   service IP:PORT   expects the token from there
//   dns NAME=IP       resolves the name with the pod's resolv.conf
#include "self-test.h"
#include "agent.h"
#include <arpa/inet.h>
#include <netdb.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>

#define TIMEOUT_SECONDS 4
#define FIRST_INTERVAL_US 50000
#define MAX_INTERVAL_US 1000000

static const char *token_file;

// Returns the length, or -1. The token is short, so one read has all of it.
static ssize_t read_token(char *token, size_t size) {
  int fd = open(token_file, O_RDONLY);
  if (fd < 0) return -1;
  ssize_t length = read(fd, token, size);
  close(fd);
  return length;
}

// The probes return an error message, or "". Each runs in a process of its own, whose exit closes its files.
static const char *expect_token(int fd) {
  char expected[64], found[64];
  ssize_t length = read(fd, found, sizeof found);
  if (length < 0) return strerror(errno == EAGAIN ? ETIMEDOUT : errno);
  bool is_token = length > 0 && length == read_token(expected, sizeof expected) && !memcmp(expected, found, length);
  return is_token ? "" : "Unexpected content";
}

static const char *probe_volume(char *path) {
  char token[64];
  ssize_t length = read_token(token, sizeof token);
  if (length <= 0) return "The files that the kubelet wrote for the pod are missing";
  int fd = open(path, O_WRONLY | O_CREAT, 0644);
  if (fd < 0 || write(fd, token, length) < 0 || close(fd) < 0) return strerror(errno);
  return expect_token(open(path, O_RDONLY));
}

static const char *probe_service(char *port) {
  const char *ip = strsep(&port, ":");
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(port)), .sin_addr = {inet_addr(ip)}};
  struct timeval timeout = {TIMEOUT_SECONDS, 0};
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  if (connect(fd, (struct sockaddr *)&address, sizeof address) < 0) return strerror(errno == EINPROGRESS ? ETIMEDOUT : errno);
  return expect_token(fd);
}

static const char *probe_dns(char *ip) {
  const char *name = strsep(&ip, "=");
  struct addrinfo hints = {.ai_family = AF_INET}, *found;
  int error = getaddrinfo(name, NULL, &hints, &found);
  if (error) return error == EAI_AGAIN ? "No response from the DNS server" : gai_strerror(error);
  return ((struct sockaddr_in *)found->ai_addr)->sin_addr.s_addr == inet_addr(ip) ? "" : "Wrong IP address";
}

static _Noreturn void attempt(const char *check, const char *target) {
  const char *(*probe)(char *) = !strcmp(check, "volume") ? probe_volume : !strcmp(check, "dns") ? probe_dns : probe_service;
  const char *error = probe(strdup(target));
  // One write, so that the lines of concurrent attempts do not mix.
  char line[512];
  int length = snprintf(line, sizeof line, "{\"check\":\"%.16s\",\"target\":\"%.200s\",\"error\":\"%.200s\"}\n", check, target, error);
  _exit(write(1, line, length) < 0 || *error);
}

// Attempts overlap: one whose packets were sent before the rules existed would delay the next by its whole timeout.
static _Noreturn void repeat(const char *check, const char *target) {
  for (int interval = FIRST_INTERVAL_US;; interval += interval < MAX_INTERVAL_US ? interval / 8 : 0) {
    if (fork() == 0) attempt(check, target);
    usleep(interval);
    for (int status; waitpid(-1, &status, WNOHANG) > 0;)
      if (status == 0) _exit(0);
  }
}

static void leave(int number) { _exit(128 + number); }

int self_test(char **argv) {
  signal(SIGTERM, leave);
  signal(SIGPIPE, SIG_IGN);
  token_file = argv[1];
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(argv[0]))};
  int server = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(server, (struct sockaddr *)&address, sizeof address) < 0 || listen(server, 64) < 0) return perror("listen"), 1;
  for (char **probe = argv + 2; probe[0] && probe[1]; probe += 2)
    if (fork() == 0) repeat(probe[0], probe[1]);
  for (;;) {
    char token[64];
    int client = accept(server, NULL, NULL);
    ssize_t length = read_token(token, sizeof token);
    if (length > 0) send(client, token, length, 0);
    close(client);
  }
}
