// How each system call is handled. None may succeed without its effect.
//
// The manual lists the usual limits. These rarer ones also differ from Linux:
// - IP_PKTINFO also describes datagrams that came before it was set.
// - A TCP socket cannot connect to itself. It can be used again after a disconnect, which newer kernels refuse.
// - A deadlock of F_SETLKW hangs, without EDEADLK.
// - A lock that only a mapping holds is free after munmap, but a call that waits for it learns that at the next close.
// - Each expiry of a timer whose real-time signal is blocked queues a signal.
// - A call that waits on a pipe or local socket fails with EBADF if another thread closes it.
#include "calls.h"

typedef enum { UNLISTED, REAL, PASSED, HANDLED, CONSTANT, REFUSED, MISSING } Treatment;

typedef struct {
  const char *name;
  Treatment treatment;
  Handler *handle;
  int result;
} Rule;

static Rule rules[CALL_NUMBERS];

#define RULE(call, ...)                                                                                                \
  rules[SYS_##call] = (Rule) {                                                                                         \
#call, __VA_ARGS__                                                                                                 \
  }
#define KERNEL(call) RULE(call, .treatment = REAL)
#define WATCH(call) RULE(call, .treatment = PASSED)
#define OLDER(call, ...) RULE(call, .treatment = HANDLED)
#define HANDLE(call)                                                                                                   \
  RULE(call, HANDLED, .handle = ({                                                                                     \
                        Handler serve_##call;                                                                          \
                        serve_##call;                                                                                  \
                      }))
#define RETURN(call, value) RULE(call, CONSTANT, .result = (value))
#define REFUSE(call, error) RULE(call, REFUSED, .result = (error))
#define LACKED(call) RULE(call, .treatment = MISSING)

