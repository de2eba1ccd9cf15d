/*
 * A model of a cloud volume, as a FUSE file that a loop device can use:
 *
 *   limited-volume IMAGE MOUNT_FILE BYTES_PER_SECOND OPERATIONS_PER_SECOND
 *
 * Reads and writes share both limits, in the order of their arrival, and then take a millisecond.
 */
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse.h>
#include <math.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define LATENCY_SECONDS 0.001
/* Each limit is a token bucket that holds the tokens of this time. */
#define BURST_SECONDS 0.01
/* A larger transfer counts as several operations. */
#define OPERATION_BYTES (256 << 10)

static int image;
static double bytes_per_second, operations_per_second;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
/* The times at which all transfers so far are paid for. */
static double bytes_paid, operations_paid;

static struct timespec admit(size_t size) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  double now = time.tv_sec + time.tv_nsec / 1e9;
  double operations = ceil((double) size / OPERATION_BYTES);
  pthread_mutex_lock(&lock);
  bytes_paid = fmax(bytes_paid, now - BURST_SECONDS) + size / bytes_per_second;
  operations_paid = fmax(operations_paid, now - BURST_SECONDS) + operations / operations_per_second;
  double end = fmax(now, fmax(bytes_paid, operations_paid)) + LATENCY_SECONDS;
  pthread_mutex_unlock(&lock);
  return (struct timespec) {(time_t) end, (long) (fmod(end, 1) * 1e9)};
}

static int complete(struct timespec end, ssize_t count) {
  int result = count < 0 ? -errno : count;
  clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL);
  return result;
}

static int on_read(const char *path, char *bytes, size_t size, off_t at, struct fuse_file_info *file) {
  struct timespec end = admit(size);
  return complete(end, pread(image, bytes, size, at));
}

static int on_write(const char *path, const char *bytes, size_t size, off_t at, struct fuse_file_info *file) {
  struct timespec end = admit(size);
  return complete(end, pwrite(image, bytes, size, at));
}

/* A discard frees the memory of an image on tmpfs. */
static int on_fallocate(const char *path, int mode, off_t at, off_t size, struct fuse_file_info *file) {
  return fallocate(image, mode, at, size) ? -errno : 0;
}

static int on_getattr(const char *path, struct stat *attributes, struct fuse_file_info *file) {
  return fstat(image, attributes) ? -errno : 0;
}

static void *on_init(struct fuse_conn_info *connection, struct fuse_config *config) {
  connection->max_background = connection->congestion_threshold = 128;
  return NULL;
}

int main(int count, char **arguments) {
  if (count != 5 || (image = open(arguments[1], O_RDWR)) < 0) {
    fputs("usage: limited-volume IMAGE MOUNT_FILE BYTES_PER_SECOND OPERATIONS_PER_SECOND\n", stderr);
    return 2;
  }
  bytes_per_second = atof(arguments[3]);
  operations_per_second = atof(arguments[4]);
  struct fuse_operations operations = {
      .init = on_init, .getattr = on_getattr, .read = on_read, .write = on_write, .fallocate = on_fallocate};
  char *options[] = {arguments[0], arguments[2], "-o", "max_threads=64"};
  return fuse_main(4, options, &operations, NULL);
}
