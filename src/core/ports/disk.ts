/** Bytes to write, or an object that can produce them. */
export type Write = Uint8Array | UnmadeWrite;

/**
 * A lazy write, which produces the same bytes on every call. It lets an in-memory disk skip encoding data that nobody
 * reads.
 */
export interface UnmadeWrite {
  bytes(): Uint8Array;
}

/**
 * A node's disk: files of bytes without folders. Written bytes are durable once `sync` has called back without an
 * error; before that, a power failure may lose any suffix of them and tear the last write. Operations on one file
 * complete in the order of their calls.
 */
export interface Disk {
  /**
   * The file's bytes; undefined if there is no such file. All of them are durable, even if a killed process had not
   * synced them: a node that acts on a recovered vote must not lose it in the next power failure. Synchronous, for use
   * at boot only.
   */
  read(file: string): Uint8Array | undefined;
  /**
   * The writes that make up the file, as durable as the result of `read`. A disk that keeps the original objects offers
   * this to save encoding and decoding them.
   */
  readWrites?(file: string): readonly Write[] | undefined;
  /** Appends a write. The caller must not change it afterwards. */
  append(file: string, write: Write): void;
  /** Makes all earlier appends to the file durable (fdatasync). */
  sync(file: string, done: (error?: Error) => void): void;
  /** Replaces the whole file, atomically and durably (write a new file, sync, rename). */
  replace(file: string, write: Write, done: (error?: Error) => void): void;
  /** Truncates the file to its first `length` bytes, durably. Synchronous, for use at boot: it removes a torn tail. */
  truncate(file: string, length: number): void;
}

/** The bytes of a write. */
export function bytesOf(write: Write): Uint8Array {
  return write instanceof Uint8Array ? write : write.bytes();
}
