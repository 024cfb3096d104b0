// Makes the calls that the supervisor emulates, and prints their answers. The real kernel must give the same.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/futex.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "processor.h"

#define SHOW(call) show(#call, (long)(call))
#define MS 1000000L
#define BIG (8 << 20)
// Longer than any machine is busy.
#define LONG_MS 600000

static char bytes[BIG];
static volatile sig_atomic_t signals;

static void show(const char *call, long result) {
  if (result < 0) printf("%s: %s\n", call, strerror(errno));
  else printf("%s: %ld\n", call, result);
}

static long now_ms(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / MS;
}

static int events(int descriptor, short wanted, int ms) {
  struct pollfd one = {descriptor, wanted, 0};
  poll(&one, 1, ms);
  return one.revents;
}

static int status_of(pid_t child) {
  int status = -1;
  waitpid(child, &status, 0);
  return status;
}

static void count_signal(int signal) {
  (void)signal;
  signals++;
}

static void handle(int signal, int flags) {
  sigaction(signal, &(struct sigaction){.sa_handler = count_signal, .sa_flags = flags}, NULL);
}

// It repeats, so a busy machine cannot make it come too early.
static void ring_every(long ms) {
  struct timeval period = {0, 1000 * ms};
  setitimer(ITIMER_REAL, &(struct itimerval){period, period}, NULL);
}

static long wall_seconds(void) {
  return OLDER_CALL(time, NULL);
}

static void clocks(void) {
  struct timespec time = {0, 20 * MS};
  long start = now_ms();
  SHOW(nanosleep(&time, NULL));
  SHOW(now_ms() - start >= 20);
  SHOW(nanosleep(&(struct timespec){0, 1000 * MS}, NULL));
  SHOW(syscall(SYS_clock_gettime, CLOCK_REALTIME, &time));
  SHOW(labs(wall_seconds() - time.tv_sec) < 600);
  SHOW(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &time, NULL));
  SHOW(syscall(SYS_clock_gettime, CLOCK_REALTIME, 8));
  SHOW(getrandom(bytes, 10000, 0));
  SHOW(read(open("/dev/urandom", O_RDONLY), bytes, 100));
}

static void timers(void) {
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  uint64_t count = 0;
  struct itimerspec setting = {.it_value = {0, 5 * MS}};
  SHOW(events(timer, POLLIN | POLLOUT, 0));
  SHOW(timerfd_settime(timer, 0, &setting, NULL));
  SHOW(events(timer, POLLIN, LONG_MS));
  SHOW(read(timer, &count, 4));
  SHOW(read(timer, &count, 8) + count);
  SHOW(events(timer, POLLIN, 10));
  SHOW(timerfd_gettime(timer, &setting) + setting.it_value.tv_nsec);

  timer_t posix;
  sigset_t set;
  siginfo_t info;
  sigemptyset(&set);
  sigaddset(&set, SIGUSR2);
  sigprocmask(SIG_BLOCK, &set, NULL);
  struct sigevent notice = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR2, .sigev_value.sival_int = 7};
  SHOW(timer_create(CLOCK_MONOTONIC, &notice, &posix));
  SHOW(sigtimedwait(&set, &info, &(struct timespec){0, MS}));
  SHOW(timer_settime(posix, 0, &(struct itimerspec){.it_value = {0, 5 * MS}}, NULL));
  SHOW(sigwaitinfo(&set, &info));
  SHOW(info.si_code == SI_TIMER && info.si_value.sival_int == 7);
  SHOW(timer_delete(posix));
  SHOW(alarm(1000));
  SHOW(alarm(0) > 300);
}

static void *write_later(void *end) {
  for (int before = signals; signals < before + 2;) usleep(1000);
  return (void *)write(*(int *)end, "x", 1);
}

