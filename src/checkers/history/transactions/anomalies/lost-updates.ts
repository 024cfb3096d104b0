import { DEADLINE_CHECK_MASK } from '../../../linearizability-checker/budget/deadline.js';
import type { AnomalyCollector } from '../findings.js';
import type { ScanContext } from '../log/key-accesses.js';
import type { KeyStateNumbering } from '../log/readers.js';
import { describeReadValue } from '../stories/transaction-names.js';

/**
 * Finds committed transactions that read the same state of a key and then wrote the key: all but one of their updates are
 * lost. This does not need the order of the writes (Adya 1999, H_lu; Elle's `lost-update-cases`).
 */
export function findLostUpdates(
  { log, accesses, pulse }: ScanContext,
  states: KeyStateNumbering,
  findings: AnomalyCollector,
): void {
  const first = new Int32Array(states.count).fill(-1);
  const collisions = new Map<number, number[]>();
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    if (accesses.final[operation] === 0 || !log.isCommitted(accesses.transaction[operation] as number)) continue;
    let read = operation;
    while (accesses.previous[read] !== -1) read = accesses.previous[read] as number;
    const state = log.writesAt(read) ? -1 : states.foundBy(read);
    if (state < 0) continue;
    const other = first[state] as number;
    if (other === -1) {
      first[state] = read;
      continue;
    }
    const colliding = collisions.get(state);
    if (colliding) colliding.push(read);
    else collisions.set(state, [other, read]);
  }
  for (const reads of collisions.values()) {
    findings.tell('lost-update', (names) => {
      const read = reads[0] as number;
      const { name } = log.key(log.keyAt(read));
      const named = reads.slice(0, 3).map((each) => names.of(accesses.transaction[each] as number));
      const more = reads.length > named.length ? ` and ${reads.length - named.length} more` : '';
      return `${named.join(', ')}${more} all read ${name} = ${describeReadValue(log, read)} and then wrote ${name}, so all but one of these updates are lost`;
    });
  }
}
