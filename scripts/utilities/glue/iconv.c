// Leaves out musl's 130 kB of character set tables. All text is UTF-8, and programs keep it as it is if iconv_open fails.

#include <errno.h>
#include <iconv.h>

iconv_t iconv_open(const char *to, const char *from) {
  errno = EINVAL;
  return (iconv_t)-1;
}

size_t iconv(iconv_t converter, char **input, size_t *input_left, char **output, size_t *output_left) {
  errno = EBADF;
  return -1;
}
