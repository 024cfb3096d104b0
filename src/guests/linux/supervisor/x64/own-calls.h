// The calls that not every processor has.
#pragma once

// clang-format off

// Each with its newer form, for ../calls/older.c.
#define OLDER_CALLS(OLDER) \
  OLDER(open, openat, HERE, first, second, third); \
  OLDER(creat, openat, HERE, first, O_CREAT | O_WRONLY | O_TRUNC, second); \
  OLDER(mkdir, mkdirat, HERE, first, second); \
  OLDER(mknod, mknodat, HERE, first, second, third); \
  OLDER(symlink, symlinkat, first, HERE, second); \
  OLDER(readlink, readlinkat, HERE, first, second, third); \
  OLDER(link, linkat, HERE, first, HERE, second); \
  OLDER(unlink, unlinkat, HERE, first); \
  OLDER(rmdir, unlinkat, HERE, first, AT_REMOVEDIR); \
  OLDER(rename, renameat2, HERE, first, HERE, second); \
  OLDER(chmod, fchmodat, HERE, first, second); \
  OLDER(chown, fchownat, HERE, first, second, third); \
  OLDER(lchown, fchownat, HERE, first, second, third, AT_SYMLINK_NOFOLLOW); \
  OLDER(stat, newfstatat, HERE, first, second); \
  OLDER(lstat, newfstatat, HERE, first, second, AT_SYMLINK_NOFOLLOW); \
  OLDER(utimes, futimesat, HERE, first, second); \
  OLDER(getdents, getdents64, first, second, third); \
  OLDER(dup2, dup3, first, second); \
  OLDER(epoll_create, epoll_create1, (int)first > 0 ? 0 : -1); \
  OLDER(epoll_wait, epoll_pwait, first, second, third, fourth); \
  OLDER(signalfd, signalfd4, first, second, third); \
  OLDER(pause, rt_sigsuspend, 0); \
  OLDER(fork, clone, SIGCHLD); \
  OLDER(vfork, clone, CLONE_VM | CLONE_VFORK | SIGCHLD)

// The others, for ../calls/table.c.
#define OWN_RULES \
  KERNEL(arch_prctl); KERNEL(getpgrp); KERNEL(access); KERNEL(pipe); KERNEL(eventfd); KERNEL(inotify_init); \
  HANDLE(poll); HANDLE(select); HANDLE(time); HANDLE(alarm); HANDLE(futimesat); HANDLE(utime)
