import { versions } from 'node:process';
import { setImmediate } from 'node:timers';
import { inspect } from 'node:util';
import type { Channel } from '../../threads/channel.js';
import type { SyscallReply } from '../worker/messages.js';
import { Builtins } from './builtins.js';
import type { CompiledProgram } from './compiled.js';
import { installGlobals } from './globals.js';
import { EventLoop, type Task } from './loop.js';
import { ModuleLoader } from './modules.js';
import { NATIVE_LOADER } from './native-packages.js';
import { createProcess, type GuestProcess } from './process.js';
import { framesOf } from './stacks.js';
import { SyscallClient, UnsupportedFeature } from './system.js';

/** Node's exit code if the main module awaits a promise that never settles. */
const UNSETTLED = 13;

/** Node 24 reports an error twice if a worker's tick or microtask has thrown it. In Node 20, a second report is a second throw. */
const MAY_REPORT_TWICE = Number.parseInt(versions.node, 10) > 20;

const NEEDS_NATIVE = 'needs a native module, which the simulator cannot load';

/** Plays the role of Node for one process: it runs the main module and the event loop, and ends the process. */
export class Runtime {
  private readonly system: SyscallClient;
  private readonly loop: EventLoop;
  private readonly modules: ModuleLoader;
  private readonly builtins: Builtins;
  private readonly process: GuestProcess;
  /** Node stops draining its ticks when one throws. The rest must not run in the worker's next process. */
  private mayHaveTicks = false;
  /** What has just reached the worker uncaught. */
  private escaped: { readonly error: unknown } | undefined;

  constructor(channel: Channel, first: SyscallReply, compiled: CompiledProgram) {
    const system = new SyscallClient(channel, first);
    const loop = new EventLoop(system);
    this.system = system;
    this.loop = loop;
    this.modules = new ModuleLoader(system, compiled, (name) => this.builtins.get(name));
    this.process = createProcess(system, loop, this.modules.mainPath, (name) => this.builtins.get(name));
    this.builtins = new Builtins({ system, loop, modules: this.modules, process: this.process });
    installGlobals(system, this.builtins, this.modules);
  }

  /**
   * Runs the process to its end. Each task runs as an immediate on the worker's own event loop, which drains the tick
   * and microtask queues after it.
   */
  run(done: () => void): void {
    const tasks = this.tasks();
    const step = () => {
      const { isOver } = this.system;
      if (isOver && !this.mayHaveTicks) {
        this.builtins.dispose();
        return done();
      }
      this.mayHaveTicks = false;
      this.escaped = undefined;
      setImmediate(step);
      if (!isOver) this.guard(() => tasks.next().value?.());
    };
    step();
  }

  /** Takes an error that a tick or a microtask has thrown. */
  escape(error: unknown): void {
    const isEcho = MAY_REPORT_TWICE && this.escaped !== undefined && Object.is(this.escaped.error, error);
    this.escaped = isEcho ? undefined : { error };
    if (!isEcho) this.uncaught(error);
  }

  private uncaught(error: unknown, origin = 'uncaughtException'): void {
    const { process } = this;
    this.mayHaveTicks = true;
    if (this.system.isOver) return;
    try {
      process.emit('uncaughtExceptionMonitor', error, origin);
      if (process.emit('uncaughtException', error, origin)) return;
    } catch (next) {
      this.crash(next, 'uncaughtException');
    }
    this.crash(error, origin);
  }

  unhandled(reason: unknown, promise: Promise<unknown>): void {
    this.guard(() => {
      if (this.system.isOver || this.process.emit('unhandledRejection', reason, promise)) return;
      this.uncaught(reason, 'unhandledRejection');
    });
  }

  private *tasks(): Generator<Task, void> {
    const { modules, loop, process } = this;
    let isSettled = true;
    yield () => void modules.linkRequiredModules();
    yield () => {
      const evaluated = modules.runMain();
      isSettled = evaluated === undefined;
      evaluated?.catch((error: unknown) => this.uncaught(error)).then(() => (isSettled = true));
    };
    do {
      yield* loop.tasks();
      yield () => process.emit('beforeExit', process.exitCode ?? 0);
    } while (loop.isAlive);
    for (;;) yield () => process.exit(process.exitCode ?? (isSettled ? 0 : UNSETTLED));
  }

  private guard(task: Task): void {
    try {
      task();
    } catch (error) {
      this.uncaught(error);
    }
  }

  private crash(error: unknown, origin: string): void {
    const { system } = this;
    try {
      const stack = framesOf(error);
      const text = error instanceof Error ? Error.prototype.toString.call(error) : inspect(error);
      if (error instanceof UnsupportedFeature) system.endWith(error);
      if (NATIVE_LOADER.test(stack[0] ?? '')) {
        system.endWith(Object.assign(new UnsupportedFeature(NEEDS_NATIVE), { stack: stack.join('\n') }));
      }
      const how = origin === 'unhandledRejection' ? 'left a rejection unhandled:' : 'threw';
      system.end({ kind: 'crashed', reason: `${how} ${text.slice(0, 2000)}`, stack });
    } catch {
      // Ending the process throws, which lands here. If the process has not ended, printing the error has thrown, so
      // report only the error's type.
      if (!system.isOver) this.crash(typeof error, origin);
    }
  }
}
