// Preloaded into a process, lets its system calls fail or wait. DISK_FAULTS names a directory. While that has a file
// named "file" or "directory", every sync of a file or of a directory fails with the error number in it, and so does
// every lock for "lock". While the file is empty, the call waits.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static int fails(const char *kind) {
  const char *faults = getenv("DISK_FAULTS");
  char path[4096];
  if (!faults) return 0;
  snprintf(path, sizeof path, "%s/%s", faults, kind);
  for (;; usleep(1000)) {
    FILE *file = fopen(path, "r");
    if (!file) return 0;
    int error, count = fscanf(file, "%d", &error);
    fclose(file);
    if (count == 1) {
      errno = error;
      return 1;
    }
  }
}

static int sync_by(const char *call, int fd) {
  struct stat status;
  int is_directory = fstat(fd, &status) == 0 && S_ISDIR(status.st_mode);
  return fails(is_directory ? "directory" : "file") ? -1 : ((int (*)(int))dlsym(RTLD_NEXT, call))(fd);
}

int fsync(int fd) { return sync_by("fsync", fd); }

int fdatasync(int fd) { return sync_by("fdatasync", fd); }

int flock(int fd, int operation) {
  return fails("lock") ? -1 : ((int (*)(int, int))dlsym(RTLD_NEXT, "flock"))(fd, operation);
}