// clang-format off
void fill_table(void) {
  // They never wait, and with one thread at a time they are deterministic. They do not trap.
  KERNEL(brk); KERNEL(munmap); KERNEL(mremap); KERNEL(rt_sigaction); KERNEL(rt_sigprocmask);
  KERNEL(rt_sigreturn); KERNEL(rt_sigpending); KERNEL(sigaltstack); KERNEL(getpid); KERNEL(gettid); KERNEL(getppid);
  KERNEL(getpgid); KERNEL(setpgid); KERNEL(getsid); KERNEL(setsid); KERNEL(getuid); KERNEL(geteuid);
  KERNEL(getgid); KERNEL(getegid); KERNEL(getresuid); KERNEL(getresgid); KERNEL(setuid); KERNEL(setgid);
  KERNEL(setreuid); KERNEL(setregid); KERNEL(setresuid); KERNEL(setresgid); KERNEL(setfsuid); KERNEL(setfsgid);
  KERNEL(capget); KERNEL(capset); KERNEL(umask); KERNEL(prctl); KERNEL(personality);
  KERNEL(set_robust_list); KERNEL(get_robust_list); KERNEL(getrlimit); KERNEL(lseek); KERNEL(getcwd); KERNEL(chdir);
  KERNEL(fchdir); KERNEL(faccessat); KERNEL(faccessat2); KERNEL(pipe2); KERNEL(dup);
  KERNEL(socketpair); KERNEL(eventfd2); KERNEL(memfd_create);
  KERNEL(inotify_init1); KERNEL(inotify_add_watch); KERNEL(shmat); KERNEL(shmdt); KERNEL(fadvise64); KERNEL(readahead);
  KERNEL(sched_get_priority_max); KERNEL(sched_get_priority_min); KERNEL(sched_getparam);

  // The kernel makes them too. They trap because they may end the wait of another thread.
  WATCH(execve); WATCH(execveat); WATCH(inotify_rm_watch);
  if (has_volumes()) HANDLE(inotify_add_watch);

  // Time.
  HANDLE(clock_gettime); HANDLE(clock_getres); HANDLE(clock_adjtime); HANDLE(adjtimex); HANDLE(gettimeofday);
  HANDLE(nanosleep); HANDLE(clock_nanosleep); HANDLE(sched_yield); HANDLE(timerfd_create); HANDLE(timerfd_settime);
  HANDLE(timerfd_gettime); HANDLE(timer_create); HANDLE(timer_settime); HANDLE(timer_gettime); HANDLE(timer_getoverrun);
  HANDLE(timer_delete); HANDLE(setitimer); HANDLE(getitimer);

  // Threads, processes and signals.
  HANDLE(futex); HANDLE(clone); HANDLE(exit); HANDLE(set_tid_address); HANDLE(wait4); HANDLE(waitid); HANDLE(kill);
  HANDLE(tkill); HANDLE(tgkill); HANDLE(rt_sigqueueinfo); HANDLE(rt_tgsigqueueinfo); HANDLE(rt_sigsuspend);
  HANDLE(rt_sigtimedwait); HANDLE(signalfd4); HANDLE(getgroups); HANDLE(setgroups); HANDLE(getrusage); HANDLE(times);
  HANDLE(prlimit64); HANDLE(setrlimit); HANDLE(setpriority); HANDLE(getpriority); HANDLE(sched_setscheduler);
  HANDLE(sched_getscheduler); HANDLE(sched_setparam); HANDLE(sched_rr_get_interval); HANDLE(sched_getaffinity);
  HANDLE(sched_setaffinity); HANDLE(ioprio_set); HANDLE(ioprio_get); HANDLE(shmget); HANDLE(shmctl);
  HANDLE(exit_group);

  // Descriptors.
  HANDLE(read); HANDLE(readv); HANDLE(pread64); HANDLE(preadv); HANDLE(preadv2); HANDLE(recvfrom); HANDLE(recvmsg);
  HANDLE(write); HANDLE(writev); HANDLE(pwrite64); HANDLE(pwritev); HANDLE(pwritev2); HANDLE(sendto); HANDLE(sendmsg);
  HANDLE(recvmmsg); HANDLE(sendmmsg); HANDLE(sendfile); HANDLE(copy_file_range);
  HANDLE(close); HANDLE(close_range); HANDLE(dup3); HANDLE(ioctl);
  HANDLE(fcntl); HANDLE(flock); HANDLE(epoll_create1); HANDLE(epoll_ctl); HANDLE(epoll_pwait); HANDLE(epoll_pwait2);
  HANDLE(ppoll); HANDLE(pselect6);

  // Sockets.
  HANDLE(socket); HANDLE(bind); HANDLE(listen); HANDLE(connect); HANDLE(accept4); HANDLE(shutdown); HANDLE(getsockname);
  HANDLE(getpeername); HANDLE(setsockopt); HANDLE(getsockopt);

  // Files.
  HANDLE(openat); HANDLE(mkdirat); HANDLE(mknodat); HANDLE(symlinkat); HANDLE(readlinkat); HANDLE(linkat);
  HANDLE(unlinkat); HANDLE(renameat2); HANDLE(fchmod); HANDLE(fchmodat); HANDLE(fchown); HANDLE(fchownat);
  HANDLE(utimensat); HANDLE(truncate); HANDLE(ftruncate); HANDLE(fallocate); HANDLE(fsync); HANDLE(fdatasync);
  HANDLE(sync_file_range);
  HANDLE(sync); HANDLE(syncfs); HANDLE(mmap); HANDLE(mprotect); HANDLE(madvise);
  HANDLE(msync); HANDLE(fstat); HANDLE(newfstatat);
  HANDLE(statx); HANDLE(statfs); HANDLE(fstatfs); HANDLE(getdents64); HANDLE(io_setup); HANDLE(io_submit);
  HANDLE(io_getevents); HANDLE(io_destroy);

  // The machine.
  HANDLE(getrandom); HANDLE(getcpu); HANDLE(sysinfo); HANDLE(uname);

  // See older.c.
  OLDER(renameat); OLDER(accept); OLDER_CALLS(OLDER); OWN_RULES;

  // Their effect holds without them: the machine has no swap.
  RETURN(mlock, 0); RETURN(mlock2, 0); RETURN(munlock, 0); RETURN(mlockall, 0); RETURN(munlockall, 0);

  // These fail as on a kernel that is too old or built without them, and programs fall back. All unlisted calls fail in
  // the same way.
  REFUSE(clone3, ENOSYS); REFUSE(rseq, ENOSYS); REFUSE(membarrier, ENOSYS); REFUSE(mincore, ENOSYS);
  REFUSE(openat2, ENOSYS); REFUSE(io_uring_setup, ENOSYS); REFUSE(pidfd_open, ENOSYS);
  REFUSE(pidfd_send_signal, ENOSYS); REFUSE(userfaultfd, ENOSYS);
  REFUSE(perf_event_open, ENOSYS); REFUSE(bpf, ENOSYS); REFUSE(seccomp, ENOSYS); REFUSE(get_mempolicy, ENOSYS);
  REFUSE(set_mempolicy, ENOSYS); REFUSE(mbind, ENOSYS); REFUSE(sched_getattr, ENOSYS); REFUSE(sched_setattr, ENOSYS);
  REFUSE(pkey_alloc, ENOSYS); REFUSE(keyctl, ENOSYS); REFUSE(add_key, ENOSYS); REFUSE(fanotify_init, ENOSYS);

  // These fail as on descriptors that do not support them. Programs fall back to read and write.
  REFUSE(splice, EINVAL); REFUSE(tee, EINVAL); REFUSE(vmsplice, EINVAL);

  // These fail as on a file system without extended attributes.
  REFUSE(getxattr, EOPNOTSUPP); REFUSE(lgetxattr, EOPNOTSUPP); REFUSE(fgetxattr, EOPNOTSUPP);
  REFUSE(setxattr, EOPNOTSUPP); REFUSE(lsetxattr, EOPNOTSUPP); REFUSE(fsetxattr, EOPNOTSUPP);
  REFUSE(listxattr, EOPNOTSUPP); REFUSE(llistxattr, EOPNOTSUPP); REFUSE(flistxattr, EOPNOTSUPP);
  REFUSE(removexattr, EOPNOTSUPP); REFUSE(lremovexattr, EOPNOTSUPP); REFUSE(fremovexattr, EOPNOTSUPP);
  REFUSE(name_to_handle_at, EOPNOTSUPP);

  // These fail as for an unprivileged user.
  REFUSE(mount, EPERM); REFUSE(umount2, EPERM); REFUSE(pivot_root, EPERM); REFUSE(chroot, EPERM); REFUSE(unshare, EPERM);
  REFUSE(setns, EPERM); REFUSE(ptrace, EPERM); REFUSE(sethostname, EPERM); REFUSE(setdomainname, EPERM);
  REFUSE(settimeofday, EPERM); REFUSE(clock_settime, EPERM); REFUSE(syslog, EPERM); REFUSE(reboot, EPERM);

  // Programs that need them have no fallback, and would be blamed for their crash.
  LACKED(semget); LACKED(semop); LACKED(semtimedop); LACKED(semctl); LACKED(msgget); LACKED(msgsnd); LACKED(msgrcv);
  LACKED(msgctl); LACKED(mq_open); LACKED(process_vm_readv); LACKED(process_vm_writev);
}
// clang-format on

