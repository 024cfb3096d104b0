import type { Protocol } from '../../core/contracts/protocol.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isPromise } from '../../core/kernel/thrown.js';
import { AsyncErrorOwner } from '../stray-errors.js';
import type { World } from './world.js';

/** The protocols behind the proxies of {@link createWatchedProtocol}. */
const originals = new WeakMap<object, Protocol<unknown>>();

/** A process's protocol as its own code has made it. */
export function unwrappedProtocol(protocol: Protocol<unknown>): Protocol<unknown> {
  return originals.get(protocol) ?? protocol;
}

/** The protocol of a new process. If it cannot be created, the process crashes when it starts. */
export function createProtocol(create: () => Protocol<unknown>): Protocol<unknown> {
  const failing = (start: () => never): Protocol<unknown> => ({ start, step: start, status: start });
  try {
    const protocol = create();
    // Pass the promise to the host, which tells the user that promises are not supported, or why this one was rejected.
    return isPromise(protocol) ? failing(() => protocol as never) : protocol;
  } catch (error) {
    if (error instanceof AssayError) throw error;
    return failing(() => {
      throw error;
    });
  }
}

/**
 * Like {@link createProtocol}, for code that may use promises and timers. Their errors go to `onStray`.
 *
 * @param onOwner gets the owner of those promises and timers
 */
export function createWatchedProtocol(
  create: () => Protocol<unknown>,
  world: World,
  onStray: AsyncErrorOwner['onStray'],
  onOwner: (owner: AsyncErrorOwner) => void,
): Protocol<unknown> {
  // Whenever the code starts asynchronous work, pause the simulation and let Node's event loop run. Otherwise Node
  // would report an error thousands of events later, and at a different event in each replay.
  const isBusy = () => owner.pending > 0;
  const owner = new AsyncErrorOwner(onStray, () => world.pause(isBusy));
  onOwner(owner);
  const protocol = createProtocol(() => owner.run(create));
  const member = (_: object, name: keyof Protocol<unknown>): unknown => {
    const value = protocol[name];
    if (typeof value !== 'function') return value;
    return (...args: unknown[]) => owner.run(() => Reflect.apply(value, protocol, args));
  };
  const watched = new Proxy({}, { get: member }) as Protocol<unknown>;
  originals.set(watched, protocol);
  return watched;
}