static void interruptions(void) {
  int ends[2];
  struct timespec left = {0};
  sigset_t alarms;
  sigset_t none;
  pthread_t thread;
  sigemptyset(&none);
  sigemptyset(&alarms);
  sigaddset(&alarms, SIGALRM);
  SHOW(pipe(ends));
  handle(SIGALRM, 0);
  ring_every(10);
  SHOW(read(ends[0], bytes, 1));
  SHOW(nanosleep(&(struct timespec){1000, 0}, &left));
  SHOW(left.tv_sec > 300);
  SHOW(pause());
  handle(SIGALRM, SA_RESTART);
  SHOW(poll(NULL, 0, LONG_MS));
  sigprocmask(SIG_BLOCK, &alarms, NULL);
  SHOW(ppoll(NULL, 0, NULL, &none));
  SHOW(sigsuspend(&none));
  pthread_create(&thread, NULL, write_later, &ends[1]);
  sigprocmask(SIG_UNBLOCK, &alarms, &none);
  SHOW(sigismember(&none, SIGALRM));
  SHOW(read(ends[0], bytes, 1));
  ring_every(0);
  SHOW(pthread_join(thread, NULL));
}

static void futexes(void) {
  int word = 1;
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, NULL));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 1, &(struct timespec){0, MS}));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1));
  SHOW(syscall(SYS_futex, 8, FUTEX_WAIT_PRIVATE, 1, NULL));
  sem_t *shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  sem_init(shared, 1, 0);
  pid_t child = fork();
  if (child == 0) _exit(usleep(5000) + sem_post(shared));
  SHOW(sem_wait(shared));
  SHOW(status_of(child));
}

static void *end_later(void *first) {
  pthread_join(*(pthread_t *)first, NULL);
  _exit(5);
}

static void *execute(void *ignored) {
  execl("/bin/sh", "sh", "-c", "exit 6", NULL);
  return ignored;
}

static void processes(void) {
  static pthread_t first;
  pthread_t other;
  pid_t child = 0;
  siginfo_t info = {0};
  SHOW(posix_spawn(&child, "/bin/sh", NULL, NULL, (char *[]){"sh", "-c", "echo a | (read a; exit 3)", NULL}, environ));
  SHOW(status_of(child));
  SHOW(posix_spawn(&child, "/no/such", NULL, NULL, (char *[]){"such", NULL}, environ));
  for (int signal = SIGKILL; signal <= SIGTERM; signal += SIGTERM - SIGKILL) {
    if ((child = fork()) == 0) _exit(pause());
    SHOW(waitpid(child, NULL, WNOHANG));
    SHOW(kill(child, signal));
    SHOW(waitid(P_PID, child, &info, WEXITED) + info.si_status);
  }
  if ((child = fork()) == 0) {
    first = pthread_self();
    pthread_create(&other, NULL, end_later, &first);
    pthread_exit(NULL);
  }
  SHOW(status_of(child));
  if ((child = fork()) == 0) _exit(pthread_create(&other, NULL, execute, NULL) + pause());
  SHOW(status_of(child));
  SHOW(wait(NULL));
}

static long drain(int descriptor) {
  long total = 0;
  for (long count = 0; (count = read(descriptor, bytes, 50000)) > 0;) total += count;
  return total;
}

static void channels(void) {
  int ends[2];
  SHOW(pipe(ends));
  pid_t child = fork();
  if (child == 0) _exit(write(ends[1], bytes, BIG) != BIG);
  close(ends[1]);
  SHOW(drain(ends[0]));
  SHOW(status_of(child));

  fd_set set;
  int counter = eventfd(0, 0);
  struct timeval timeout = {0, 1000};
  FD_ZERO(&set);
  FD_SET(counter, &set);
  SHOW(select(counter + 1, &set, NULL, NULL, &timeout) + FD_ISSET(counter, &set) + timeout.tv_usec);
  SHOW(eventfd_write(counter, 2));
  FD_SET(counter, &set);
  SHOW(select(counter + 1, &set, NULL, NULL, NULL) + FD_ISSET(counter, &set));
  close(counter);
  SHOW(select(counter + 1, &set, NULL, NULL, NULL));
  SHOW(events(counter, POLLIN, 0));
}

