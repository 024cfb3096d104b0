import type { ContainerNode, System } from '../../../../core/contracts/system.js';
import { Random } from '../../../../core/kernel/random.js';
import type { Clock } from '../../../../core/ports/clock.js';
import type { AddressOf, Requests } from '../../../../core/ports/requests.js';

/**
 * How long, in real time, a trial client gets to load its library and then ask for an address or send a request. After
 * that, it is assumed to open connections.
 */
const PATIENCE_MS = 10_000;

const STANDING: Clock = { nowUs: () => 0, wallMs: () => 0, setTimer: () => undefined, clearTimer: () => {} };

/** Caches {@link asksForAddress}. The key is the system's `client` function, which copies of a system share. */
const known = new WeakMap<object, Promise<boolean>>();

/**
 * Whether the adapter's code opens connections of its own. An adapter that only uses `requests` does not need the
 * separate clients' process.
 */
export function opensConnections(system: System, container: ContainerNode, options: unknown): Promise<boolean> {
  const { status, transferLeadership, changeMembership, client } = system;
  const takesAddress = [status, transferLeadership, changeMembership].some((each) => (each?.length ?? 0) > 3);
  if (takesAddress || container.ports !== undefined) return Promise.resolve(true);
  if (options === undefined) return Promise.resolve(false);
  if (!known.has(client)) known.set(client, asksForAddress(system, options));
  return known.get(client) as Promise<boolean>;
}

/**
 * Starts an operation against a dummy cluster, to see whether the client first asks for an address or sends a request.
 */
function asksForAddress(system: System, options: unknown): Promise<boolean> {
  let timer: NodeJS.Timeout;
  return new Promise<boolean>((resolve) => {
    timer = setTimeout(resolve, PATIENCE_MS, true);
    const requests: Requests = { request: () => new Promise(() => resolve(false)) };
    const address: AddressOf = () => {
      resolve(true);
      throw new Error('there is no cluster');
    };
    const context = { options: options as never, nodes: ['n1'], id: 'c0', timeoutMs: 1000 };
    // If the client refuses the operation, we learn nothing. Assume that it opens connections: every client works in
    // the clients' process.
    const undecided = () => resolve(true);
    Promise.resolve()
      .then(() => system.client({ ...context, requests, address, clock: STANDING, random: new Random(0) }))
      .then((client) => client.invoke({ f: system.offers[0] ?? 'read', key: 'k' }))
      .then(undecided, undecided);
  }).finally(() => clearTimeout(timer));
}
