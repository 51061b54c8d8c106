/*
 * Loaded into the servers of the lab with LD_PRELOAD. It makes faults while these files exist, and needs no privileges:
 *   $LAB_FAULTS.slow     each fsync() takes as many more milliseconds as the file has bytes
 *   $LAB_FAULTS.cut.IP   no connection to IP can be opened, and open ones lose their data in both directions
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Returns the size of a fault's file, or -1 if there is none. */
static long fault(const char *kind, const char *detail) {
  char path[PATH_MAX];
  struct stat file;
  snprintf(path, sizeof path, "%s.%s%s", getenv("LAB_FAULTS"), kind, detail);
  return stat(path, &file) == 0 ? file.st_size : -1;
}

static int is_cut(const struct sockaddr_in *peer) {
  return peer->sin_family == AF_INET && fault("cut.", inet_ntoa(peer->sin_addr)) >= 0;
}

/* For each descriptor, the inode of the socket that has lost data. */
enum { DESCRIPTORS_MAX = 4096 };
static ino_t damaged[DESCRIPTORS_MAX];

/* Accepted connections come from 127.0.0.1, so only the side that has opened a connection cuts it. */
static int loses_data(int fd) {
  struct sockaddr_in peer;
  socklen_t length = sizeof peer;
  struct stat own;
  if (fd >= DESCRIPTORS_MAX || getpeername(fd, (struct sockaddr *)&peer, &length) != 0 || fstat(fd, &own) != 0) return 0;
  if (is_cut(&peer)) {
    damaged[fd] = own.st_ino;
    return 1;
  }
  /* TCP never delivers a stream with a gap, so the connection ends when the link is back. */
  if (damaged[fd] != own.st_ino) return 0;
  shutdown(fd, SHUT_RDWR);
  return 1;
}

int connect(int fd, const struct sockaddr *peer, socklen_t length) {
  if (!is_cut((const struct sockaddr_in *)peer)) return syscall(SYS_connect, fd, peer, length);
  errno = EHOSTUNREACH;
  return -1;
}

ssize_t send(int fd, const void *data, size_t size, int flags) {
  return loses_data(fd) ? (ssize_t)size : sendto(fd, data, size, flags, NULL, 0);
}

ssize_t recv(int fd, void *data, size_t size, int flags) {
  ssize_t received = recvfrom(fd, data, size, flags, NULL, NULL);
  if (received <= 0 || !loses_data(fd)) return received;
  errno = EAGAIN;
  return -1;
}

int fsync(int fd) {
  long ms = fault("slow", "");
  if (ms > 0) usleep(ms * 1000);
  return syscall(SYS_fsync, fd);
}
