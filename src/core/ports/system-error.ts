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

/** A failed call of the operating system. It is meant for the process, and is no error of Assay. */
export class SystemError extends Error {
  constructor(readonly code: Errno) {
    super(code);
  }
}
