// Flushes stdout before each read, so that a pipeline such as `kubectl logs -f web | grep a | sed s/a/b/` shows lines as they arrive.

#include <stdio.h>
#include <unistd.h>
#include "stdio_impl.h"

// Each write is a round trip to the page's thread. setvbuf would turn off the detection of a terminal.
__attribute__((constructor)) static void enlarge_stdout_buffer(void) {
  static unsigned char buffer[UNGET + 65536];
  stdout->buf = buffer + UNGET;
  stdout->buf_size = sizeof buffer - UNGET;
}

ssize_t __real_read(int fd, void *buffer, size_t size);
size_t __real___stdio_read(FILE *file, unsigned char *buffer, size_t size);

ssize_t __wrap_read(int fd, void *buffer, size_t size) {
  fflush(stdout);
  return __real_read(fd, buffer, size);
}

size_t __wrap___stdio_read(FILE *file, unsigned char *buffer, size_t size) {
  fflush(stdout);
  return __real___stdio_read(file, buffer, size);
}
