import { eventsInOrder } from '../events-in-order.js';
import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { FencedLockInput, FencedLockOutput } from '../models/operations.js';
import { OperationsByOwner } from './operations-by-owner.js';
import { linearization } from './two-state.js';
import { ALWAYS_POSSIBLE, REFUSED_UPDATE } from './two-state-kinds.js';
import type { StateFlips } from './two-state-sweep.js';

const ALGORITHM = 'fenced-lock monitor';

type FencedHistory = MonitoredHistory<FencedLockInput, FencedLockOutput>;

/** The time during which an owner holds the lock, from its first acquire to its last release. */
interface Session {
  readonly acquire: number;
  /** −1 if the lock was never released. */
  release: number;
  token: number | undefined;
  /** The owner's releases that were refused, with their tokens. */
  readonly refused: { readonly op: number; readonly token: number }[];
}

/**
 * Decides locks with fencing tokens if all tokens are known and no owner has two operations at the same time. Each
 * owner's operations form sessions, and the tokens give the order of the sessions. So the order of all changes of the
 * lock is known.
 *
 * The history is linearizable if each change can be delayed until just before the return of an operation that needs it:
 * the change itself, a later one, or a refused acquire, which must see the lock held. A session whose owner never
 * returned from a release lasts for ever, so it can only be the last.
 *
 * Returns `undefined` if operations of one owner overlap, if one that never returned is not its owner's last, or if a
 * token is unknown.
 */
export function fencedLockMonitor(history: FencedHistory, limit: number): MonitorResult | undefined {
  const { size, inputs, outputs, callRank, returnRank } = history;
  const illegal = (core: Iterable<number>): MonitorResult => ({
    verdict: 'illegal',
    algorithm: ALGORITHM,
    core: [...new Set(core)],
  });
  const lanes = OperationsByOwner.of(history, (op) => (inputs[op] as FencedLockInput).owner);
  if (lanes === undefined) return undefined;

  const kinds = new Uint8Array(size).fill(ALWAYS_POSSIBLE);
  const sessions: Session[] = [];
  /** The earliest of the acquires that never returned and that may have taken a free lock. */
  let lost = -1;
  for (const lane of lanes.all()) {
    let session: Session | undefined;
    let count = 0;
    for (const op of lane) {
      const input = inputs[op] as FencedLockInput;
      const output = outputs[op];
      const returned = returnRank[op] !== NEVER;
      if (input.f === 'acquire') {
        if (!returned) {
          if (count === 0 && (lost < 0 || (callRank[op] as number) < (callRank[lost] as number))) lost = op;
          continue;
        }
        if (output === false || output === null) {
          if (count > 0 && count < limit) return illegal(lanes.upTo(op));
          kinds[op] = REFUSED_UPDATE + 1;
          continue;
        }
        const token = typeof output === 'number' ? output : undefined;
        if (count >= limit) return illegal(lanes.upTo(op));
        if (token !== undefined && !Number.isSafeInteger(token)) return illegal([op]);
        if (session === undefined) {
          session = { acquire: op, release: -1, token, refused: [] };
          sessions.push(session);
        } else if (!hasToken(session, token)) return illegal(lanes.upTo(op));
        count++;
        continue;
      }
      if (session === undefined) {
        if (returned && output !== false) return illegal(lanes.upTo(op));
        continue;
      }
      if (returned && output === false) {
        if (input.token === undefined) return illegal(lanes.upTo(op));
        session.refused.push({ op, token: input.token });
        continue;
      }
      if (!returned) {
        // Assume that an outermost release that never returned ends the session, unless it names another token.
        if (count === 1 && (input.token ?? session.token) === session.token) session.release = op;
        continue;
      }
      if (!hasToken(session, input.token)) return illegal(lanes.upTo(op));
      if (--count === 0) {
        session.release = op;
        session = undefined;
      }
    }
  }
  if (sessions.some(({ token }) => token === undefined)) return undefined;
  const tokenOf = (session: Session) => session.token as number;
  for (const session of sessions) {
    const wronglyRefused = session.refused.find(({ token }) => token === tokenOf(session));
    if (wronglyRefused !== undefined) return illegal(lanes.whole(wronglyRefused.op));
  }

  sessions.sort((left, right) => tokenOf(left) - tokenOf(right));
  const changes: number[] = [];
  for (let index = 0; index < sessions.length; index++) {
    const session = sessions[index] as Session;
    const next = sessions[index + 1];
    if (next && (tokenOf(session) === tokenOf(next) || session.release < 0)) {
      // Two sessions have the same token, or the lock was taken although it had never been released.
      return illegal([...lanes.whole(session.acquire), ...lanes.whole(next.acquire)]);
    }
    changes.push(session.acquire);
    if (session.release >= 0) changes.push(session.release);
  }

  const events = eventsInOrder(history, history.pulse);
  const placed = postponeChanges(history, events, kinds, changes, lost);
  if (placed === undefined) {
    // Report all returned operations as the contradiction, because later tokens determine the order of earlier
    // sessions.
    const core: number[] = [];
    for (let op = 0; op < size; op++) if (returnRank[op] !== NEVER) core.push(op);
    return illegal(core);
  }
  const objects = new Int32Array(size);
  const order = linearization({ ...history, kinds, objects }, events, [placed]);
  return { verdict: 'legal', algorithm: ALGORITHM, order };
}

/**
 * Delays each change of the lock as long as possible. Returns `undefined` if a change is needed before its operation
 * was called.
 */
function postponeChanges(
  { callRank, returnRank, pulse }: FencedHistory,
  events: Int32Array,
  kinds: Uint8Array,
  changes: readonly number[],
  lost: number,
): StateFlips | undefined {
  const position = new Int32Array(kinds.length).fill(-1);
  changes.forEach((op, index) => {
    position[op] = index;
  });
  const ops: number[] = [];
  const ranks: number[] = [];
  for (let index = 0; index < events.length; index++) {
    if ((index & 0x7ff) === 0) pulse();
    const event = events[index] as number;
    if ((event & 1) === 0) continue;
    const op = event >> 1;
    const rank = returnRank[op] as number;
    let wanted = position[op] as number;
    if (
      kinds[op] === REFUSED_UPDATE + 1 &&
      (ops.length & 1) === 0 &&
      (ranks[ranks.length - 1] ?? -1) < (callRank[op] as number)
    ) {
      wanted = ops.length;
    }
    while (ops.length <= wanted) {
      const change = changes[ops.length] ?? lost;
      if (change < 0 || (callRank[change] as number) > rank) return undefined;
      ops.push(change);
      ranks.push(rank);
    }
  }
  return { ops, ranks };
}

/** Whether the session can have this token. As a side effect, stores the token if the session has none yet. */
function hasToken(session: Session, token: number | undefined): boolean {
  session.token ??= token;
  return token === undefined || session.token === token;
}
