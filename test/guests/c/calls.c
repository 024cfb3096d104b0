// Checks calls against POSIX, through the C library. It logs each check that fails, then how many there were.
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include <wasi/api.h>

static int checks;
static char buffer[600000], large[600000];

#define HOLDS(fact) (checks++, (fact) || fprintf(stderr, "line %d: not %s (errno %d)\n", __LINE__, #fact, errno))
#define FAILS(call, code) (errno = 0, HOLDS((call) == -1 && errno == (code)))

static long long us(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static int is_ready(int fd, short events, int timeout_ms) {
  return poll(&(struct pollfd){.fd = fd, .events = events}, 1, timeout_ms) == 1;
}

static void files(const char *folder) {
  struct stat status;
  int fd = open("log", O_RDWR | O_CREAT | O_EXCL);
  HOLDS(write(fd, "abcdef", 6) == 6 && pwrite(fd, "X", 1, 8) == 1 && lseek(fd, 0, SEEK_CUR) == 6);
  HOLDS(lseek(fd, -5, SEEK_END) == 4 && read(fd, buffer, 99) == 5 && !memcmp(buffer, "ef\0\0X", 5));
  HOLDS(read(fd, buffer, 99) == 0);
  FAILS(lseek(fd, -1, SEEK_SET), EINVAL);
  HOLDS(ftruncate(fd, 2) == 0 && posix_fallocate(fd, 0, 3) == 0 && fdatasync(fd) == 0);
  int appending = open("log", O_WRONLY | O_APPEND);
  HOLDS(write(appending, "!", 1) == 1 && pread(fd, buffer, 99, 0) == 4 && !memcmp(buffer, "ab\0!", 4));
  FAILS(read(appending, buffer, 1), EBADF);
  HOLDS(close(appending) == 0 && open("log", O_RDONLY) == appending);
  FAILS(write(appending, "!", 1), EBADF);
  FAILS(ftruncate(appending, 0), EINVAL);
  sprintf(buffer, "%s/log", folder);
  HOLDS(stat(buffer, &status) == 0 && S_ISREG(status.st_mode) && status.st_size == 4);
  HOLDS(llabs(status.st_mtime - time(NULL)) <= 1);
  FAILS(open("log", O_RDWR | O_CREAT | O_EXCL), EEXIST);
  FAILS(open("log", O_RDONLY | O_DIRECTORY), ENOTDIR);
  FAILS(stat("log/", &status), ENOTDIR);
  FAILS(open("none", O_RDONLY), ENOENT);
  FAILS(open("../../../../../../etc/passwd", O_RDONLY), ENOENT);
  FAILS(open("\xff", O_RDONLY), EILSEQ);
  FAILS(symlink("log", "link"), ENOTSUP);
  FAILS(readlink("log", buffer, 9), EINVAL);
  HOLDS(unlink("log") == 0 && fstat(fd, &status) == 0 && status.st_size == 4);
  // More than a worker passes at once.
  HOLDS(getentropy(large, 256) == 0 && __wasi_random_get((uint8_t *)large, sizeof large) == 0);
  HOLDS(pwrite(fd, large, sizeof large, 0) == sizeof large && pread(fd, buffer, sizeof buffer, 0) == sizeof buffer);
  HOLDS(!memcmp(buffer, large, sizeof large) && memcmp(large, large + sizeof large - 16, 16));
  HOLDS(close(fd) == 0);
  FAILS(close(fd), EBADF);
}

static void folders(void) {
  HOLDS(mkdir("many", 0777) == 0);
  FAILS(mkdir("many", 0777), EEXIST);
  FAILS(open("many", O_WRONLY), EISDIR);
  for (int index = 0; index < 60; index++) {
    sprintf(buffer, "many/%0100d", index);
    close(open(buffer, O_WRONLY | O_CREAT));
  }
  FAILS(rmdir("many"), ENOTEMPTY);
  // The entries fill the library's buffer more than once, and vanish while it reads them.
  int removed = 0;
  DIR *many = opendir("many");
  for (struct dirent *entry; (entry = readdir(many));)
    removed += entry->d_type == DT_REG && unlinkat(dirfd(many), entry->d_name, 0) == 0;
  HOLDS(removed == 60 && fsync(dirfd(many)) == 0);
  FAILS(read(dirfd(many), buffer, 1), EISDIR);
  HOLDS(rename("many", "none") == 0 && rmdir("none") == 0);
}

static void clocks(void) {
  long long start = us(CLOCK_MONOTONIC), wall = us(CLOCK_REALTIME);
  HOLDS(usleep(30000) == 0 && (us(CLOCK_MONOTONIC) - start) / 1000 == 30);
  struct timespec until = {(wall + 50000) / 1000000, (wall + 50000) % 1000000 * 1000};
  HOLDS(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL) == 0 && (us(CLOCK_MONOTONIC) - start) / 1000 == 50);
  HOLDS(!is_ready(0, POLLIN, 20) && (us(CLOCK_MONOTONIC) - start) / 1000 == 70);
  while (us(CLOCK_MONOTONIC) - start < 70500) {}
}

