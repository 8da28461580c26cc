// Outside the C locale, cmp reports a "byte" instead of POSIX's "char". Built without translations, it does not check the locale.

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int __wrap_printf(const char *format, ...) {
  va_list args;
  va_start(args, format);
  if (MB_CUR_MAX > 1 && !strcmp(format, "%s %s differ: char %s, line %s\n")) format = "%s %s differ: byte %s, line %s\n";
  int length = vprintf(format, args);
  va_end(args);
  return length;
}
