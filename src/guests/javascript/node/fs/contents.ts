import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { withErrorCode } from '../errors.js';
import { type Descriptors, withNodeErrors } from './descriptors.js';
import { Stats } from './entries.js';

export type Path = string | Buffer | URL;
type Position = number | bigint | null | undefined;

export interface FileOptions {
  readonly encoding?: BufferEncoding | null;
  readonly flag?: string | number;
  readonly flush?: boolean;
}

interface Range {
  readonly offset?: number;
  readonly length?: number;
  readonly position?: Position;
}

export function pathOf(path: Path): string {
  if (path instanceof URL) return fileURLToPath(path);
  return posix.resolve(Buffer.isBuffer(path) ? path.toString() : path);
}

export function optionsOf(options: FileOptions | BufferEncoding | null | undefined): FileOptions {
  return typeof options === 'string' ? { encoding: options } : (options ?? {});
}

/**
 * The synchronous calls of `node:fs` that concern the bytes of files, without `Sync` in their names.
 *
 * @param codeAt the text of the program's own file at a path
 */
export function contentCalls(descriptors: Descriptors, codeAt: (path: string) => string | undefined) {
  const open = (path: Path, flags?: string | number | null) =>
    withNodeErrors(() => descriptors.open(pathOf(path), flags ?? 'r'), 'open', String(path));
  const close = (fd: number) => withNodeErrors(() => descriptors.close(fd), 'close');
  const fsync = (fd: number) => withNodeErrors(() => descriptors.sync(fd), 'fsync');
  const ftruncate = (fd: number, size = 0) =>
    withNodeErrors(() => descriptors.truncate(fd, Math.max(0, size)), 'ftruncate');
  const using = <T>(file: Path | number, flags: string | number, work: (fd: number) => T): T => {
    if (typeof file === 'number') return work(file);
    const fd = open(file, flags);
    try {
      return work(fd);
    } finally {
      close(fd);
    }
  };
  const read = (fd: number, buffer: ArrayBufferView, ...range: unknown[]) =>
    withNodeErrors(() => descriptors.read(fd, ...partOf(buffer, range)), 'read');
  const write = (fd: number, data: string | ArrayBufferView, ...rest: unknown[]) => {
    const isText = typeof data === 'string';
    const part = isText
      ? partOf(bytesOf(data, rest[1] as BufferEncoding), [0, undefined, rest[0]])
      : partOf(data, rest);
    return withNodeErrors(() => descriptors.write(fd, ...part), 'write');
  };
  const readAll = (fd: number) => {
    const parts: Buffer[] = [];
    const size = withNodeErrors(() => descriptors.stat(fd), 'fstat').size + 4096;
    for (let count = size; count === size || (fd === 0 && count > 0); ) {
      const part = Buffer.alloc(size);
      count = read(fd, part);
      parts.push(part.subarray(0, count));
    }
    return Buffer.concat(parts);
  };
  const readFile = (file: Path | number, options?: FileOptions | BufferEncoding) => {
    const { encoding, flag = 'r' } = optionsOf(options);
    let bytes: Buffer;
    try {
      bytes = using(file, flag, readAll);
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code === 'ENOENT' ? codeAt(pathOf(file as Path)) : undefined;
      if (code === undefined) throw error;
      bytes = Buffer.from(code);
    }
    return encoding ? bytes.toString(encoding) : bytes;
  };
  const writer =
    (usualFlag: string) => (file: Path | number, data: unknown, options?: FileOptions | BufferEncoding) => {
      const { encoding, flag = usualFlag, flush } = optionsOf(options);
      const bytes = bytesOf(data, encoding);
      using(file, flag, (fd) => {
        for (let done = 0; done < bytes.length; ) done += write(fd, bytes, done);
        if (flush) fsync(fd);
      });
    };
  return {
    open,
    close,
    read,
    write,
    readFile,
    fsync,
    fdatasync: (fd: number) => withNodeErrors(() => descriptors.sync(fd, { dataOnly: true }), 'fdatasync'),
    ftruncate,
    writeFile: writer('w'),
    appendFile: writer('a'),
    fstat: (fd: number, options?: { bigint?: boolean }) =>
      new Stats(
        withNodeErrors(() => descriptors.stat(fd), 'fstat'),
        options?.bigint,
      ),
    truncate: (path: Path, size = 0) => using(path, 'r+', (fd) => ftruncate(fd, size)),
    copyFile: (from: Path, to: Path, mode = 0) => writer(mode & 1 ? 'wx' : 'w')(to, readFile(from)),
    writev: (fd: number, buffers: ArrayBufferView[], position?: Position) =>
      write(fd, Buffer.concat(buffers.map((each) => bytesOf(each))), { position }),
    readv: (fd: number, buffers: ArrayBufferView[], position?: Position) =>
      buffers.reduce(
        (done, each) => done + read(fd, each, { position: position == null ? null : Number(position) + done }),
        0,
      ),
  };
}

function bytesOf(data: unknown, encoding?: BufferEncoding | null): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, encoding ?? 'utf8');
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  const message = `The "data" argument must be of type string or an instance of Buffer. Received ${typeof data}`;
  throw withErrorCode(new TypeError(message), 'ERR_INVALID_ARG_TYPE');
}

/** @param range an offset, a length and a position in the file; or an object with them */
function partOf(buffer: ArrayBufferView, range: readonly unknown[]): [Uint8Array, number | undefined] {
  const bytes = bytesOf(buffer);
  const [first, second, third] = range;
  const given = (
    typeof first === 'object' && first ? first : { offset: first, length: second, position: third }
  ) as Range;
  const offset = given.offset ?? 0;
  const end = offset + (given.length ?? bytes.length - offset);
  if (offset < 0 || end < offset || end > bytes.length)
    throw withErrorCode(new RangeError('The value of "length" is out of range.'), 'ERR_OUT_OF_RANGE');
  const position = Number(given.position ?? -1);
  return [bytes.subarray(offset, end), position >= 0 ? position : undefined];
}
