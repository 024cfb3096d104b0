import type * as Fs from 'node:fs';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { type AnyFunction, withCallback, withPromise } from '../callbacks.js';
import { checkCallback } from '../errors.js';
import { nodeModule } from '../globals-snapshot.js';
import type { EventLoop } from '../loop.js';
import type { ModuleLoader } from '../modules.js';
import { restrictedModule } from '../refusals.js';
import type { SyscallClient } from '../system.js';
import { contentCalls, type FileOptions, optionsOf, type Path } from './contents.js';
import { Descriptors } from './descriptors.js';
import { Dir, Dirent, Stats } from './entries.js';
import { pathCalls } from './names.js';
import { fileHandleCalls, normalizeReadArguments } from './promises.js';

interface Context {
  readonly system: SyscallClient;
  readonly loop: EventLoop;
  readonly modules: ModuleLoader;
  readonly process: { readonly stdin: Readable };
}

/** `node:fs` with its synchronous, callback and promise APIs, and its streams. */
export function createFs({ system, loop, modules, process }: Context): object {
  const real = nodeModule<typeof Fs>('fs');
  const descriptors = new Descriptors(system, loop);
  const contents = contentCalls(descriptors, (path) => modules.at(path)?.text);
  const names = pathCalls(system, loop, contents.copyFile);
  const calls: [string, AnyFunction][] = Object.entries({ ...contents, ...names });
  const fs: Record<string, unknown> = {};
  for (const [name, call] of calls) Object.assign(fs, { [`${name}Sync`]: call, [name]: withCallback(loop, call) });
  for (const name of ['realpath', 'realpathSync']) Object.assign(fs[name] as object, { native: fs[name] });

  const syncer = (dataOnly: boolean) => (fd: number, done: unknown) => {
    checkCallback(done);
    descriptors.syncInBackground(fd, done, dataOnly);
  };
  const [fsync, fdatasync] = [syncer(false), syncer(true)];
  // Reuse Node's file streams on the simulated disk: they accept the `fs` implementation as an option.
  const streamOptions = (options?: FileOptions | BufferEncoding) => ({ fs, ...optionsOf(options) }) as object;
  function ReadStream(this: unknown, path: Path, options?: FileOptions & { fd?: number }): Readable {
    if (path === '/dev/stdin' || options?.fd === 0) return process.stdin;
    return construct(real.ReadStream, this, [path, streamOptions(options)]);
  }
  function WriteStream(this: unknown, path: Path, options?: FileOptions): Fs.WriteStream {
    return construct(real.WriteStream, this, [path, streamOptions(options)]);
  }
  ReadStream.prototype = real.ReadStream.prototype;
  WriteStream.prototype = real.WriteStream.prototype;
  const streams = {
    createReadStream: (path: Path, options?: object) => ReadStream(path, options),
    createWriteStream: (path: Path, options?: object) => WriteStream(path, options),
  };
  const handles = fileHandleCalls({ loop, calls: contents, fsync, fdatasync, ...streams });
  const promised = calls
    .filter(([name]) => name in real.promises)
    .map(([name, call]) => [name, withPromise(loop, call)]);
  const transfer = (call: AnyFunction, count: string, data: string, complete = (args: unknown[]) => args) => {
    const start = withCallback(loop, call, (value, args) => [value, args[1]]);
    const begin = (fd: number, ...args: unknown[]) => start(fd, ...complete(args.slice(0, -1)), args.at(-1));
    const custom = (fd: number, ...args: unknown[]) =>
      new Promise((resolve, reject) =>
        begin(fd, ...args, (error: unknown, bytes: number, buffer: unknown) =>
          error ? reject(error) : resolve({ [count]: bytes, [data]: buffer }),
        ),
      );
    return Object.assign(begin, { [promisify.custom]: custom });
  };
  const writer =
    (name: 'writeFile' | 'appendFile') =>
    (file: Path | number, data: unknown, ...rest: unknown[]) => {
      if (typeof file === 'number') return withCallback(loop, contents[name])(file, data, ...rest);
      const done = rest.pop();
      checkCallback(done);
      const back = (error: unknown) => loop.complete(() => done(error));
      return void handles[name](file, data, rest[0] as FileOptions).then(() => back(null), back);
    };
  const exists = (path: Path, done: (found: boolean) => void) => loop.complete(() => done(names.exists(path)));
  Object.assign(fs, streams, {
    Stats,
    Dir,
    Dirent,
    ReadStream,
    WriteStream,
    fsync,
    fdatasync,
    read: transfer(contents.read, 'bytesRead', 'buffer', normalizeReadArguments),
    readv: transfer(contents.readv, 'bytesRead', 'buffers'),
    write: transfer(contents.write, 'bytesWritten', 'buffer'),
    writev: transfer(contents.writev, 'bytesWritten', 'buffers'),
    writeFile: writer('writeFile'),
    appendFile: writer('appendFile'),
    close: (fd: number, done = () => {}) => withCallback(loop, contents.close)(fd, done),
    exists: Object.assign(exists, { [promisify.custom]: withPromise(loop, names.exists) }),
    promises: restrictedModule(system, 'fs/promises', { ...Object.fromEntries(promised), ...handles }),
  });
  return restrictedModule(system, 'fs', fs);
}

/**
 * Calls one of Node's stream constructors on `self`. These constructors are plain functions, and libraries subclass
 * them by calling them on their own `this`.
 */
function construct<T>(stream: abstract new () => T, self: unknown, args: unknown[]): T {
  return Reflect.apply(stream, self, args) ?? self;
}
