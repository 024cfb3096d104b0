import {
  type Client,
  type ClientContext,
  type Clock,
  connectedClient,
  type Operation,
  type Outcome,
  outcomes,
  usFromMs,
  type Value,
} from 'assay/plugin';
import { storedValue } from '../shared/stored-value.js';
import { ANY_VERSION, SESSION_TIMEOUT_MS, Session } from './session.js';

export interface Options {
  readonly reads: 'linearizable' | 'local';
}

export type ZnodeOperations = Pick<Session, 'get' | 'create' | 'set' | 'delete' | 'commitNothing'>;

export function zookeeperClient(context: ClientContext<Options>): Client {
  const { requests, clock, timeoutMs, options } = context;
  return connectedClient(context, {
    async connect(node) {
      const session = await Session.open(requests, node, timeoutMs);
      return { session, stopPings: keepAlive(session, clock) };
    },
    invoke: ({ session }, operation) => execute(session, operation, options.reads === 'local'),
    close({ session, stopPings }) {
      stopPings();
      session.close();
    },
    surelyNot: ['not sent'],
  });
}

/** Pings until the session fails, or the returned function is called. */
function keepAlive(session: Session, clock: Clock): () => void {
  const later = (): unknown =>
    clock.setTimer(usFromMs(0.4 * SESSION_TIMEOUT_MS), () => {
      timer = later();
      session.ping().catch(stop);
    });
  const stop = (): void => clock.clearTimer(timer);
  let timer = later();
  return stop;
}

export async function execute(
  session: ZnodeOperations,
  { f, key, value = null }: Operation,
  localReads: boolean,
): Promise<Outcome> {
  const path = `/${key}`;
  // A path that is created again starts at version 0, so a `cas` is safe only on keys that nobody deletes.
  if (f === 'delete') {
    await session.delete(path);
    return outcomes.ok();
  }
  if (f === 'write') {
    const text = JSON.stringify(value);
    while (!(await session.set(path, text, ANY_VERSION)) && !(await session.create(path, text))) {}
    return outcomes.ok();
  }
  for (;;) {
    // Make the read linearizable by first committing a transaction. A server answers a read from its own state, but only
    // after the session's earlier transactions. ZooKeeper's `sync` is not enough: it asks only the leader, which may not
    // know yet that it is deposed.
    const barrier = localReads && f === 'read' ? undefined : session.commitNothing();
    const [found] = await Promise.all([session.get(path), barrier]);
    const held = found ? storedValue(found.text) : null;
    if (f === 'read') return outcomes.ok(held);
    const [expected, wanted] = value as readonly Value[];
    if (held !== expected) return outcomes.casMismatch();
    const text = JSON.stringify(wanted);
    if (await (found ? session.set(path, text, found.version) : session.create(path, text))) return outcomes.ok();
  }
}
