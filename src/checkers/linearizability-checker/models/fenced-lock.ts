import type { Model } from '../model.js';
import { fencedLockMonitor } from '../monitors/fenced-lock.js';
import type { FencedLockInput, FencedLockOutput, Scalar } from './operations.js';

export interface FencedLockOptions {
  /**
   * The reentrancy limit: how many times an owner may hold the lock at once. Each nested acquire returns the same
   * token. Default: 1.
   */
  readonly reentrant?: number;
}

/** The lock's owner, its hold count, and the token of the latest holder. */
export interface FencedHolding {
  readonly owner: Scalar;
  readonly count: number;
  /** The latest token. If it is unknown, the lowest value that it can have. */
  readonly token: number;
  /** Whether the token is known. */
  readonly seen: boolean;
  /** Values that the unknown token cannot have, because a release with them was refused. */
  readonly not: readonly number[];
}

/**
 * One lock with fencing tokens for each key, free at first. Each new holder gets a token greater than all earlier ones,
 * so that late requests of a former holder can be rejected (Kleppmann, "How to do distributed locking", 2016).
 *
 * An acquire without an output may have taken an unknown token: any integer greater than the previous token. It is
 * enough to track that token's lower bound. A later token must be greater than the bound, and a release's token must be
 * at least the bound. If the token becomes known later, it replaces the bound. Until then, the state also keeps the
 * values that refused releases have ruled out.
 */
export function fencedLock(options: FencedLockOptions = {}): Model<FencedHolding, FencedLockInput, FencedLockOutput> {
  const limit = options.reentrant ?? 1;
  return {
    name: 'fenced-lock',
    init: { owner: null, count: 0, token: Number.NEGATIVE_INFINITY, seen: true, not: [] },
    // Each acquire with an unknown token raises the token's lower bound, so the number of states has no limit.
    finite: false,
    step(state, input, output) {
      return input.f === 'acquire'
        ? acquire(state, input.owner, output, limit)
        : release(state, input.owner, input.token, output);
    },
    hash: ({ owner, count, token, seen, not }) =>
      `${count} ${count > 0 ? JSON.stringify(owner) : ''} ${token} ${seen} ${not.join()}`,
    partition: (input) => input.key ?? '',
    readOnly(input, output) {
      if (input.f === 'acquire') return output === false || output === null;
      return output === false && input.token === undefined;
    },
    describe(input, output) {
      const token = input.f === 'release' && input.token !== undefined ? `, ${input.token}` : '';
      const call = `${input.f}(${JSON.stringify(input.owner)}${token})`;
      if (typeof output === 'number') return `${call} = ${output}`;
      return output === false || (output === null && input.f === 'acquire') ? `${call} refused` : call;
    },
    describeState: ({ owner, count }) => (count === 0 ? 'free' : `held by ${JSON.stringify(owner)}`),
    monitor: (history) => fencedLockMonitor(history, limit),
  };
}

function acquire(
  state: FencedHolding,
  owner: Scalar,
  output: FencedLockOutput | undefined,
  limit: number,
): FencedHolding | undefined {
  const { count, token } = state;
  const possible = count === 0 || (state.owner === owner && count < limit);
  if (output === false || output === null) return possible ? undefined : state;
  if (!possible) return undefined;
  if (typeof output === 'number') {
    if (!Number.isSafeInteger(output)) return undefined;
    const fits = count === 0 ? output > token : matches(state, output);
    return fits ? { owner, count: count + 1, token: output, seen: true, not: [] } : undefined;
  }
  if (count > 0) return { ...state, count: count + 1 };
  return { owner, count: 1, token: token + 1, seen: false, not: [] };
}

function release(
  state: FencedHolding,
  owner: Scalar,
  token: number | undefined,
  output: FencedLockOutput | undefined,
): FencedHolding | undefined {
  const { count } = state;
  const holds = count > 0 && state.owner === owner;
  if (output === false) {
    if (!holds || (token !== undefined && !matches(state, token))) return state;
    return token === undefined || state.seen ? undefined : without(state, token);
  }
  if (!holds || (token !== undefined && !matches(state, token))) return undefined;
  const after = token === undefined ? state : { ...state, token, seen: true, not: [] };
  return count > 1 ? { ...after, count: count - 1 } : { ...after, owner: null, count: 0, seen: true, not: [] };
}

/** Whether the current holder can have this token. */
function matches({ token, seen, not }: FencedHolding, claimed: number): boolean {
  return seen ? claimed === token : Number.isSafeInteger(claimed) && claimed >= token && !not.includes(claimed);
}

function without(state: FencedHolding, excluded: number): FencedHolding {
  let { token } = state;
  const not = [...state.not, excluded].sort((left, right) => left - right);
  while (not.includes(token)) token++;
  return { ...state, token, not: not.filter((other) => other > token) };
}
