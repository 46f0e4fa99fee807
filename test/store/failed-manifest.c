// Preloaded into a process, this fails one write to LevelDB's manifest. It hits a flush inside a compaction, with
// the error FAULT. It is armed while the file ARMED exists, and removes that file when it fires.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))
static FILE *manifest;
static __thread int isCompacting, compactions, hasWaited, isFailing;
static int is(const char *fault) { return strcmp(getenv("FAULT"), fault) == 0; }
FILE *fopen64(const char *path, const char *mode) {
  FILE *file = REAL(fopen64)(path, mode);
  if (*mode == 'w' && strstr(path, "/MANIFEST-")) manifest = file;
  // The third compaction from level 1 waits until a memtable is full, as a long one would.
  if (isCompacting && compactions == 3 && !hasWaited++) while (access(getenv("ARMED"), F_OK) != 0) usleep(1000);
  return file;
}
// LevelDB's file LOG tells when a compaction begins and ends.
size_t fwrite(const void *text, size_t size, size_t count, FILE *file) {
  if (memmem(text, size * count, " Compacting ", 12)) compactions += isCompacting = !memmem(text, size * count, "@0 + ", 5);
  if (memmem(text, size * count, " Compacted ", 11)) isCompacting = 0;
  return REAL(fwrite)(text, size, count, file);
}
int fflush_unlocked(FILE *file) {
  if (file && file == manifest && __fpending(file) > 0 && isCompacting && unlink(getenv("ARMED")) == 0) {
    if (!is("ENOSPC")) isFailing = 1;
    else {
      // The entry begins in the file's last block, and there is no space for another block.
      if (write(fileno(file), file->_IO_write_base, __fpending(file) / 2) < 0) abort();
      __fpurge(file);
      return errno = ENOSPC, EOF;
    }
  }
  return REAL(fflush_unlocked)(file);
}
// LevelDB opens the directory to sync it, after it has written the entry.
int open64(const char *path, int flags, ...) {
  va_list rest; va_start(rest, flags); int mode = va_arg(rest, int); va_end(rest);
  if (isFailing && is("EMFILE")) return isFailing = 0, errno = EMFILE, -1;
  return REAL(open64)(path, flags, mode);
}
int fdatasync(int fd) {
  if (isFailing && is("EIO")) return isFailing = 0, errno = EIO, -1;
  return REAL(fdatasync)(fd);
}
