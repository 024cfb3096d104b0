import type { Operation, Outcome, Value } from '../../../core/history/events.js';

/** Translates between the keys that a workload knows, and those that it has in a shared cluster. */
export class KeySpace {
  /** @param prefix empty for a workload that keeps its keys */
  constructor(readonly prefix: string) {}

  /** The operation as the cluster and the history get it. */
  outer<T extends Operation>(operation: T): T {
    return withKeys(operation, (key) => this.prefix + key);
  }

  /** The operation as its workload knows it. */
  inner<T extends Operation>(operation: T): T {
    return withKeys(operation, this.withoutPrefix);
  }

  outerOutcome<T extends Outcome>({ f }: Operation, outcome: T): T {
    return withKeysInAnswer(f, outcome, (key) => this.prefix + key);
  }

  innerOutcome<T extends Outcome>({ f }: Operation, outcome: T): T {
    return withKeysInAnswer(f, outcome, this.withoutPrefix);
  }

  private readonly withoutPrefix = (key: string): string =>
    key.startsWith(this.prefix) ? key.slice(this.prefix.length) : key;
}

/** What the keys of a workload begin with. No prefix begins with another, and stores accept these characters. */
export function keyPrefixOf(workload: string): string {
  return `${workload.toLowerCase().replace(/[^a-z0-9]/g, '-')}_`;
}

/** The operation's key, or the first key of a transaction. */
export function firstKeyOf({ f, key, value }: Operation): string | undefined {
  const first: unknown = key ?? (f === 'txn' && Array.isArray(value) ? value[0]?.[1] : undefined);
  return typeof first === 'string' ? first : undefined;
}

type Rename = (key: string) => string;

function withKeys<T extends Operation>(operation: T, rename: Rename): T {
  const { f, key, value } = operation;
  return {
    ...operation,
    ...(typeof key === 'string' && { key: rename(key) }),
    ...(f === 'txn' && Array.isArray(value) && { value: withKeysInSteps(value, rename) }),
  };
}

/** A user's client may return something that is no outcome. The load reports that. */
function withKeysInAnswer<T extends Outcome>(f: string, outcome: T, rename: Rename): T {
  if (f !== 'txn' || outcome?.type !== 'ok' || !Array.isArray(outcome.value)) return outcome;
  return { ...outcome, value: withKeysInSteps(outcome.value, rename) };
}

function withKeysInSteps(steps: readonly Value[], rename: Rename): Value[] {
  return steps.map((step) =>
    Array.isArray(step) && typeof step[1] === 'string' ? step.with(1, rename(step[1])) : step,
  );
}
