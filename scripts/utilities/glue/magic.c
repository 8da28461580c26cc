// Gives `file` its magic patterns, which are embedded in the module because the file system has no /usr/share.

#include <stdio.h>
#include <string.h>

static char patterns[] = {
#embed "patterns"
};

FILE *__real_fopen(const char *path, const char *mode);

FILE *__wrap_fopen(const char *path, const char *mode) {
  return strcmp(path, "/etc/magic") == 0 ? fmemopen(patterns, sizeof patterns, mode) : __real_fopen(path, mode);
}
