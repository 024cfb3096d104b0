/** How a graceful stop asks a node to shut down. */
export interface GracefulStop {
  /** A signal such as `'SIGINT'`, or its number on Linux. Default: the image's `STOPSIGNAL`, or else `'SIGTERM'`. */
  readonly signal?: string | number;
  /** How long the process may take to exit before it gets SIGKILL. Default: 10 s. */
  readonly graceMs?: number;
}
