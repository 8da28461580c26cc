// The error messages that users know from Debian, where musl's differ from the GNU C library's.

#include <errno.h>
#include <stdio.h>
#include <string.h>

const char *__real_strerror(int code);

const char *__wrap_strerror(int code) {
  switch (code) {
    case 0: return "Success";
    case EBUSY: return "Device or resource busy";
    case EDOM: return "Numerical argument out of domain";
    case EDQUOT: return "Disk quota exceeded";
    case EILSEQ: return "Invalid or incomplete multibyte or wide character";
    case EIO: return "Input/output error";
    case ELOOP: return "Too many levels of symbolic links";
    case EMFILE: return "Too many open files";
    case ENAMETOOLONG: return "File name too long";
    case ENOMEM: return "Cannot allocate memory";
    case ENOTSUP: return "Operation not supported";
    case ENOTTY: return "Inappropriate ioctl for device";
    case EOVERFLOW: return "Value too large for defined data type";
    case ERANGE: return "Numerical result out of range";
    case ESPIPE: return "Illegal seek";
    case EXDEV: return "Invalid cross-device link";
    default: return __real_strerror(code);
  }
}

// `problem` is musl's wording. An unrecognized option points into its argument, after the dashes.
void __wrap___getopt_msg(const char *program, const char *problem, const char *option, size_t length) {
  const char *format;
  if (strstr(problem, "ambiguous")) format = "%s: option '--%.*s' is ambiguous\n";
  else if (strstr(problem, "does not take")) format = "%s: option '--%.*s' doesn't allow an argument\n";
  else if (strstr(problem, "requires"))
    format = length > 1 ? "%s: option '--%.*s' requires an argument\n" : "%s: option requires an argument -- '%.*s'\n";
  else format = memcmp(option - 2, "--", 2) ? "%s: invalid option -- '%.*s'\n" : "%s: unrecognized option '--%.*s'\n";
  fprintf(stderr, format, program, (int)length, option);
}
