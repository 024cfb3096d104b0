import type { EtcdStep, StoredValue } from '../../../models/etcd-requests.js';

/** What one request does to one key. */
export interface Write {
  readonly key: string;
  /** Whether it deletes the key, before its {@link puts}. */
  readonly deletes: boolean;
  /** Number of puts after the last delete. 0: the key does not exist afterwards. */
  readonly puts: number;
  /** Whether the write changes the store even if the key did not exist. A plain delete does not. */
  readonly always: boolean;
  /** Value and lease of the last put. */
  readonly value: StoredValue;
  readonly lease: string;
}

/** The writes of a branch of a transaction, one for each key. */
export function writesOf(steps: readonly EtcdStep[]): Write[] {
  const writes = new Map<string, Write>();
  for (const step of steps) {
    if (step.kind === 'range') continue;
    const { key } = step;
    const { deletes = false, puts = 0, always = false } = writes.get(key) ?? {};
    writes.set(
      key,
      step.kind === 'put'
        ? { key, deletes, puts: puts + 1, always: true, value: step.value, lease: step.lease }
        : { ...deletionOf(key), always },
    );
  }
  return [...writes.values()];
}

export function deletionOf(key: string): Write {
  return { key, deletes: true, puts: 0, always: false, value: '', lease: '' };
}
