// tail, tr and tee read BUFSIZ bytes per system call. This is the GNU C library's value; musl's is 1024.

#include_next <stdio.h>

#undef BUFSIZ
#define BUFSIZ 8192