static int bound(int type, struct sockaddr_in *address) {
  int made = socket(AF_INET, type, 0);
  *address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
  SHOW(bind(made, (void *)address, sizeof *address));
  SHOW(getsockname(made, (void *)address, &(socklen_t){sizeof *address}));
  return made;
}

static int option(int descriptor, int level, int name) {
  int value = 0;
  return getsockopt(descriptor, level, name, &value, &(socklen_t){sizeof value}) < 0 ? -1 : value;
}

static void connect_pair(int listener, const struct sockaddr_in *address, int *client, int *server) {
  *client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(*client, (const void *)address, sizeof *address));
  *server = accept(listener, NULL, NULL);
}

static void connections(void) {
  struct sockaddr_in address;
  struct sockaddr_in other;
  int listener = bound(SOCK_STREAM, &address);
  int client = socket(AF_INET, SOCK_STREAM, 0);
  int hasty = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(accept(listener, NULL, NULL));
  SHOW(read(client, bytes, 1));
  SHOW(getpeername(client, (void *)&other, &(socklen_t){sizeof other}));
  SHOW(connect(client, (void *)&address, sizeof address));
  SHOW(connect(hasty, (void *)&address, sizeof address));
  SHOW(events(hasty, POLLOUT, LONG_MS));
  SHOW(option(hasty, SOL_SOCKET, SO_ERROR));
  SHOW(option(hasty, SOL_SOCKET, SO_ERROR));
  SHOW(listen(listener, 8));
  SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), (void *)&address, sizeof address));
  SHOW(events(listener, POLLIN | POLLOUT, 0));
  SHOW(option(listener, SOL_SOCKET, SO_ACCEPTCONN) + 10 * option(listener, SOL_SOCKET, SO_TYPE));
  SHOW(connect(client, (void *)&address, sizeof address));
  SHOW(connect(client, (void *)&address, sizeof address));
  int server = accept4(listener, (void *)&other, &(socklen_t){sizeof other}, SOCK_NONBLOCK);
  SHOW(ntohl(other.sin_addr.s_addr));
  SHOW(setsockopt(server, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) + option(server, IPPROTO_TCP, TCP_NODELAY));
  SHOW(read(server, bytes, 1));

  int unread = 0;
  int watcher = epoll_create1(0);
  struct epoll_event event = {EPOLLIN | EPOLLRDHUP | EPOLLET, {0}};
  SHOW(epoll_ctl(watcher, EPOLL_CTL_ADD, server, &event));
  for (int round = 0; round < 2; round++) {
    SHOW(writev(client, (struct iovec[]){{"ab", 2}, {"cde", 3}}, 2));
    SHOW(epoll_wait(watcher, &event, 1, LONG_MS) * event.events);
    SHOW(epoll_wait(watcher, &event, 1, 5));
  }
  SHOW(ioctl(server, FIONREAD, &unread) + unread);
  SHOW(recv(server, bytes, 4, MSG_PEEK));
  SHOW(read(server, bytes, 100) + memcmp(bytes, "abcdeabcde", 10));
  SHOW(shutdown(client, SHUT_WR));
  SHOW(epoll_wait(watcher, &event, 1, LONG_MS) * event.events);
  SHOW(read(server, bytes, 1));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
  handle(SIGPIPE, 0);
  int before = signals;
  SHOW(write(client, "x", 1));
  SHOW(signals - before);
  SHOW(setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 5000}, sizeof(struct timeval)));
  SHOW(read(client, bytes, 1));

  connect_pair(listener, &address, &client, &server);
  SHOW(write(client, "x", 1));
  SHOW(events(server, POLLIN, LONG_MS));
  close(server);
  SHOW(read(client, bytes, 1));
  SHOW(read(client, bytes, 1));

  connect_pair(listener, &address, &client, &server);
  long sent = 0;
  for (long count = 0; (count = send(client, bytes, BIG, MSG_DONTWAIT)) > 0;) sent += count;
  SHOW(errno == EAGAIN && sent > 0);
  pid_t child = fork();
  if (child == 0) _exit(write(client, bytes, BIG) != BIG);
  close(client);
  SHOW(recv(server, bytes, BIG, MSG_WAITALL));
  SHOW(drain(server) == sent);
  SHOW(status_of(child));

  connect_pair(listener, &address, &client, &server);
  off_t offset = 1;
  SHOW(sendfile(client, open("/proc/self/exe", O_RDONLY), &offset, 3) + offset);
  SHOW(recv(server, bytes, 3, MSG_WAITALL) + memcmp(bytes, "ELF", 3));
}