static void pipes(void) {
  HOLDS(!isatty(1) && is_ready(1, POLLOUT, 0));
  HOLDS(fcntl(0, F_SETFL, O_NONBLOCK) == 0 && fcntl(0, F_GETFL) & O_NONBLOCK);
  FAILS(read(0, buffer, 1), EAGAIN);
  FAILS(lseek(0, 0, SEEK_SET), ESPIPE);
  FAILS(fsync(1), EINVAL);
  FAILS(shutdown(1, SHUT_WR), ENOTSOCK);
}

static void pointers(void) {
  void *wild = (void *)0xfffffff0;
  __wasi_size_t count;
  FAILS(write(1, wild, 64), EFAULT);
  FAILS(read(0, wild, 64), EFAULT);
  HOLDS(__wasi_fd_write(1, wild, 1, &count) == EFAULT && __wasi_fd_write(1, NULL, -1, &count) == EINVAL);
  HOLDS(__wasi_clock_time_get(0, 0, wild) == EFAULT && __wasi_clock_time_get(9, 0, (void *)buffer) == EINVAL);
  HOLDS(__wasi_random_get((uint8_t *)buffer, -1) == EFAULT && __wasi_args_get(wild, wild) == EFAULT);
  HOLDS(__wasi_poll_oneoff(wild, wild, -1, &count) == EFAULT && __wasi_poll_oneoff(NULL, NULL, 0, &count) == EINVAL);
}

static void sockets(void) {
  struct sockaddr_storage peer;
  socklen_t size = sizeof peer;
  int listener = open("/.assay/listen/7000", O_RDWR);
  FAILS(open("/.assay/listen/7000", O_RDWR), EADDRINUSE);
  FAILS(open("/.assay/listen/x", O_RDWR), ENOENT);
  FAILS(accept(listener, (void *)&peer, &size), EAGAIN);
  int refused = open("/.assay/connect/localhost/7001", O_RDWR);
  HOLDS(is_ready(refused, POLLOUT, 1000));
  FAILS(write(refused, "x", 1), ECONNREFUSED);
  int client = open("/.assay/connect/localhost/7000", O_RDWR);
  HOLDS(is_ready(listener, POLLIN, 1000));
  int server = accept(listener, (void *)&peer, &size);
  HOLDS(is_ready(client, POLLOUT, 1000));
  FAILS(recv(client, buffer, 9, 0), EAGAIN);
  HOLDS(send(client, "ping", 4, 0) == 4 && shutdown(client, SHUT_WR) == 0);
  // An accepted socket blocks.
  HOLDS(recv(server, buffer, 9, 0) == 4 && read(server, buffer, 9) == 0 && write(server, "pong", 4) == 4);
  int ready = -1;
  HOLDS(is_ready(client, POLLIN, 1000) && ioctl(client, FIONREAD, &ready) == 0 && ready == 4);
  HOLDS(is_ready(client, POLLIN, 1000) && read(client, buffer, 9) == 4 && !memcmp(buffer, "pong", 4));
  HOLDS(close(listener) == 0 && open("/.assay/listen/7000", O_RDWR) >= 0);
}

static void names(void) {
  struct stat status;
  int ready = -1;
  HOLDS(mkdir("next", 0755) == 0 && close(open("next/old", O_CREAT | O_WRONLY, 0644)) == 0);
  // An open folder follows its rename, and is no new folder of its old name.
  int folder = open("next", O_RDONLY | O_DIRECTORY);
  HOLDS(rename("next", "done") == 0 && mkdir("next", 0755) == 0 && fstatat(folder, "old", &status, 0) == 0);
  HOLDS(unlinkat(folder, "old", 0) == 0 && rmdir("done") == 0 && mkdir("done", 0755) == 0);
  FAILS(openat(folder, "new", O_CREAT | O_WRONLY, 0644), ENOENT);
  int file = open("plain", O_CREAT | O_RDWR, 0644);
  HOLDS(write(file, "0123456789", 10) == 10 && lseek(file, 3, SEEK_SET) == 3);
  HOLDS(ioctl(file, FIONREAD, &ready) == 0 && ready == 7);
  FAILS(open("missing/../plain", O_RDONLY), ENOENT);
  FAILS(open("plain/../plain", O_RDONLY), ENOTDIR);
  FAILS(unlink("plain/"), ENOTDIR);
  FAILS(rename("plain", "other/"), ENOTDIR);
  FAILS(rmdir("done/."), EINVAL);
  HOLDS(rename("next/../plain", "done/plain") == 0 && fstat(file, &status) == 0 && status.st_nlink == 1);
  HOLDS(unlink("done/plain") == 0 && fstat(file, &status) == 0 && status.st_nlink == 0);
}

int main(void) {
  // The protocol's first line. No other comes, since it is not answered.
  int ready = -1;
  HOLDS(is_ready(0, POLLIN, 1000) && ioctl(0, FIONREAD, &ready) == 0);
  HOLDS(read(0, buffer, sizeof buffer) == ready);
  files(getenv("ASSAY_DATA_DIR"));
  folders();
  names();
  clocks();
  pipes();
  pointers();
  sockets();
  fprintf(stderr, "%d checks\n", checks);
}
