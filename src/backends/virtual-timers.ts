import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import promises from 'node:timers/promises';
import { promisify } from 'node:util';
import { usFromMs } from '../core/kernel/units.js';
import type { Clock } from '../core/ports/clock.js';
import { type AsyncErrorOwner, currentErrorOwner } from './stray-errors.js';

type Callback = (...args: unknown[]) => void;

/** Stands in for Node's `Timeout`. */
class VirtualTimer {
  private handle: unknown;

  constructor(
    private readonly owner: AsyncErrorOwner,
    private readonly clock: Clock,
    private readonly callback: () => void,
    private readonly delayMs: number,
    private readonly repeats: boolean,
  ) {
    this.refresh();
  }

  refresh(): this {
    this.close();
    this.handle = this.clock.setTimer(usFromMs(Math.max(1, this.delayMs)), () => {
      if (this.repeats) this.refresh();
      try {
        this.owner.run(this.callback);
      } catch (error) {
        this.owner.onStray(error);
      }
    });
    return this;
  }

  close(): this {
    this.clock.clearTimer(this.handle);
    return this;
  }

  ref = (): this => this;
  unref = (): this => this;
  hasRef = (): boolean => true;
}

let isInstalled = false;

/**
 * Lets `setTimeout` and `setInterval` follow the clock of the code that calls them, if its {@link AsyncErrorOwner} has one. An
 * adapter on the simulator's thread would otherwise wait in real time, while virtual time stands still or races on.
 * All other code keeps Node's timers.
 */
export function installVirtualTimers(): void {
  if (isInstalled) return;
  isInstalled = true;
  const wait = waiting(promises.setTimeout);
  const replacements = {
    setTimeout: Object.assign(setting(setTimeout, false), { [promisify.custom]: wait }),
    setInterval: setting(setInterval, true),
    clearTimeout: clearing(clearTimeout),
    clearInterval: clearing(clearInterval),
  };
  Object.assign(globalThis, replacements);
  Object.assign(timers, replacements);
  Object.assign(promises, { setTimeout: wait });
  syncBuiltinESMExports();
}

function setting(real: (callback: Callback, delayMs?: number, ...args: unknown[]) => unknown, repeats: boolean) {
  return (callback: Callback, delayMs?: number, ...args: unknown[]): unknown => {
    const owner = currentErrorOwner();
    if (!owner?.clock) return real(callback, delayMs, ...args);
    return new VirtualTimer(owner, owner.clock, () => callback(...args), Number(delayMs) || 0, repeats);
  };
}

function clearing(real: (timer: NodeJS.Timeout) => void) {
  return (timer: unknown): void => void (timer instanceof VirtualTimer ? timer.close() : real(timer as NodeJS.Timeout));
}

function waiting(real: typeof promises.setTimeout) {
  return (...[delayMs, value, options]: Parameters<typeof real>): Promise<unknown> => {
    if (!currentErrorOwner()?.clock) return real(delayMs, value, options);
    return new Promise((resolve, reject) => {
      options?.signal?.throwIfAborted();
      const timer = setTimeout(resolve, delayMs, value);
      options?.signal?.addEventListener('abort', () => {
        clearTimeout(timer);
        reject(options.signal?.reason);
      });
    });
  };
}
