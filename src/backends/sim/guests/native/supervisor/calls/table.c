// How each system call is handled.
#include "calls.h"

#include "../disk/disk.h"

#define KERNEL(call) [SYS_##call] = {.name = #call, .treatment = REAL}
#define HANDLE(call, handler) [SYS_##call] = {.name = #call, .treatment = HANDLED, .handle = (handler)}
#define RETURN(call, value) [SYS_##call] = {.name = #call, .treatment = CONSTANT, .result = (value)}
#define LACKED(call) [SYS_##call] = {.name = #call, .treatment = MISSING}

// clang-format off
const Rule RULES[CALL_NUMBERS] = {
  // They never wait, and with one thread at a time they are deterministic. They do not trap.
  KERNEL(brk), KERNEL(munmap), KERNEL(mremap), KERNEL(madvise), KERNEL(rt_sigaction), KERNEL(rt_sigprocmask),
  KERNEL(rt_sigreturn), KERNEL(rt_sigpending), KERNEL(sigaltstack), KERNEL(getpid), KERNEL(gettid), KERNEL(getppid),
  KERNEL(getpgrp), KERNEL(getpgid), KERNEL(setpgid), KERNEL(getsid), KERNEL(setsid), KERNEL(getuid), KERNEL(geteuid),
  KERNEL(getgid), KERNEL(getegid), KERNEL(getresuid), KERNEL(getresgid), KERNEL(setuid), KERNEL(setgid),
  KERNEL(setreuid), KERNEL(setregid), KERNEL(setresuid), KERNEL(setresgid), KERNEL(capget), KERNEL(capset),
  KERNEL(umask), KERNEL(prctl), KERNEL(arch_prctl), KERNEL(personality), KERNEL(set_robust_list),
  KERNEL(get_robust_list), KERNEL(getrlimit), KERNEL(setrlimit), KERNEL(prlimit64), KERNEL(lseek), KERNEL(getdents),
  KERNEL(getdents64), KERNEL(getcwd), KERNEL(chdir), KERNEL(fchdir), KERNEL(access), KERNEL(faccessat),
  KERNEL(faccessat2), KERNEL(readlink), KERNEL(readlinkat), KERNEL(pipe), KERNEL(pipe2), KERNEL(dup),
  KERNEL(socketpair), KERNEL(eventfd), KERNEL(eventfd2), KERNEL(epoll_create), KERNEL(epoll_create1),
  KERNEL(memfd_create), KERNEL(inotify_init), KERNEL(inotify_init1), KERNEL(inotify_add_watch), KERNEL(shmget),
  KERNEL(shmat), KERNEL(shmdt), KERNEL(chown), KERNEL(fchown), KERNEL(lchown), KERNEL(fchownat), KERNEL(utime),
  KERNEL(utimes), KERNEL(utimensat), KERNEL(futimesat), KERNEL(fadvise64), KERNEL(readahead),
  KERNEL(sched_get_priority_max), KERNEL(sched_get_priority_min), KERNEL(sched_getparam), KERNEL(shmctl),

  // Time.
  HANDLE(clock_gettime, on_clock_gettime), HANDLE(clock_getres, on_clock_getres), HANDLE(gettimeofday, on_gettimeofday),
  HANDLE(time, on_time), HANDLE(nanosleep, on_sleep), HANDLE(clock_nanosleep, on_sleep), HANDLE(sched_yield, on_yield),
  HANDLE(timerfd_create, on_timerfd_create), HANDLE(timerfd_settime, on_timerfd), HANDLE(timerfd_gettime, on_timerfd),
  HANDLE(timer_create, on_timer_create), HANDLE(timer_settime, on_timer), HANDLE(timer_gettime, on_timer),
  HANDLE(timer_getoverrun, on_timer), HANDLE(timer_delete, on_timer), HANDLE(setitimer, on_itimer),
  HANDLE(getitimer, on_itimer), HANDLE(alarm, on_alarm),

  // Threads, processes and signals.
  HANDLE(futex, on_futex), HANDLE(clone, on_clone), HANDLE(fork, on_clone), HANDLE(vfork, on_clone),
  HANDLE(execve, on_execve), HANDLE(execveat, on_execve), HANDLE(exit, on_exit_thread), HANDLE(exit_group, on_change),
  HANDLE(set_tid_address, on_set_tid_address), HANDLE(wait4, on_wait), HANDLE(waitid, on_wait), HANDLE(kill, on_kill),
  HANDLE(tkill, on_kill), HANDLE(tgkill, on_kill), HANDLE(rt_sigqueueinfo, on_kill), HANDLE(rt_tgsigqueueinfo, on_kill),
  HANDLE(pause, on_pause), HANDLE(rt_sigsuspend, on_pause), HANDLE(rt_sigtimedwait, on_sigtimedwait),
  HANDLE(signalfd, on_signalfd), HANDLE(signalfd4, on_signalfd),

  // Descriptors.
  HANDLE(read, on_read), HANDLE(readv, on_read), HANDLE(pread64, on_read), HANDLE(preadv, on_read),
  HANDLE(preadv2, on_read), HANDLE(recvfrom, on_read), HANDLE(recvmsg, on_read), HANDLE(write, on_write),
  HANDLE(writev, on_write), HANDLE(pwrite64, on_write), HANDLE(pwritev, on_write), HANDLE(pwritev2, on_write),
  HANDLE(sendto, on_write), HANDLE(sendmsg, on_write), HANDLE(recvmmsg, on_read_many), HANDLE(sendmmsg, on_write_many),
  HANDLE(sendfile, on_sendfile), HANDLE(close, on_change), HANDLE(close_range, on_change), HANDLE(dup2, on_change),
  HANDLE(dup3, on_change), HANDLE(epoll_ctl, on_change), HANDLE(inotify_rm_watch, on_change), HANDLE(ioctl, on_ioctl),
  HANDLE(fcntl, on_fcntl), HANDLE(flock, on_flock), HANDLE(epoll_wait, on_epoll_wait),
  HANDLE(epoll_pwait, on_epoll_wait), HANDLE(poll, on_poll), HANDLE(ppoll, on_poll), HANDLE(select, on_select),
  HANDLE(pselect6, on_select),

  // Sockets.
  HANDLE(socket, on_socket), HANDLE(bind, on_bind), HANDLE(listen, on_listen), HANDLE(connect, on_connect),
  HANDLE(accept, on_accept), HANDLE(accept4, on_accept), HANDLE(shutdown, on_shutdown),
  HANDLE(getsockname, on_socket_name), HANDLE(getpeername, on_socket_name), HANDLE(setsockopt, on_setsockopt),
  HANDLE(getsockopt, on_getsockopt),

  // Files.
  HANDLE(open, on_open), HANDLE(openat, on_open), HANDLE(creat, on_open), HANDLE(mkdir, on_create),
  HANDLE(mkdirat, on_create), HANDLE(mknod, on_create), HANDLE(mknodat, on_create), HANDLE(symlink, on_create),
  HANDLE(symlinkat, on_create), HANDLE(link, on_link), HANDLE(linkat, on_link), HANDLE(unlink, on_remove),
  HANDLE(unlinkat, on_remove), HANDLE(rmdir, on_remove), HANDLE(rename, on_rename), HANDLE(renameat, on_rename),
  HANDLE(renameat2, on_rename), HANDLE(chmod, on_chmod), HANDLE(fchmod, on_chmod), HANDLE(fchmodat, on_chmod),
  HANDLE(truncate, on_truncate), HANDLE(ftruncate, on_truncate), HANDLE(fallocate, on_fallocate),
  HANDLE(fsync, on_sync), HANDLE(fdatasync, on_sync), HANDLE(sync, on_sync), HANDLE(syncfs, on_sync),
  HANDLE(mmap, on_mmap), HANDLE(mprotect, on_mprotect), HANDLE(msync, on_msync), HANDLE(stat, on_stat),
  HANDLE(lstat, on_stat), HANDLE(fstat, on_stat), HANDLE(newfstatat, on_stat), HANDLE(statx, on_statx),
  HANDLE(statfs, on_statfs), HANDLE(fstatfs, on_statfs), HANDLE(io_setup, on_io_setup),
  HANDLE(io_submit, on_io_submit), HANDLE(io_getevents, on_io_getevents), HANDLE(io_destroy, on_io_destroy),

  // The machine.
  HANDLE(getrandom, on_getrandom), HANDLE(getcpu, on_getcpu), HANDLE(sched_getaffinity, on_getaffinity),
  HANDLE(getrusage, on_getrusage), HANDLE(times, on_times), HANDLE(sysinfo, on_sysinfo), HANDLE(uname, on_uname),

  // They change nothing that a program could see here. sync_file_range promises no durability on Linux either.
  RETURN(sched_setaffinity, 0), RETURN(sched_getscheduler, 0), RETURN(setpriority, 0), RETURN(getgroups, 0),
  RETURN(mlock, 0), RETURN(mlock2, 0), RETURN(munlock, 0), RETURN(mlockall, 0), RETURN(munlockall, 0),
  RETURN(ioprio_set, 0), RETURN(ioprio_get, 0), RETURN(sync_file_range, 0),

  // A nice value of 0.
  RETURN(getpriority, 20),

  // These fail as on a kernel that is too old or built without them, and programs fall back. All unlisted calls fail in
  // the same way.
  RETURN(clone3, -ENOSYS), RETURN(rseq, -ENOSYS), RETURN(membarrier, -ENOSYS), RETURN(mincore, -ENOSYS),
  RETURN(openat2, -ENOSYS), RETURN(epoll_pwait2, -ENOSYS), RETURN(io_uring_setup, -ENOSYS),
  RETURN(pidfd_open, -ENOSYS), RETURN(copy_file_range, -ENOSYS), RETURN(userfaultfd, -ENOSYS),
  RETURN(perf_event_open, -ENOSYS), RETURN(bpf, -ENOSYS), RETURN(seccomp, -ENOSYS), RETURN(get_mempolicy, -ENOSYS),
  RETURN(set_mempolicy, -ENOSYS), RETURN(mbind, -ENOSYS), RETURN(sched_getattr, -ENOSYS), RETURN(pkey_alloc, -ENOSYS),

  // These fail as on descriptors that do not support them. Programs fall back to read and write.
  RETURN(splice, -EINVAL), RETURN(tee, -EINVAL), RETURN(vmsplice, -EINVAL),

  // These fail as on a file system without extended attributes.
  RETURN(getxattr, -EOPNOTSUPP), RETURN(lgetxattr, -EOPNOTSUPP), RETURN(fgetxattr, -EOPNOTSUPP),
  RETURN(setxattr, -EOPNOTSUPP), RETURN(lsetxattr, -EOPNOTSUPP), RETURN(fsetxattr, -EOPNOTSUPP),
  RETURN(listxattr, -EOPNOTSUPP), RETURN(llistxattr, -EOPNOTSUPP), RETURN(flistxattr, -EOPNOTSUPP),
  RETURN(removexattr, -EOPNOTSUPP), RETURN(lremovexattr, -EOPNOTSUPP), RETURN(fremovexattr, -EOPNOTSUPP),
  RETURN(name_to_handle_at, -EOPNOTSUPP),

  // There is only one group. A program calls this when it gives up the rights of root.
  RETURN(setgroups, 0),

  // These fail as for an unprivileged user.
  RETURN(mount, -EPERM), RETURN(umount2, -EPERM), RETURN(pivot_root, -EPERM), RETURN(chroot, -EPERM),
  RETURN(unshare, -EPERM), RETURN(setns, -EPERM), RETURN(ptrace, -EPERM),
  RETURN(sethostname, -EPERM), RETURN(setdomainname, -EPERM), RETURN(settimeofday, -EPERM),
  RETURN(clock_settime, -EPERM), RETURN(adjtimex, -EPERM), RETURN(clock_adjtime, -EPERM),
  RETURN(sched_setscheduler, -EPERM), RETURN(sched_setparam, -EPERM), RETURN(sched_setattr, -EPERM),
  RETURN(syslog, -EPERM), RETURN(reboot, -EPERM),

  // Programs that need them have no fallback, and would be blamed for their crash.
  LACKED(semget), LACKED(semop), LACKED(semtimedop), LACKED(semctl),
  LACKED(msgget), LACKED(msgsnd), LACKED(msgrcv), LACKED(msgctl), LACKED(mq_open), LACKED(process_vm_readv),
  LACKED(process_vm_writev),
};
// clang-format on

static const Rule *rule_for(long number) {
  static const Rule UNKNOWN = {.name = "an unknown call", .treatment = CONSTANT, .result = -ENOSYS};
  return number >= 0 && number < CALL_NUMBERS && RULES[number].name ? &RULES[number] : &UNKNOWN;
}

const char *name_of_call(long number) {
  return rule_for(number)->name;
}

void handle_call(Thread *thread) {
  // If the kernel has already attempted this call without result, it is handled after it traps again.
  if (thread->call.is_made) return;
  const Rule *rule = rule_for(thread->call.number);
  if (rule->treatment == MISSING) {
    unsupported("Try --backend process or docker.", "called %s, which the simulator lacks", rule->name);
  }
  long result = rule->handle ? rule->handle(thread, thread->call.args) : rule->result;
  return_borrowed();
  if (thread->state == GONE || result == WAIT) return;
  if (result == PASS) thread->call.stage = FREE;
  else answer(thread, result);
}
