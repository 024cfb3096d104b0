import { AsyncLocalStorage } from 'node:async_hooks';
import { Console } from 'node:console';
import { createPerformance } from './clocks.js';
import { createCrypto, createZlib } from './crypto.js';
import { createFs } from './fs/fs.js';
import { nodeModule } from './globals-snapshot.js';
import { createDns, createOs } from './host.js';
import { createHttp } from './http.js';
import type { EventLoop } from './loop.js';
import type { ModuleLoader } from './modules.js';
import { createNet, type Net } from './net.js';
import type { GuestProcess } from './process.js';
import { deepUnsupportedStub, restrictedModule, withUnsupportedStubs } from './refusals.js';
import type { SyscallClient } from './system.js';
import { createTimers } from './timers.js';

/** Modules that do no I/O, so guests get Node's own versions. */
const PURE =
  /^(assert|buffer|constants|events|path|punycode|querystring|readline|stream|string_decoder|url|util|_stream_\w+)(\/|$)/;
/** Modules that must not be loaded: loading them would change the worker, or fail. */
const UNTOUCHED = /^(domain|repl|test|trace_events|wasi|inspector|sqlite|sea|quic|sys|_)/;

interface Context {
  readonly system: SyscallClient;
  readonly loop: EventLoop;
  readonly modules: ModuleLoader;
  readonly process: GuestProcess;
}

/** The built-in modules of one process. Each is made when it is first loaded. */
export class Builtins {
  private readonly made: Map<string, unknown>;
  private readonly storages: AsyncLocalStorage<unknown>[] = [];

  constructor(private readonly context: Context) {
    this.made = new Map([['process', context.process]]);
  }

  /** @param name without `node:` */
  get(name: string): unknown {
    if (!this.made.has(name)) this.made.set(name, this.make(name));
    return this.made.get(name);
  }

  dispose(): void {
    for (const storage of this.storages) storage.disable();
  }

  private make(name: string): unknown {
    const { system, loop, modules, process } = this.context;
    const part = (offered: object, kept?: RegExp) => restrictedModule(system, name, offered, kept);
    switch (name) {
      case 'console':
        return createConsole(system, process);
      case 'timers':
        return createTimers(loop);
      case 'timers/promises':
      case 'fs/promises':
      case 'dns/promises':
        return (this.get(name.replace('/promises', '')) as { promises: unknown }).promises;
      case 'fs':
        return createFs(this.context);
      case 'net':
        return part(createNet(system, loop), /^(isIP|BlockList|SocketAddress)/);
      case 'http':
        return part(createHttp(this.get('net') as Net), /Message$|^(ServerResponse|validate)/);
      case 'dns':
        return createDns(system, loop);
      case 'os':
        return part(createOs(system));
      case 'crypto':
        return createCrypto(system, loop);
      case 'zlib':
        return createZlib(system, loop);
      case 'perf_hooks':
        return part({
          performance: withUnsupportedStubs(
            system,
            'performance',
            nodeModule<{ performance: object }>(name).performance,
            createPerformance(system),
          ),
        });
      case 'async_hooks':
        return part({ AsyncLocalStorage: this.storageClass() }, /^AsyncResource$/);
      case 'diagnostics_channel':
        return part({}, /^(channel|tracingChannel|hasSubscribers|Channel)$/);
      case 'module':
        return part({ createRequire: (path: string) => modules.createRequire(path) }, /^(isBuiltin|builtinModules)$/);
      case 'tty':
        return part({ isatty: () => false });
      case 'v8':
        return part({}, /erialize/);
      case 'worker_threads':
        return part({ isMainThread: true, parentPort: null, workerData: null, threadId: 0 });
      default:
        if (PURE.test(name)) return nodeModule(name);
        return UNTOUCHED.test(name) ? deepUnsupportedStub(system, `node:${name}`) : part({});
    }
  }

  /**
   * Tracks each `AsyncLocalStorage` for cleanup. Otherwise Node would keep it alive, slowing the promises of all later
   * processes.
   */
  private storageClass(): unknown {
    const { storages } = this;
    return class extends AsyncLocalStorage<unknown> {
      constructor(...args: []) {
        super(...args);
        storages.push(this);
      }
    };
  }
}

function createConsole(system: SyscallClient, { stdout, stderr }: GuestProcess): unknown {
  const console = new Console({ stdout, stderr, colorMode: false, ignoreErrors: false });
  const started = new Map<string, number>();
  const timeLog = (label = 'default', ...more: unknown[]) =>
    console.log('%s: %dms', label, (system.nowUs() - (started.get(label) ?? Number.NaN)) / 1000, ...more);
  const time = (label = 'default') => void started.set(label, system.nowUs());
  return Object.assign(console, { Console, time, timeLog, timeEnd: timeLog });
}
