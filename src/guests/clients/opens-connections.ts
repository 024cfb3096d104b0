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
const known = new WeakMap<object, Promise<FirstUse>>();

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
    if (system.usesOnlyRequests === false) return true;
    // The adapter declares nothing. Its stored schedules depend on this guess, so the guess must not change.
    // No other client is tried: `ports` is also the way out for one that does not survive the trial.
    const mayBePlain = Object.keys(ports).length > 0 && /\b(lineClient|tcpConnection)\b/.test(String(system.client));
    return othersMay || !mayBePlain || (await firstUseOf(system, options)) !== 'connect';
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

async function firstUseOf(system: System, options: unknown): Promise<FirstUse> {
  if (options === undefined) return 'request';
  if (!known.has(system.client)) known.set(system.client, tryClient(system, options));
  return known.get(system.client);
}

/** Starts an operation against a dummy cluster. */
function tryClient(system: System, options: unknown): Promise<FirstUse> {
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
    Promise.resolve()
      .then(() => system.client({ ...context, requests, address, clock: STANDING, random: new Random(0) }))
      .then((client) => client.invoke({ f: system.offers[0] ?? 'read', key: 'k' }))
      .then(undecided, undecided);
  }).finally(() => clearTimeout(timer));
}
