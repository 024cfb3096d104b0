import { type Errno, SystemError } from '../../core/ports/system-error.js';

/** The results of failed system calls on Linux: negated errno values. */
export const NEG_ERRNO = {
  EPERM: -1,
  ENOENT: -2,
  EIO: -5,
  EBADF: -9,
  EAGAIN: -11,
  EACCES: -13,
  EEXIST: -17,
  ENODEV: -19,
  ENOTDIR: -20,
  EISDIR: -21,
  EINVAL: -22,
  EFBIG: -27,
  ENOSPC: -28,
  EROFS: -30,
  EPIPE: -32,
  EDOM: -33,
  ENOSYS: -38,
  ENOTEMPTY: -39,
  EDESTADDRREQ: -89,
  EMSGSIZE: -90,
  ENOPROTOOPT: -92,
  EPROTONOSUPPORT: -93,
  ESOCKTNOSUPPORT: -94,
  EOPNOTSUPP: -95,
  EAFNOSUPPORT: -97,
  EADDRINUSE: -98,
  EADDRNOTAVAIL: -99,
  ENETUNREACH: -101,
  ECONNABORTED: -103,
  ECONNRESET: -104,
  EISCONN: -106,
  ENOTCONN: -107,
  ETIMEDOUT: -110,
  ECONNREFUSED: -111,
  EHOSTUNREACH: -113,
  EALREADY: -114,
  EINPROGRESS: -115,
} as const satisfies Record<Errno, number> & Record<string, number>;

export function nameOfErrno(errno: number): string {
  return Object.entries(NEG_ERRNO).find(([, result]) => result === -errno)?.[0] ?? `errno ${errno}`;
}

/** Converts a `SystemError` to a system call's result. Other errors are rethrown. */
export function resultOf(error: unknown): number {
  if (error instanceof SystemError) return NEG_ERRNO[error.code];
  throw error;
}
