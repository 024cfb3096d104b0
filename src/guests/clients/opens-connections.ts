import { AsyncErrorOwner } from '../../backends/stray-errors.js';
import { isAnsweredByProgram } from '../../core/contracts/adapter/program-answers.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { Random } from '../../core/kernel/random.js';
import type { Clock } from '../../core/ports/clock.js';
import type { AddressOf, Requests } from '../../core/ports/requests.js';
import { mayHaveThreads } from '../hosting/programs.js';

/**
 * How long, in real time, a trial client gets to load its library and then ask for an address or send a request.
 */
const PATIENCE_MS = 10_000;

const STANDING: Clock = { nowUs: () => 0, wallMs: () => 0, setTimer: () => undefined, clearTimer: () => {} };

/** Stands in for what `setUp` returns. The trial client may read any field of it. */
const ANYTHING: unknown = new Proxy(() => {}, {
  get: (_, name) => (name === Symbol.toPrimitive ? () => '' : name === 'then' ? undefined : ANYTHING),
  apply: () => ANYTHING,
});

/** What a client uses first. Undefined if it uses none of these in time, or refuses the operation. */
type FirstUse = 'address' | 'request' | 'connect' | undefined;

/** Caches {@link firstUseOf}. The key is the system's `client` function, which copies of a system share. */
const known = new WeakMap<object, { readonly hasPorts: boolean; readonly first: Promise<FirstUse> }>();

/**
 * Whether the adapter's code opens connections of its own. An adapter that only uses `requests` does not need the
 * separate clients' process.
 */
export async function opensConnections(system: System, options: unknown): Promise<boolean> {
  if (system.usesOnlyRequests) return false;
  if (system.lacksClient && system.lacksStatus && !system.setUp && !system.afterStart) return false;
  const { image, guest, runsInContainer } = nodeTraitsOf(system);
  const askers = (
    ['status', 'transferLeadership', 'changeMembership', 'runMaintenance', 'slowApply', 'stateDigest'] as const
  )
    .filter((name) => !isAnsweredByProgram(system, name) && !(name === 'status' && system.lacksStatus))
    .map((name) => system[name]);
  const takesAddress = askers.some((each) => (each?.length ?? 0) > 3);
  // A function with a rest parameter has the length 0.
  const othersMay =
    takesAddress || askers.some((each) => each?.length === 0) || Boolean(system.setUp ?? system.afterStart);
  // There is no client to try.
  if (system.programOfClient) return othersMay;
  // A guest that runs in Docker too may need its ports only there.
  const ports = (image ?? (runsInContainer ? undefined : guest))?.ports;
  // `ports: {}` asks for the process. A client that begins with HTTP may use a library on another port later.
  if (ports) {
    if (othersMay || system.usesOnlyRequests === false || Object.keys(ports).length === 0) return true;
    return (await firstUseOf(system, options, true)) !== 'connect';
  }
  // WebAssembly and scripts run on machines without a supervisor, so only `ports` gives their clients a process.
  if (guest) {
    const first = mayHaveThreads(system, options) && (await firstUseOf(system, options));
    return first === 'address' || (first === 'connect' && takesAddress);
  }
  if (!image) return false;
  // If in doubt, assume that it does: every client works in the clients' process.
  return takesAddress || ((await firstUseOf(system, options)) ?? 'address') === 'address';
}

async function firstUseOf(system: System, options: unknown, hasPorts = false): Promise<FirstUse> {
  if (options === undefined) return 'request';
  if (known.get(system.client)?.hasPorts !== hasPorts)
    known.set(system.client, { hasPorts, first: tryClient(system, options, hasPorts) });
  return known.get(system.client)?.first;
}

/**
 * Starts an operation against a dummy cluster. `ports` is also the way out for a client that does not survive that.
 * So with `ports`, the client must allow the operation, and the errors that it leaves unhandled are dropped.
 */
function tryClient(system: System, options: unknown, hasPorts: boolean): Promise<FirstUse> {
  let timer: NodeJS.Timeout;
  return new Promise<FirstUse>((resolve) => {
    timer = setTimeout(resolve, PATIENCE_MS, undefined);
    const requests: Requests = {
      request: () => new Promise(() => resolve('request')),
      connect() {
        resolve('connect');
        return { clock: STANDING, write: () => {}, close: () => {} };
      },
    };
    const address: AddressOf = () => {
      resolve('address');
      throw new Error('there is no cluster');
    };
    const context = { options: options as never, nodes: ['n1'], id: 'c0', timeoutMs: 1000, prepared: ANYTHING };
    const undecided = () => resolve(undefined);
    const attempt = async (): Promise<void> => {
      const client = await system.client({ ...context, requests, address, clock: STANDING, random: new Random(0) });
      if (!hasPorts || client.allowsTrial) await client.invoke({ f: system.offers[0] ?? 'read', key: 'k' });
    };
    (hasPorts ? new AsyncErrorOwner(undecided).run(attempt) : attempt()).then(undecided, undecided);
  }).finally(() => clearTimeout(timer));
}