static void datagrams(void) {
  struct sockaddr_in here;
  struct sockaddr_in there;
  struct sockaddr_in sender;
  int one = bound(SOCK_DGRAM, &here);
  int two = bound(SOCK_DGRAM, &there);
  SHOW(bind(socket(AF_INET, SOCK_DGRAM, 0), (void *)&here, sizeof here));
  SHOW(send(one, "x", 1, 0));
  SHOW(recv(two, bytes, 1, MSG_DONTWAIT));
  SHOW(sendto(one, bytes, 65508, 0, (void *)&there, sizeof there));
  SHOW(sendto(one, "hello", 5, 0, (void *)&there, sizeof there));
  struct msghdr header = {&sender, sizeof sender, &(struct iovec){bytes, 2}, 1, NULL, 0, 0};
  SHOW(recvmsg(two, &header, 0));
  SHOW(header.msg_flags == MSG_TRUNC && sender.sin_port == here.sin_port);
  SHOW(connect(two, (void *)&here, sizeof here));
  SHOW(write(two, "", 0) + send(two, "abc", 3, 0));
  SHOW(recv(one, bytes, 9, 0));
  SHOW(recv(one, bytes, 9, 0));
}

static long size_of(const char *path) {
  struct stat status;
  return stat(path, &status) < 0 ? -1 : status.st_size;
}

static void files(void) {
  SHOW(mkdir("folder", 0700));
  SHOW(mkdir("folder/", 0700));
  int file = open("folder/a", O_RDWR | O_CREAT | O_EXCL, 0600);
  SHOW(open("folder/a", O_RDWR | O_CREAT | O_EXCL, 0600));
  SHOW(write(file, "abc", 3) + pwrite(file, "z", 1, 9) + lseek(file, 0, SEEK_CUR));
  SHOW(write(open("folder/a", O_WRONLY | O_APPEND | O_DSYNC), "tail", 4) + size_of("folder/a"));
  SHOW(write(open("folder/a", O_RDONLY), "x", 1));
  SHOW(ftruncate(open("folder/a", O_RDONLY), 1));
  SHOW(posix_fallocate(file, 0, 8192) + size_of("folder/a"));
  char *mapped = mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  mapped[1] = 'M';
  SHOW(msync(mapped, 8192, MS_SYNC) + fdatasync(file));
  SHOW(pread(file, bytes, 3, 0) + memcmp(bytes, "aMc", 3));
  SHOW(link("folder/a", "b") + symlink("b", "c") + truncate("c", 2) + size_of("folder/a"));
  SHOW(rmdir("folder"));
  SHOW(rename("folder/a", "folder/../d") + rmdir("folder") + unlink("b"));
  SHOW(size_of("c"));
  SHOW(close(open("c", O_WRONLY | O_CREAT, 0600)) + size_of("b"));
  SHOW(close(open("d", O_WRONLY | O_TRUNC)) + size_of("d"));
  SHOW(fsync(open(".", O_RDONLY)));
  SHOW(open("d", O_WRONLY | O_TMPFILE, 0600));
  SHOW(open(".", O_RDONLY | O_TMPFILE, 0600));
  SHOW(fsync(999));

  SHOW(flock(file, LOCK_EX));
  SHOW(flock(open("d", O_RDONLY), LOCK_EX | LOCK_NB));
  pid_t child = fork();
  if (child == 0) _exit(flock(open("d", O_RDONLY), LOCK_EX));
  usleep(5000);
  SHOW(waitpid(child, NULL, WNOHANG));
  SHOW(flock(file, LOCK_UN) + status_of(child));
}

