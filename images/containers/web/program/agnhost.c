// agnhost: the subcommands that the Kubernetes docs use, and those that look at a pod from inside.
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "web.h"

// The values of the lines of resolv.conf that begin with a word, separated by commas.
static int resolver(const char *word) {
  char line[1024], *value;
  FILE *in = fopen("/etc/resolv.conf", "r");
  int any = 0;
  while (in && fgets(line, sizeof line, in)) {
    if (strncmp(line, word, strlen(word))) continue;
    for (char *rest = line + strlen(word); (value = strsep(&rest, " \t\r\n"));)
      if (*value) printf("%s%s", any++ ? "," : "", value);
  }
  putchar('\n');
  if (in) fclose(in);
  return 0;
}

static void hostname_(struct request *request, struct response *response) {
  (void)request;
  fputs(host_name(), response->body);
}

static void alive_for_ten_seconds(struct request *request, struct response *response) {
  double age = uptime();
  if (!strcmp(request->path, "/started")) fprintf(response->body, "%.9fs", age);
  else if (age > 10) {
    response->status = 500;
    fprintf(response->body, "error: %.9f", age);
  } else
    fputs("ok", response->body);
}

static void serve_file(struct request *request, struct response *response) {
  char path[4096], chunk[4096];
  struct stat found;
  snprintf(path, sizeof path, "%s", request->path);
  if (!stat(path, &found) && S_ISDIR(found.st_mode)) strncat(path, "/index.html", sizeof path - strlen(path) - 1);
  FILE *file = strstr(path, "..") ? NULL : fopen(path, "r");
  if (!file) {
    response->status = 404;
    fputs("404 page not found\n", response->body);
    return;
  }
  for (size_t got; (got = fread(chunk, 1, sizeof chunk, file)) > 0;) fwrite(chunk, 1, got, response->body);
  fclose(file);
}

static int connect_(int argc, char **argv) {
  char *target = strdup(argc ? argv[argc - 1] : ""), *port = strrchr(target, ':');
  if (!port) return fputs("UNKNOWN: missing port in address\n", stderr), 1;
  *port++ = 0;
  int out = dial(target, port, SOCK_STREAM, duration(option(argc, argv, "timeout", "10s"), 1));
  if (out >= 0) return 0;
  const char *why = out == -1000 ? "DNS" : out == -ECONNREFUSED ? "REFUSED" : out == -ETIMEDOUT ? "TIMEOUT" : "OTHER";
  fprintf(stderr, "%s%s%s\n", why, strcmp(why, "OTHER") ? "" : ": ", strcmp(why, "OTHER") ? "" : strerror(-out));
  return 1;
}

static int generate_logs(int argc, char **argv) {
  long total = atol(option(argc, argv, "log-lines-total", option(argc, argv, "t", "0")));
  long time_ = duration(option(argc, argv, "run-duration", option(argc, argv, "d", "0")), 1);
  if (total <= 0 || time_ <= 0) return fputs("--log-lines-total and --run-duration are needed\n", stderr), 1;
  const char *methods[] = {"GET", "PUT", "POST"}, *spaces[] = {"default", "kube-system", "ns"};
  for (long i = 0; i < total; i++) {
    char date[64];
    printf("%s %ld %s /api/v1/namespaces/%s/endpoints/%04lx %ld\n", now(date, "%Y-%m-%dT%H:%M:%SZ"), i, methods[random() % 3],
           spaces[random() % 3], random() & 0xffff, 200 + random() % 400);
    usleep(time_ * 1000 / total);
  }
  return 0;
}

// SERVE_PORT_<number>=<answer>: a server for each.
static struct { int port; const char *text; } ports[64];

static void serve_port(struct request *request, struct response *response) {
  for (int i = 0; i < 64; i++)
    if (ports[i].port == request->port) fputs(ports[i].text, response->body);
}

static int porter(char **environment) {
  int count = 0;
  for (; *environment && count < 64; environment++) {
    int port = 0;
    if (sscanf(*environment, "SERVE_PORT_%d=", &port) != 1 && sscanf(*environment, "SERVE_TCP_PORT_%d=", &port) != 1) continue;
    ports[count].port = port;
    ports[count++].text = strchr(*environment, '=') + 1;
    serve_beside(port, serve_port);
  }
  if (!count) return fputs("porter: no SERVE_PORT_<number> in the environment\n", stderr), 1;
  for (;;) pause();
}

static int serve_hostname(int argc, char **argv) {
  int port = atoi(option(argc, argv, "port", "9376")), udp = has_flag(argc, argv, "udp");
  if (!udp && !has_flag(argc, argv, "tcp")) return serve(port, hostname_);
  int server = listen_on(port, udp ? SOCK_DGRAM : SOCK_STREAM);
  if (server < 0) return 1;
  for (;;) {
    char any[64];
    struct sockaddr_storage peer;
    socklen_t size = sizeof peer;
    if (udp) {
      if (recvfrom(server, any, sizeof any, 0, (struct sockaddr *)&peer, &size) >= 0)
        sendto(server, host_name(), strlen(host_name()), 0, (struct sockaddr *)&peer, size);
      continue;
    }
    int client = accept(server, NULL, NULL);
    if (client >= 0) dprintf(client, "%s", host_name()), close(client);
  }
}

int run_agnhost(int argc, char **argv) {
  extern char **environ;
  const char *command = argc > 0 ? argv[0] : "help";
  argc--, argv++;
  if (!strcmp(command, "pause")) {
    puts("Paused");
    for (;;) pause();
  }
  if (!strcmp(command, "netexec")) return netexec(argc, argv);
  if (!strcmp(command, "serve-hostname")) return serve_hostname(argc, argv);
  if (!strcmp(command, "liveness")) return serve(8080, alive_for_ten_seconds);
  if (!strcmp(command, "test-webserver")) return serve(atoi(option(argc, argv, "port", "80")), serve_file);
  if (!strcmp(command, "connect")) return connect_(argc, argv);
  if (!strcmp(command, "dns-suffix")) return resolver("search");
  if (!strcmp(command, "dns-server-list")) return resolver("nameserver");
  if (!strcmp(command, "logs-generator")) return generate_logs(argc, argv);
  if (!strcmp(command, "grpc-health-checking")) return serve_grpc_health(argc, argv);
  if (!strcmp(command, "porter")) return porter(environ);
  if (!strcmp(command, "etc-hosts")) return execlp("cat", "cat", "/etc/hosts", NULL);
  if (!strcmp(command, "entrypoint-tester")) {
    fputs("[/agnhost entrypoint-tester", stdout);
    for (int i = 0; i < argc; i++) printf(" %s", argv[i]);
    puts("]");
    return 0;
  }
  FILE *out = strcmp(command, "help") ? stderr : stdout;
  if (out == stderr) fprintf(out, "agnhost: \"%s\" is not in this build, which Drydock brings. ", command);
  fputs("Subcommands: connect, dns-server-list, dns-suffix, entrypoint-tester, etc-hosts, grpc-health-checking, help, liveness, logs-generator, "
        "netexec, pause, porter, serve-hostname, test-webserver\n", out);
  return out == stderr;
}
