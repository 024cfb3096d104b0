// The system calls. Each `on_` function handles one or more, and returns the result, PASS or WAIT.
#pragma once
#include "../tracing/tracing.h"

#include <sys/uio.h>

typedef long Handler(Thread *thread, const uint64_t *args);

// table.c

typedef enum { REAL, HANDLED, CONSTANT, MISSING } Treatment;

typedef struct {
  const char *name;
  Handler *handle;
  Treatment treatment;
  int result;
} Rule;

#define CALL_NUMBERS 450
extern const Rule RULES[CALL_NUMBERS];
const char *name_of_call(long number);
// Takes a thread in the stage TRAPPED.
void handle_call(Thread *thread);

// filter.c

// Makes all calls trap that are not REAL.
void install_filter(void);

// doorbells.c

// The readiness that poll and epoll should see. ../wire.ts has the same values.
typedef enum {
  READABLE = 1,
  WRITABLE = 2,
  // These two are permanent once set.
  PEER_HAS_ENDED = 4,
  BROKEN = 8,
} Readiness;

typedef struct Timer Timer;

// The real descriptor behind an emulated socket, timerfd or signalfd. It carries no data, only readiness.
typedef struct Doorbell {
  int64_t number;
  ino_t inode;
  // The supervisor's end.
  int end;
  unsigned readiness;
  bool is_rung, is_plugged;
  Timer *timer;
  bool is_datagram, is_for_signals;
  // The mask of a signalfd.
  uint64_t signals;
  Nanos receive_timeout, send_timeout;
  struct Doorbell *next_with_hash;
} Doorbell;

void open_doorbells(void);
// Turns the thread's call into the creation of a descriptor, which it returns. `flags` are SOCK_NONBLOCK and
// SOCK_CLOEXEC.
long create_doorbell(Thread *thread, int flags, Doorbell **created);
Doorbell *doorbell_numbered(int64_t number);
Doorbell *doorbell_with_inode(ino_t inode);
// Applies the readiness flags that were added. Each READABLE is an edge for epoll.
void set_readiness(Doorbell *bell, unsigned readiness);
// Applies the readiness flags that were removed, which only a call of the program can cause. This needs the program's
// end of the connection.
void lower_readiness(Doorbell *bell, int programs_end);
void close_abandoned_doorbells(void);

// descriptors.c

typedef enum {
  INVALID,
  // Never blocks, and does not concern the simulator.
  PLAIN,
  ON_DISK,
  RANDOM,
  LOG,
  SOCKET,
  TIMER,
  SIGNALS,
  // A pipe, a socket of AF_UNIX, an eventfd: implemented by the kernel, and may block.
  CHANNEL,
} DescriptorKind;

// A copy of one of the program's descriptors. It lasts until the handler returns.
typedef struct {
  DescriptorKind kind;
  int copy;
  int flags;
  struct stat status;
  Doorbell *bell;
  // 1 or 2, for LOG.
  int stream;
} Descriptor;

// -1 if there is no such descriptor. The caller closes it.
int copy_descriptor(const Thread *thread, int number);
Descriptor borrow(const Thread *thread, uint64_t number);
void return_borrowed(void);
bool is_ready(const Descriptor *descriptor, short events);
Handler on_change, on_ioctl, on_fcntl, on_flock;

// standard-streams.c

// Returns the program's ends.
void open_standard_streams(int ends[3]);
// For a spawned program: no input, and one output with this number.
void open_further_streams(int ends[3], int stream);
// 1 or 2 for the pipes of stdout and stderr, else 0.
int stream_of(const struct stat *status);
void add_input(const char *bytes, size_t length);
void pump_input(void);
size_t unread_input(void);

// transfers.c

#define MOST_PIECES 1024

// Any of the calls that read or write.
typedef struct {
  Descriptor descriptor;
  struct iovec pieces[MOST_PIECES];
  size_t piece_count, length;
  // -1: the descriptor's position.
  off_t offset;
  // MSG_…
  int flags;
  // The other side's address. When receiving, its length lies at `name_length_at`.
  Address name, name_length_at;
  size_t name_length;
  // The msghdr, if the call has one.
  Address header;
  bool has_control, must_sync;
} Transfer;

// Resets and returns the single shared Transfer, which is shared because it is large.
Transfer *blank_transfer(Descriptor descriptor, int flags);
// These attach the program's buffers to a transfer, and return 0 or an error.
long take_buffer(Transfer *transfer, Address at, size_t length);
long take_pieces(const Thread *thread, Transfer *transfer, Address at, size_t count);
// Copies `length` bytes from the program's buffers, starting at the call's progress. The result is valid until the next
// call. NULL if the memory is not readable.
char *gather(const Thread *thread, const Transfer *transfer, size_t length);
// Copies bytes into the program's buffers, starting at the call's progress.
bool scatter(const Thread *thread, const Transfer *transfer, const void *bytes, size_t length);
bool may_wait(const Transfer *transfer);
Handler on_read, on_write, on_read_many, on_write_many, on_sendfile;

// sockets.c

long receive_from_socket(Thread *thread, const Transfer *transfer);
long send_to_socket(Thread *thread, const Transfer *transfer);
// Whether this address of AF_UNIX names a socket of the real machine.
bool is_foreign_socket(const Thread *thread, Address name, size_t length);
Handler on_socket, on_bind, on_listen, on_connect, on_accept, on_shutdown, on_socket_name, on_setsockopt, on_getsockopt;

// poll.c

Handler on_epoll_wait, on_poll, on_select;

// futex.c

long wake_futex(const Thread *waker, Address address, bool is_shared, long most, uint32_t bits);
Handler on_futex;

// signals.c

// Call when some thread of the process may have a new pending signal.
void announce_signal(Process *process);
bool has_unseen_signals(void);
// Interrupts the thread's wait if it has a pending signal that would do so.
bool interrupt_if_signalled(Thread *thread);
uint64_t pending_signals(const Thread *thread);
bool catches(const Thread *thread, int signal);
// Lets the call wait with this mask of signals, if it is not 0.
void wait_with_mask(Thread *thread, Address mask);
Handler on_kill, on_pause, on_sigtimedwait;

// signalfd.c

// Call it before the thread polls descriptors. It releases all borrowed descriptors.
void ring_signalfds(Thread *thread);
void drop_signalfd(const Doorbell *bell);
long read_signal(Thread *thread, const Transfer *transfer);
Handler on_signalfd;

// processes.c

Handler on_clone, on_execve, on_exit_thread, on_set_tid_address, on_wait;

// clocks.c

// Reads a timespec (unit 1) or a timeval (unit MICROSECOND). NEVER for the address 0, negative for an error.
Nanos peek_duration(const Thread *thread, Address at, Nanos unit);
long give_duration(const Thread *thread, Address to, Nanos duration, Nanos unit);
// With the slack that the kernel's timers have.
Deadline wake_time(Nanos time, bool is_absolute, bool is_wall);
Handler on_clock_gettime, on_clock_getres, on_gettimeofday, on_time, on_sleep, on_yield;

// timers.c

void fire_timers(void);
Nanos next_timer(bool *any_on_wall);
// Drops a process's POSIX timers after an exec, and also its alarm if it has died.
void drop_timers(pid_t process, bool has_died);
void drop_timer(Timer *timer);
long read_timer(Thread *thread, const Transfer *transfer);
Handler on_timerfd_create, on_timerfd, on_timer_create, on_timer, on_itimer, on_alarm;

// machine.c

Handler on_getrandom, on_getcpu, on_getaffinity, on_getrusage, on_times, on_sysinfo, on_uname;