static const Rule *rule_for(long number) {
  static const Rule UNKNOWN = {.treatment = UNLISTED};
  return number >= 0 && number < CALL_NUMBERS ? &rules[number] : &UNKNOWN;
}

bool is_left_to_kernel(long number) {
  return rule_for(number)->treatment == REAL;
}

const char *name_of_call(long number) {
  return rule_for(number)->name ?: "an unknown call";
}

static long apply_rule(Thread *thread) {
  const Rule *rule = rule_for(thread->call.number);
  switch (rule->treatment) {
    case HANDLED:
      return rule->handle(thread);
    case CONSTANT:
      return rule->result;
    case REFUSED:
      return refuse(rule->result, "%s", rule->name);
    case MISSING:
      unsupported(TRY_OTHER_BACKEND, "called %s, which the simulator lacks", rule->name);
    case UNLISTED:
      return refuse(ENOSYS, "the system call %ld", thread->call.number);
    default:
      return pass_change(OF_CLOSING);
  }
}

void handle_call(Thread *thread) {
  // If the kernel has already attempted this call without result, it is handled after it traps again.
  if (thread->call.is_made && thread->call.progress == 0) return;
  modernize(&thread->call);
  if (reports_uses) report_uses(thread);
  long result = apply_rule(thread);
  return_borrowed();
  if (thread->state == GONE || result == WAIT) return;
  if (result == -EROFS) refuse(EROFS, "changing the machine's files");
  if (result == PASS) thread->call.stage = FREE;
  else answer(thread, result);
}
