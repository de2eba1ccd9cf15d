/* Delays every flush of a process by DELAY_US, as a network volume does. Loaded with LD_PRELOAD. */
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int fd) {
  usleep(DELAY_US);
  return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
  usleep(DELAY_US);
  return syscall(SYS_fdatasync, fd);
}
