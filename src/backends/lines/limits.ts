const MB = 1_000_000;

/** What bounds the harness's memory, its disk and its time for one cluster. Sizes are bytes, or characters of text. */
export const LIMITS = {
  /** One line of a node's output. */
  line: 16 * MB,
  /** The messages on all links. Beyond it, the nodes' output is not read. */
  underWay: 64 * MB,
  /** The lines that wait for all nodes. Beyond it, a node with more than its share loses further ones. */
  input: 64 * MB,
  /** The logs of all nodes, and the lines of one. A longer log loses its beginning. */
  logs: 64 * MB,
  logLines: 200_000,
  /** The files that the protocol saves. */
  saved: 256 * MB,
  /** One node's output in a second. It counts as a flood from a tenth of it on if the harness has no time to spare. */
  floodLines: 50_000,
  floodBytes: 50 * MB,
  /** How long a running node may leave a line unread. */
  unreadUs: 3_000_000,
};

export type Limits = Readonly<typeof LIMITS>;

/** What a line that waits costs besides its text. */
export const LINE_OVERHEAD = 200;

/** "1.5 MB" */
export function formatSize(bytes: number): string {
  if (bytes < 1000) return `${bytes} bytes`;
  return bytes < MB ? `${Math.round(bytes / 1000)} kB` : `${Number((bytes / MB).toFixed(1))} MB`;
}
