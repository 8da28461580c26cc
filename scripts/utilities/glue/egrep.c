// egrep and fgrep, which are shell scripts on Debian.

#include <libgen.h>
#include <string.h>

int __real___main_argc_argv(int argc, char **argv);

int __wrap___main_argc_argv(int argc, char **argv) {
  const char *name = basename(argv[0]);
  if (strcmp(name, "grep") == 0) return __real___main_argc_argv(argc, argv);
  char *words[argc + 2];
  words[0] = "grep";
  words[1] = strcmp(name, "egrep") == 0 ? "-E" : "-F";
  memcpy(words + 2, argv + 1, argc * sizeof *argv);
  return __real___main_argc_argv(argc + 1, words);
}
