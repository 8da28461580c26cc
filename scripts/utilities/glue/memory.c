// Anonymous mmap, as a first-fit allocator of WebAssembly pages.

#include <errno.h>
#include <stdbool.h>
#include <string.h>
#include <sys/mman.h>

enum { page_size = 65536, max_pages = MAX_MEMORY / page_size };

// Linear memory cannot shrink, so unmapped pages are recorded for reuse.
static bool unmapped[max_pages];

static size_t pages_for(size_t bytes) { return bytes / page_size + (bytes % page_size != 0); }

static bool is_valid_range(size_t address, size_t size) {
  return size > 0 && address % page_size == 0 && address / page_size + pages_for(size) <= __builtin_wasm_memory_size(0);
}

// The first mapped page in [first, end), or `end`.
static size_t next_mapped(size_t first, size_t end) {
  for (size_t page = first; page < end && page < __builtin_wasm_memory_size(0); page++)
    if (!unmapped[page]) return page;
  return end;
}

static bool claim(size_t first, size_t end) {
  size_t existing = __builtin_wasm_memory_size(0);
  if (end > existing && __builtin_wasm_memory_grow(0, end - existing) == (size_t)-1) return false;
  for (size_t page = first; page < end && page < existing; page++) {
    unmapped[page] = false;
    memset((void *)(page * page_size), 0, page_size);
  }
  return true;
}

long __memory_map(size_t size, long flags) {
  if (!(flags & MAP_ANONYMOUS)) return -ENODEV;
  if (size == 0 || flags & MAP_FIXED) return -EINVAL;
  size_t count = pages_for(size), first = 0, mapped;
  while ((mapped = next_mapped(first, first + count)) < first + count) first = mapped + 1;
  return claim(first, first + count) ? first * page_size : -ENOMEM;
}

// The host calls this too, for the pages that an instance has grown by when it is reused.
__attribute__((export_name("release"))) long __memory_unmap(size_t address, size_t size) {
  if (!is_valid_range(address, size)) return -EINVAL;
  memset(unmapped + address / page_size, true, pages_for(size));
  return 0;
}

// Resizes in place only. If that fails, realloc copies.
long __memory_resize(size_t address, size_t size, size_t new_size) {
  if (!is_valid_range(address, size)) return -EINVAL;
  size_t end = address / page_size + pages_for(size), new_end = address / page_size + pages_for(new_size);
  if (new_end <= end) memset(unmapped + new_end, true, end - new_end);
  else if (next_mapped(end, new_end) < new_end || !claim(end, new_end)) return -ENOMEM;
  return address;
}

// Zeroed memory for the host, also before start. Returns 0 if there is none.
__attribute__((export_name("allocate"))) long __allocate(size_t size) {
  long address = __memory_map(size, MAP_ANONYMOUS);
  return address < 0 ? 0 : address;
}