static void *await_event(void *context) {
  struct io_event event;
  return (void *)(long)(syscall(SYS_io_getevents, context, 1, 1, &event, NULL) < 0 ? errno : 0);
}

static void submissions(void) {
  aio_context_t context = 0;
  struct io_event event = {0};
  uint64_t rings = 0;
  int bell = eventfd(0, 0);
  struct iocb request = {.aio_data = 7, .aio_lio_opcode = IOCB_CMD_PWRITE, .aio_buf = (uint64_t)"abc", .aio_nbytes = 3};
  request.aio_fildes = open("submitted", O_RDWR | O_CREAT | O_DSYNC, 0600);
  request.aio_offset = 2;
  request.aio_flags = IOCB_FLAG_RESFD;
  request.aio_resfd = bell;
  SHOW(syscall(SYS_io_setup, 4, &context));
  SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, &(struct timespec){0, MS}));
  SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request}));
  SHOW(read(bell, &rings, sizeof rings) + rings);
  SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, NULL));
  SHOW(100 * event.data + 10 * event.res + size_of("submitted"));
  pid_t listener = fork();
  if (listener == 0) {
    int poller = epoll_create1(0);
    epoll_ctl(poller, EPOLL_CTL_ADD, bell, &(struct epoll_event){EPOLLIN});
    _exit(epoll_wait(poller, &(struct epoll_event){0}, 1, LONG_MS));
  }
  usleep(5000);
  SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request}));
  SHOW(status_of(listener));
  SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, NULL));
  request.aio_lio_opcode = IOCB_CMD_PREAD;
  request.aio_buf = (uint64_t)bytes;
  request.aio_nbytes = 9;
  SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request}));
  SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, NULL) + 10 * event.res + memcmp(bytes, "abc", 3));
  request.aio_fildes = 999;
  SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request}));
  pthread_t waiter;
  void *error = NULL;
  pthread_create(&waiter, NULL, await_event, (void *)context);
  usleep(5000);
  SHOW(syscall(SYS_io_destroy, context));
  pthread_join(waiter, &error);
  SHOW((long)error);
  SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request}));
  SHOW(syscall(SYS_io_destroy, context));
}

static void signal_descriptors(void) {
  sigset_t set;
  struct signalfd_siginfo told = {0};
  sigemptyset(&set);
  sigaddset(&set, SIGURG);
  sigprocmask(SIG_BLOCK, &set, NULL);
  int inbox = signalfd(-1, &set, SFD_NONBLOCK);
  SHOW(read(inbox, &told, sizeof told));
  SHOW(events(inbox, POLLIN | POLLOUT, 1));
  pid_t child = fork();
  if (child == 0) _exit(usleep(5000) + kill(getppid(), SIGURG));
  SHOW(events(inbox, POLLIN, LONG_MS));
  SHOW(read(inbox, &told, 1));
  SHOW(read(inbox, &told, sizeof told));
  SHOW(told.ssi_signo == SIGURG && told.ssi_pid == (unsigned)child);
  SHOW(events(inbox, POLLIN, 0) + status_of(child));
  SHOW(close(inbox));
}

int main(void) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  clocks();
  timers();
  interruptions();
  futexes();
  processes();
  channels();
  connections();
  datagrams();
  files();
  submissions();
  signal_descriptors();
  return 0;
}
