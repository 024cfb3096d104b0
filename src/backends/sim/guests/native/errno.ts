import { type Errno, SystemError } from '../../../../core/ports/system-error.js';

/** The results of failed system calls on Linux for x64: negated errno values. */
export const ERROR = {
  ENOENT: -2,
  EIO: -5,
  EBADF: -9,
  EAGAIN: -11,
  EACCES: -13,
  EEXIST: -17,
  ENOTDIR: -20,
  EISDIR: -21,
  EINVAL: -22,
  EFBIG: -27,
  ENOSPC: -28,
  EPIPE: -32,
  ENOTEMPTY: -39,
  EDESTADDRREQ: -89,
  EMSGSIZE: -90,
  ENOPROTOOPT: -92,
  EOPNOTSUPP: -95,
  EADDRINUSE: -98,
  EADDRNOTAVAIL: -99,
  ECONNRESET: -104,
  EISCONN: -106,
  ENOTCONN: -107,
  ETIMEDOUT: -110,
  ECONNREFUSED: -111,
  EHOSTUNREACH: -113,
  EALREADY: -114,
  EINPROGRESS: -115,
} as const satisfies Record<Errno, number> & Record<string, number>;

/** Converts a `SystemError` to a system call's result. Other errors are rethrown. */
export function resultOf(error: unknown): number {
  if (error instanceof SystemError) return ERROR[error.code];
  throw error;
}
