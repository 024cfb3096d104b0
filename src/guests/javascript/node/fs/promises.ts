import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { promisify } from 'node:util';
import { type AnyFunction, withPromise } from '../callbacks.js';
import type { EventLoop } from '../loop.js';
import { type contentCalls, type FileOptions, optionsOf, type Path } from './contents.js';

const READ_BYTES = 16_384;

interface Parts {
  readonly loop: EventLoop;
  readonly calls: ReturnType<typeof contentCalls>;
  readonly fsync: (fd: number, done: (error: Error | null) => void) => void;
  readonly fdatasync: Parts['fsync'];
  readonly createReadStream: (path: Path, options: object) => Readable;
  readonly createWriteStream: (path: Path, options: object) => Writable;
}

/** Converts the arguments of an asynchronous `read`, which may omit the buffer, to those of `readSync`. */
export function normalizeReadArguments([first, ...rest]: unknown[]): [ArrayBufferView, ...unknown[]] {
  if (ArrayBuffer.isView(first)) return [first, ...rest];
  return [(first as { buffer?: Buffer } | undefined)?.buffer ?? Buffer.alloc(READ_BYTES), first];
}

/** The calls of `node:fs/promises` that make or take a file handle. */
export function fileHandleCalls({
  loop,
  calls,
  fsync,
  fdatasync,
  createReadStream,
  createWriteStream,
}: Parts): Record<
  'open' | 'readFile' | 'writeFile' | 'appendFile',
  (...args: Parameters<AnyFunction>) => Promise<unknown>
> {
  const later = (work: AnyFunction, ...args: unknown[]) => withPromise(loop, work)(...args);
  const sync = promisify(fsync);
  const fdOf = (file: unknown) => (file instanceof FileHandle ? file.fd : file);
  const writer = (usualFlag: string) => async (file: unknown, data: unknown, given?: FileOptions | BufferEncoding) => {
    const { encoding, flag = usualFlag, flush } = optionsOf(given);
    const isWhole = typeof data !== 'object' || data === null || ArrayBuffer.isView(data);
    // Open and write in separate asynchronous steps, so that other readers can see an empty file in between, as in
    // Node.
    const fd = (file instanceof FileHandle ? file.fd : await later(calls.open, file, flag)) as number;
    try {
      for await (const part of isWhole ? [data] : (data as AsyncIterable<unknown>))
        await later(calls.writeFile, fd, part, { encoding });
      if (flush) await sync(fd);
    } finally {
      if (!(file instanceof FileHandle)) calls.close(fd);
    }
  };
  const [writeFile, appendFile] = [writer('w'), writer('a')];

  class FileHandle {
    constructor(public fd: number) {}

    async read(...args: unknown[]) {
      const [buffer, ...range] = normalizeReadArguments(args);
      return { bytesRead: await later(calls.read, this.fd, buffer, ...range), buffer };
    }

    async write(buffer: unknown, ...rest: unknown[]) {
      return { bytesWritten: await later(calls.write, this.fd, buffer, ...rest), buffer };
    }

    async readv(buffers: unknown, position?: number) {
      return { bytesRead: await later(calls.readv, this.fd, buffers, position), buffers };
    }

    async writev(buffers: unknown, position?: number) {
      return { bytesWritten: await later(calls.writev, this.fd, buffers, position), buffers };
    }

    readFile = (options?: FileOptions) => later(calls.readFile, this.fd, options);
    writeFile = (data: unknown, options?: FileOptions) => writeFile(this, data, options);
    appendFile = this.writeFile;
    stat = (options?: object) => later(calls.fstat, this.fd, options);
    truncate = (size?: number) => later(calls.ftruncate, this.fd, size);
    sync = () => sync(this.fd);
    datasync = () => promisify(fdatasync)(this.fd);
    chmod = async () => {};
    chown = this.chmod;
    utimes = this.chmod;
    createReadStream = (options?: object) => this.closing(createReadStream('', { ...options, fd: this.fd }));
    createWriteStream = (options?: object) => this.closing(createWriteStream('', { ...options, fd: this.fd }));
    readLines = (options?: object) => createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });

    async close(): Promise<void> {
      const { fd } = this;
      this.fd = -1;
      if (fd >= 0) await later(calls.close, fd);
    }

    [Symbol.asyncDispose](): Promise<void> {
      return this.close();
    }

    /** Marks this handle as closed when the stream closes, because the stream closes the descriptor itself. */
    private closing<T extends Readable | Writable>(stream: T): T {
      stream.once('close', () => (this.fd = -1));
      return stream;
    }
  }

  return {
    open: async (path: Path, flags?: string) => new FileHandle((await later(calls.open, path, flags)) as number),
    readFile: (file: unknown, options?: FileOptions) => later(calls.readFile, fdOf(file), options),
    writeFile,
    appendFile,
  };
}
