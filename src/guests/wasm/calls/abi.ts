import type { Errno } from '../../../core/ports/system-error.js';

export const WASI_MODULE_NAME = 'wasi_snapshot_preview1';

/**
 * Every call of WASI preview 1 with its parameter types: `i` is a 32-bit integer, `I` a 64-bit one. All but `proc_exit`
 * return an errno.
 */
export const CALL_SIGNATURES = {
  args_get: 'ii',
  args_sizes_get: 'ii',
  clock_res_get: 'ii',
  clock_time_get: 'iIi',
  environ_get: 'ii',
  environ_sizes_get: 'ii',
  fd_advise: 'iIIi',
  fd_allocate: 'iII',
  fd_close: 'i',
  fd_datasync: 'i',
  fd_fdstat_get: 'ii',
  fd_fdstat_set_flags: 'ii',
  fd_fdstat_set_rights: 'iII',
  fd_filestat_get: 'ii',
  fd_filestat_set_size: 'iI',
  fd_filestat_set_times: 'iIIi',
  fd_pread: 'iiiIi',
  fd_prestat_dir_name: 'iii',
  fd_prestat_get: 'ii',
  fd_pwrite: 'iiiIi',
  fd_read: 'iiii',
  fd_readdir: 'iiiIi',
  fd_renumber: 'ii',
  fd_seek: 'iIii',
  fd_sync: 'i',
  fd_tell: 'ii',
  fd_write: 'iiii',
  path_create_directory: 'iii',
  path_filestat_get: 'iiiii',
  path_filestat_set_times: 'iiiiIIi',
  path_link: 'iiiiiii',
  path_open: 'iiiiiIIii',
  path_readlink: 'iiiiii',
  path_remove_directory: 'iii',
  path_rename: 'iiiiii',
  path_symlink: 'iiiii',
  path_unlink_file: 'iii',
  poll_oneoff: 'iiii',
  proc_exit: 'i',
  proc_raise: 'i',
  random_get: 'ii',
  sched_yield: '',
  sock_accept: 'iii',
  sock_recv: 'iiiiii',
  sock_send: 'iiiii',
  sock_shutdown: 'ii',
} as const;

export type CallName = keyof typeof CALL_SIGNATURES;
export const CALL_NAMES = Object.keys(CALL_SIGNATURES) as readonly CallName[];

/** The calls that may answer {@link WOULD_BLOCK}. */
export const BLOCKING_CALLS: readonly CallName[] = [
  'poll_oneoff',
  'fd_read',
  'fd_write',
  'sock_accept',
  'sock_recv',
  'sock_send',
];

/**
 * Returned instead of an errno if the call cannot finish yet. The call has had no effect, and is retried in the next
 * turn.
 */
export const WOULD_BLOCK = -1;

export const ERRNO = {
  EACCES: 2,
  EADDRINUSE: 3,
  EAGAIN: 6,
  EBADF: 8,
  ECONNREFUSED: 14,
  ECONNRESET: 15,
  EEXIST: 20,
  EFAULT: 21,
  EFBIG: 22,
  EHOSTUNREACH: 23,
  EILSEQ: 25,
  EINVAL: 28,
  EIO: 29,
  EISDIR: 31,
  EMFILE: 33,
  ENAMETOOLONG: 37,
  ENOENT: 44,
  ENOSPC: 51,
  ENOSYS: 52,
  ENOTCONN: 53,
  ENOTDIR: 54,
  ENOTEMPTY: 55,
  ENOTSOCK: 57,
  ENOTSUP: 58,
  EPIPE: 64,
  ESPIPE: 70,
  ETIMEDOUT: 73,
} as const satisfies Record<Errno, number> & Record<string, number>;

/** Ends a call with an errno. */
export class CallError extends Error {
  constructor(readonly code: keyof typeof ERRNO) {
    super(code);
  }
}

export const FILE_TYPE = { pipe: 0, folder: 3, file: 4, socket: 6 } as const;
export const FD_FLAG = { append: 1, dataSync: 2, nonBlocking: 4, sync: 16 } as const;
export const FD_RIGHT = { read: 1 << 1, write: 1 << 6, all: 2 ** 30 - 1 } as const;
export const WALL_CLOCK = 0;
/** The highest valid clock id. Ids 2 and 3, the clocks of CPU time, read the monotonic clock. */
export const MAX_CLOCK_ID = 3;

/** Converts arguments in place to the form that the calls take: unsigned for 32 bits, signed for 64 bits. */
export function toArguments(args: (number | bigint)[]): number[] {
  for (let index = 0; index < args.length; index++) {
    const value = args[index] as number | bigint;
    args[index] = typeof value === 'bigint' ? Number(value) : value >>> 0;
  }
  return args as number[];
}

/** A call returns an errno, {@link WOULD_BLOCK}, or nothing for success. */
// biome-ignore lint/suspicious/noConfusingVoidType: most calls have no return statement
export type WasiCalls = Record<CallName, (...args: number[]) => number | void>;
