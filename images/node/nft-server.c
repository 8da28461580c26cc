// nft, loaded once: loading it costs the emulated processor several times what a change of rules does. Each connection to the socket is one transaction, as `nft -f -`:
// the script up to its end, answered by "0", or by "1" and nft's words.
//
// Invariant: it begins anew after some hundred scripts, with the socket as descriptor 3, so that what the library forgets to free does not add up.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum { LISTENER = 3, SCRIPTS = 300 };

// Of libnftables(3).
static void *(*ctx_new)(unsigned flags);
static void (*ctx_free)(void *ctx);
static int (*buffer_error)(void *ctx), (*run_cmd)(void *ctx, const char *script);
static const char *(*error_buffer)(void *ctx);

static void serve(int peer) {
  FILE *in = fdopen(peer, "r");
  char *script = NULL;
  size_t room = 0;
  void *ctx = ctx_new(0);
  buffer_error(ctx);
  int failed = getdelim(&script, &room, 0, in) > 0 && run_cmd(ctx, script) != 0;
  dprintf(peer, "%d%s", failed, failed ? error_buffer(ctx) : "");
  fclose(in);
  ctx_free(ctx);
  free(script);
}

int main(int argc, char **argv) {
  void *library = dlopen("libnftables.so.1", RTLD_NOW);
  if (!library) return fprintf(stderr, "nft-server: %s\n", dlerror()), 1;
  ctx_new = dlsym(library, "nft_ctx_new"), ctx_free = dlsym(library, "nft_ctx_free"), run_cmd = dlsym(library, "nft_run_cmd_from_buffer");
  buffer_error = dlsym(library, "nft_ctx_buffer_error"), error_buffer = dlsym(library, "nft_ctx_get_error_buffer");
  signal(SIGPIPE, SIG_IGN);
  mallopt(M_TRIM_THRESHOLD, 4 << 20); // or each script takes from the kernel, page by page, what the last gave back
  if (argc == 1) {
    struct sockaddr_un address = {AF_UNIX, "/run/nft.sock"};
    umask(077);
    if (dup2(socket(AF_UNIX, SOCK_STREAM, 0), LISTENER) < 0 || bind(LISTENER, &address, sizeof address) < 0 || listen(LISTENER, 64) < 0) return perror("nft-server"), 1;
  }
  for (int left = SCRIPTS; left > 0; left--) {
    int peer = accept(LISTENER, NULL, NULL);
    if (peer >= 0) serve(peer);
  }
  return execl(argv[0], argv[0], "again", NULL);
}
