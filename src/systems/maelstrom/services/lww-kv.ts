import type { Random } from 'assay/plugin';
import { type CanonicalJson, effectOf, keyValueService } from './key-value.js';
import type { Service } from './service.js';

/**
 * The probability that the replicas merge before a request. Maelstrom's manual promises that they merge, but its code
 * computes each merge and then discards it, so its replicas disagree for a long time. Merging rarely gives both: long
 * disagreement and eventual convergence.
 */
const MERGE_CHANCE = 1 / 100;

interface Replica {
  /** A Lamport clock. */
  clock: number;
  /** The replica's writes since the last merge. */
  readonly writes: Map<CanonicalJson, { readonly value: CanonicalJson; readonly stamp: number }>;
}

/** A last-write-wins store. Each request goes to one of two replicas, chosen at random. */
export function lwwKv(random: Random): Service {
  const merged = new Map<CanonicalJson, CanonicalJson>();
  const first: Replica = { clock: 0, writes: new Map() };
  const second: Replica = { clock: 0, writes: new Map() };
  const replicas = [first, second];

  function merge(): void {
    for (const [key, { value }] of first.writes) merged.set(key, value);
    for (const [key, { value, stamp }] of second.writes) {
      if (stamp > (first.writes.get(key)?.stamp ?? -1)) merged.set(key, value);
    }
    const clock = Math.max(first.clock, second.clock);
    for (const replica of replicas) {
      replica.clock = clock;
      replica.writes.clear();
    }
  }

  return keyValueService((request) => {
    if (random.chance(MERGE_CHANCE)) merge();
    const { key } = request;
    const replica = random.pick(replicas);
    const current = replica.writes.get(key)?.value ?? merged.get(key);
    const { answer, written } = effectOf(request.type === 'cas' ? { ...request, creates: false } : request, current);
    if (written !== undefined) replica.writes.set(key, { value: written, stamp: replica.clock++ });
    return answer;
  });
}
