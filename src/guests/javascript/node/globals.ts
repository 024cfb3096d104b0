import type { Builtins } from './builtins.js';
import { createDate } from './clocks.js';
import { createFetch } from './fetch.js';
import type { ModuleLoader } from './modules.js';
import { unsupportedStub } from './refusals.js';
import { stackFormatter } from './stacks.js';
import type { SyscallClient } from './system.js';
import type { createTimers } from './timers.js';

/** Globals that are refused because they use threads or the real network. */
const REFUSED = [
  'MessageChannel',
  'BroadcastChannel',
  'WebSocket',
  'EventSource',
  'CompressionStream',
  'DecompressionStream',
  'PerformanceObserver',
];

/** The stack trace limit. It leaves room for Assay's own frames, which are filtered out later. */
const STACK_FRAMES = 24;

interface Engine {
  Module: new (bytes: unknown) => object;
  Instance: new (module: object, imports: unknown) => object;
}

/** Replaces every global that depends on the real machine. `GlobalsSnapshot` restores them. */
export function installGlobals(system: SyscallClient, builtins: Builtins, modules: ModuleLoader): void {
  const { promises: _, ...timers } = builtins.get('timers') as ReturnType<typeof createTimers>;
  const member = (module: string, name: string) => (builtins.get(module) as Record<string, unknown>)[name];
  const values = {
    ...timers,
    ...Object.fromEntries(
      REFUSED.filter((name) => name in globalThis).map((name) => [name, unsupportedStub(system, name)]),
    ),
    process: builtins.get('process'),
    Date: createDate(system),
    fetch: createFetch(system, () => builtins.get('http') as typeof import('node:http')),
    WeakRef: StrongRef,
    FinalizationRegistry: SilentRegistry,
    ...('navigator' in globalThis && {
      navigator: { hardwareConcurrency: 1, language: 'en-US', userAgent: 'Node.js' },
    }),
  };
  for (const [name, value] of Object.entries(values)) define(name, value);
  defineLazily('console', () => builtins.get('console'));
  defineLazily('crypto', () => member('crypto', 'webcrypto'));
  defineLazily('performance', () => member('perf_hooks', 'performance'));
  const random = system.random.fork('Math.random');
  Math.random = () => ((random.uint32() >>> 5) * 2 ** 26 + (random.uint32() >>> 6)) / 2 ** 53;
  Error.prepareStackTrace = stackFormatter((path) => modules.at(path));
  Error.stackTraceLimit = STACK_FRAMES;
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    const abort = () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
    timers.setTimeout(abort, ms).unref();
    return controller.signal;
  };
  Object.defineProperty(Event.prototype, 'timeStamp', { get: () => (system.nowUs() - system.startedUs) / 1000 });
  Object.assign(Atomics, {
    wait: unsupportedStub(system, 'Atomics.wait'),
    waitAsync: unsupportedStub(system, 'Atomics.waitAsync'),
  });
  compileAtOnce(Reflect.get(globalThis, 'WebAssembly'));
}

function define(name: string, value: unknown): unknown {
  Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
  return value;
}

function defineLazily(name: string, create: () => unknown): void {
  const set = (value: unknown) => define(name, value);
  Object.defineProperty(globalThis, name, { get: () => set(create()), set, configurable: true });
}

/** Compiles WebAssembly synchronously. V8 would use another thread and finish at an unpredictable time. */
function compileAtOnce(engine: Engine): void {
  const { Module, Instance } = engine;
  Object.assign(engine, {
    compile: async (bytes: unknown) => new Module(bytes),
    async instantiate(source: unknown, imports: unknown) {
      if (source instanceof Module) return new Instance(source, imports);
      const module = new Module(source);
      return { module, instance: new Instance(module, imports) };
    },
  });
}

/** A `WeakRef` that never lets go, so that the timing of garbage collection is not observable. */
class StrongRef {
  readonly #target: object;

  constructor(target: object) {
    this.#target = target;
  }

  deref(): object {
    return this.#target;
  }
}

class SilentRegistry {
  register(): void {}

  unregister(): boolean {
    return false;
  }
}
