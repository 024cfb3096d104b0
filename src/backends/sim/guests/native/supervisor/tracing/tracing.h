// Threads and processes under ptrace. At most one of them is not stopped.
#pragma once
#include "../base.h"

#include <sys/user.h>

typedef struct Thread Thread;

typedef struct {
  pid_t id;
  int pidfd;
  pid_t parent;
  // The thread that waits in vfork until this process executes a program or ends.
  pid_t vforked_by;
  // Set if the message SPAWN has started it.
  int spawn_number;
} Process;

typedef enum {
  RUNNABLE,
  // A signal interrupts these three states.
  SLEEPS,
  AWAITS_FUTEX,
  // Its call is tried again whenever a descriptor, a lock or a child may have changed.
  AWAITS_CHANGE,
  // Until its deadline, or until it is woken explicitly: after a yield, a spin, a sync or a vfork.
  PARKED,
  // The first thread has ended before the others. The kernel needs it until they have, too.
  HAS_LEFT,
  GONE,
} State;

typedef enum {
  // The thread simply continues. If it is in a call, the kernel executes that call.
  FREE,
  TRAPPED,
  ANSWERED,
} Stage;

// The call in which a thread is stopped.
typedef struct {
  Stage stage;
  long number;
  uint64_t args[6];
  // If it waits, the result at its deadline.
  long result;
  // The result if a signal ends its wait.
  long if_interrupted;
  Deadline deadline;
  // Whether it has waited before.
  bool is_repeat;
  // Whether the kernel has made or skipped it, so that the thread is stopped at its exit.
  bool is_made;
  // Bytes that it transferred before it had to wait.
  size_t progress;
  // Where a sleep reports the time that it had left.
  Address remainder;
  // The signal mask that is in force while it waits.
  Address mask;
  // The signals that sigtimedwait or a signalfd takes.
  uint64_t awaited_signals;
  struct {
    Address address;
    uint32_t bits;
    uint64_t order;
    bool is_shared;
  } futex;
} Call;

struct Thread {
  pid_t id;
  Process *process;
  State state;
  Call call;
  // As they were at the trap.
  struct user_regs_struct registers;
  // It gets this signal when it goes on.
  int signal;
  // Whether it may have a pending signal that has not been checked yet.
  bool has_mail;
  // The futex that is cleared when the thread exits.
  Address cleared_at_exit;
  // Calls and yields since the thread last waited.
  uint64_t calls_awake, yields_awake;
  int processor;
  // Its process ended with it, and is forgotten with it.
  bool owns_process;
};

// Special values that a handler may return instead of the call's result.
#define PASS LONG_MIN // the kernel makes the call
#define WAIT (LONG_MIN + 1) // the thread waits or is gone

// The kernel's own error, which makes it repeat a call after a handler with SA_RESTART.
#define ERESTARTSYS 512
#define LAST_RESTART_ERROR 516

// threads.c

// In the order of their creation.
extern Thread **threads;
extern size_t thread_count;
// Set it when a call of AWAITS_CHANGE may now succeed.
extern bool has_changed;

Process *add_process(pid_t id, pid_t parent);
Thread *add_thread(pid_t id, Process *process);
Thread *thread_with(pid_t id);
void forget_gone_threads(void);
// Returns WAIT. The deadline counts only the first time, and the call gets `at_deadline` if that has come.
long wait_in(Thread *thread, State state, Deadline deadline, long at_deadline, long if_interrupted);
long await_change(Thread *thread);
long park(Thread *thread, Deadline deadline, long result);
// Lets other threads run, for longer each time that the thread yields without waiting in between.
long yield(Thread *thread, long result);
void answer(Thread *thread, long result);
void wake_due_threads(void);

// memory.c

// These are false if the memory is not all there.
bool peek(const Thread *thread, Address from, void *to, size_t length);
bool poke(const Thread *thread, Address to, const void *from, size_t length);
bool peek_path(const Thread *thread, Address from, char path[PATH_MAX]);
// 0 or -EFAULT.
long give(const Thread *thread, Address to, const void *from, size_t length);

// A line of /proc/PID/maps.
typedef struct {
  Address from, to;
  bool is_writable, is_shared;
  uint64_t offset;
  dev_t device;
  ino_t inode;
  char path[256];
} Region;
bool next_region(FILE *maps, Region *region);
// Where the thread is stopped: "libc.so.6+0x1234".
void describe_place(const Thread *thread, char *place, size_t size);

// tracee.c

// In place of a status of waitpid: there is no stop to handle.
#define NO_STOP (-1)

int event_of(int status);
void get_registers(const Thread *thread, struct user_regs_struct *registers);
void set_registers(const Thread *thread, const struct user_regs_struct *registers);
// Restarts the thread with a request of ptrace, and returns its next stop. NO_STOP if it has ended.
int proceed(Thread *thread, int request, int signal);
// Like proceed, but also delivers the call's result and the thread's signal.
int resume(Thread *thread);
void begin_call(Thread *thread);
// Lets the kernel make the trapped call, or another in its place, and returns the result. Once for each trap.
long make_call(Thread *thread);
long make_other_call(Thread *thread, long number, const uint64_t args[6]);
// Keeps the supervisor and the threads on one processor, where a switch between them costs least.
void settle_on_processor(void);

// lifecycle.c

// The end of the first process, which is the end of the node.
typedef struct {
  bool has_come;
  int status;
  char place[320];
} Ending;
extern Ending ending;

// Waits for the next stop of this thread, and reaps any threads that exit meanwhile.
int await_stop(Thread *thread);
// Waits until all threads that are being killed have exited.
void bury_the_dying(void);
void adopt_child(Thread *parent, bool is_vfork);
// Remembers the place, in case the signal kills the node.
void note_signal(const Thread *thread, int signal);

// image.c

// Prepares a process that has just executed a program.
void adopt_image(Thread *thread);
void release_vfork(Process *process);

// instructions.c

void trap_own_instructions(void);
// After a SIGSEGV. False if it was not caused by rdtsc or cpuid.
bool emulate_instruction(Thread *thread);

// watchdog.c

// Counts the stops that the program has caused.
extern uint64_t stop_count;
void start_watchdog(void);
// Call it often. `running` is the thread that has not stopped yet, if any.
void watch(Thread *running);

// spin.c

// For a thread that the watchdog has stopped. Returns a stop that it has met meanwhile, or NO_STOP.
int park_if_spinning(Thread *thread);
