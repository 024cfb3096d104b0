import { EventEmitter } from 'node:events';
import { posix } from 'node:path';
import real from 'node:process';
import { Readable, Writable } from 'node:stream';
import { SIGNAL_EVENT_ID, STDIN } from '../calls.js';
import type { EventLoop } from './loop.js';
import { unsupportedStub } from './refusals.js';
import { type SyscallClient, UnsupportedFeature } from './system.js';

export type GuestProcess = ReturnType<typeof createProcess>;

const PID = 7;
const EXECUTABLE = '/usr/local/bin/node';
const REFUSED = ['dlopen', 'execve', 'setuid', 'setgid', 'loadEnvFile'];
/** Fixed values, because the real memory usage would differ from run to run. */
const MEMORY = { rss: 2 ** 26, heapTotal: 2 ** 25, heapUsed: 2 ** 24, external: 2 ** 20, arrayBuffers: 2 ** 16 };

/** The stop signals that do not end a process of Node that has no listener for them. */
const SURVIVED_SIGNALS: ReadonlySet<string> = new Set(['SIGUSR1', 'SIGPIPE', 'SIGURG', 'SIGXFSZ', 'SIGWINCH']);

/** The guest's `process` object. The platform is always Linux, and only the stop signal ever arrives. */
export function createProcess(
  system: SyscallClient,
  loop: EventLoop,
  main: string,
  builtin: (name: string) => unknown,
) {
  const { args, env } = system.start;
  const emitter = new EventEmitter();
  const stderr = createOutput(system, 'stderr');
  let isExiting = false;
  const hrtime = ([seconds, nanos]: readonly [number, number] = [0, 0]) => {
    const ns = 1000 * system.nowUs() - 1e9 * seconds - nanos;
    return [Math.floor(ns / 1e9), ns % 1e9];
  };
  // Patch the real `process` too, because `path.resolve` uses it.
  real.cwd = () => system.folder;
  const process = Object.assign(
    emitter,
    Object.fromEntries(REFUSED.map((name) => [name, unsupportedStub(system, `process.${name}`)])),
    {
      [Symbol.toStringTag]: 'process',
      binding: internal('binding'),
      _linkedBinding: internal('_linkedBinding'),
      title: 'node',
      argv: [EXECUTABLE, main, ...argumentsOf(args)],
      argv0: 'node',
      execArgv: [],
      execPath: EXECUTABLE,
      env: { ...env },
      pid: PID,
      ppid: 1,
      platform: 'linux',
      arch: 'x64',
      version: real.version,
      versions: { ...real.versions },
      release: { name: 'node' },
      features: {},
      config: { variables: {} },
      exitCode: undefined as number | undefined,
      stdin: createInput(system, loop),
      stdout: createOutput(system, 'stdout'),
      stderr,
      nextTick: real.nextTick,
      hrtime: Object.assign(hrtime, { bigint: () => 1000n * BigInt(system.nowUs()) }),
      uptime: () => (system.nowUs() - system.startedUs) / 1e6,
      memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
      cpuUsage: () => ({ user: 0, system: 0 }),
      cwd: () => system.folder,
      umask: () => 0o022,
      getuid: () => 1000,
      getgid: () => 1000,
      geteuid: () => 1000,
      getegid: () => 1000,
      getBuiltinModule: (name: string) => builtin(name.replace(/^node:/, '')),
      setSourceMapsEnabled: () => {},
      emitWarning: (warning: unknown) => void stderr.write(`Warning: ${warning}\n`),
      chdir(path: string): void {
        (builtin('fs') as typeof import('node:fs')).readdirSync(path);
        system.folder = posix.resolve(path);
      },
      kill(pid: number, signal: string | number = 'SIGTERM'): boolean {
        if (pid !== PID) return system.refuse('sends a signal to another process, which the simulator does not offer');
        if (signal === 0) return true;
        if (emitter.listenerCount(String(signal)) === 0)
          system.end({ kind: 'exited', code: signal === 'SIGKILL' ? 137 : 143 });
        loop.complete(() => emitter.emit(String(signal), signal));
        return true;
      },
      abort: (): never => system.end({ kind: 'crashed', reason: 'aborted', stack: [] }),
      exit(code?: number): never {
        process.exitCode = code ?? process.exitCode;
        if (!isExiting) {
          isExiting = true;
          emitter.emit('exit', process.exitCode ?? 0);
        }
        return system.end({ kind: 'exited', code: Number(process.exitCode ?? 0) & 255 });
      },
    },
  );
  // Patch the real `process` too, because `util.parseArgs` uses it.
  real.argv = process.argv;
  loop.handlers.set(SIGNAL_EVENT_ID, (event) => {
    if (event.kind !== 'signalled') return;
    const { name } = event.signal;
    if (emitter.listenerCount(name) > 0 || !SURVIVED_SIGNALS.has(name)) process.kill(PID, name);
  });
  return process;
}

/**
 * Makes a stub for one of Node's internal functions. It throws instead of ending the run, because libraries such as
 * lodash try the internals and do without them if that throws.
 */
function internal(name: string): () => never {
  return () => {
    throw new UnsupportedFeature(`uses process.${name}, which the simulator does not offer`);
  };
}

/**
 * Strips Node and its flags, because a server's command may be written for its container: `node --no-warnings server.js
 * --port 80`.
 */
function argumentsOf([program = '', ...rest]: readonly string[]): string[] {
  const isNode = /^(node|nodejs|tsx)$/.test(posix.basename(program));
  const script = isNode ? rest.findIndex((arg) => /\.[cm]?[jt]s$/.test(arg)) : -1;
  return rest.slice(script + 1);
}

function createOutput(system: SyscallClient, to: 'stdout' | 'stderr'): Writable {
  const write = (bytes: Buffer, _encoding: unknown, done: () => void) => {
    system.output(to, bytes);
    done();
  };
  return Object.assign(new Writable({ write }), { fd: to === 'stdout' ? 1 : 2, _isStdio: true });
}

/** The guest's stdin, which keeps the process alive while it is being read. */
function createInput(system: SyscallClient, loop: EventLoop): Readable {
  let isHeld = true;
  let isReading = false;
  const update = (reads: boolean) => {
    isReading = reads;
    loop.hold(stdin, isReading && isHeld);
    return stdin;
  };
  const stdin: Readable = new Readable({
    read() {
      system.post('want', STDIN, 'read');
      update(true);
    },
  });
  const setHeld = (holds: boolean) => {
    isHeld = holds;
    return update(isReading);
  };
  loop.handlers.set(STDIN, (event) => event.kind === 'read' && stdin.push(event.bytes));
  stdin.on('pause', () => update(stdin.listenerCount('readable') > 0));
  stdin.on('resume', () => update(stdin.readableFlowing !== false || stdin.listenerCount('readable') > 0));
  stdin.on('close', () => update(false));
  return Object.assign(stdin, { fd: STDIN, ref: () => setHeld(true), unref: () => setHeld(false) });
}
