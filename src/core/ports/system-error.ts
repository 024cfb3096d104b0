/** The errors of POSIX that a simulated machine gives to a process. */
export type Errno =
  | 'EACCES'
  | 'EADDRINUSE'
  | 'EBADF'
  | 'ECONNREFUSED'
  | 'ECONNRESET'
  | 'EEXIST'
  | 'EFBIG'
  | 'EHOSTUNREACH'
  | 'EINVAL'
  | 'EIO'
  | 'EISDIR'
  | 'ENOENT'
  | 'ENOSPC'
  | 'ENOTDIR'
  | 'ENOTEMPTY'
  | 'EPIPE'
  | 'ETIMEDOUT';

/** A failed system call. The error is for the simulated process to handle, and is not a failure of Assay. */
export class SystemError extends Error {
  constructor(readonly code: Errno) {
    super(code);
  }
}
