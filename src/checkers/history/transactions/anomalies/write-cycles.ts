import {
  DEADLINE_CHECK_MASK,
  type Deadline,
  type DeadlineCheck,
} from '../../../linearizability-checker/budget/deadline.js';
import { showValue } from '../../../models/formatting.js';
import { findCycles } from '../cycles/find-cycles.js';
import { GraphBuilder, WW } from '../dependencies/graph.js';
import type { AnomalyCollector } from '../findings.js';
import { type KeyAccesses, previousWrite, scanContextOf } from '../log/key-accesses.js';
import type { TransactionLog } from '../log/transaction-log.js';
import { describeCycle } from '../stories/cycle.js';

/**
 * Transaction `to` read a value of transaction `from` and then wrote the same register. `read` and `write` are its
 * micro-operations.
 */
interface Overwrite {
  readonly from: number;
  readonly to: number;
  readonly read: number;
  readonly write: number;
}

/**
 * Finds committed transactions that overwrite each other's register values (G0). As in Elle with `wfr-keys?`: if a
 * transaction's first access to a register reads another transaction's final value, and it then writes the register,
 * its write is the later version. For any other read, this order is assumed only if one of the two transactions also
 * read the new value. Otherwise the store may have ordered the writes by timestamp, and dropped the new one as too old.
 *
 * @throws OutOfBudget
 */
export function findWriteCycles(log: TransactionLog, findings: AnomalyCollector, deadline: Deadline): void {
  const graph = new GraphBuilder(log.transactions, log.operations);
  const proofs = new Map<string, Overwrite>();
  for (const overwrite of overwrites(log, deadline.pulse)) {
    const { from, to, write } = overwrite;
    graph.add(from, to, WW, log.keyAt(write));
    proofs.set(`${from} ${to}`, overwrite);
  }
  const shown = (operation: number) => showValue(log.versionValues[log.valueAt(operation)]);
  for (const cycle of findCycles(graph.build(deadline.pulse), deadline).cycles) {
    findings.add('G0', () =>
      describeCycle(log, cycle, (names, { from, to }) => {
        const { read, write } = proofs.get(`${from} ${to}`) as Overwrite;
        const [first, second] = [names.short(from), names.short(to)];
        return `${second} read ${log.key(log.keyAt(read)).name} = ${shown(read)}, which ${first} had written, and overwrote it with ${shown(write)}: ${first} must come before ${second}`;
      }),
    );
  }
}

function* overwrites(log: TransactionLog, pulse: DeadlineCheck): Generator<Overwrite> {
  const { accesses } = scanContextOf(log, pulse);
  const { previous, transaction } = accesses;
  const { installed, readAfterWriting } = survey(log, accesses, pulse);
  for (let write = 0; write < log.operations; write++) {
    if ((write & DEADLINE_CHECK_MASK) === 0) pulse();
    const to = transaction[write] as number;
    if (!log.writesAt(write) || !log.isCommitted(to)) continue;
    const isSeenBy = (reader: number) => readAfterWriting.has(`${reader} ${log.valueAt(write)}`);
    for (let read = previous[write] as number; read !== -1; read = previous[read] as number) {
      const version = log.valueAt(read);
      const from = log.writesAt(read) || version < 0 ? -1 : log.validWriter(version);
      if (from < 0 || from === to || !log.isCommitted(from)) continue;
      const isElles = previous[read] === -1 && installed.has(version);
      if (isElles || isSeenBy(from) || isSeenBy(to)) yield { from, to, read, write };
    }
  }
}

/**
 * Collects two sets. `installed` has the versions that are a transaction's final write of a key. `readAfterWriting` has
 * a (transaction, version) pair for each read that follows the transaction's own write of that key.
 */
function survey(log: TransactionLog, accesses: KeyAccesses, pulse: DeadlineCheck) {
  const installed = new Set<number>();
  const readAfterWriting = new Set<string>();
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    const version = log.valueAt(operation);
    if (accesses.final[operation] === 1) installed.add(version);
    if (!log.writesAt(operation) && previousWrite(log, accesses, operation) !== -1) {
      readAfterWriting.add(`${accesses.transaction[operation]} ${version}`);
    }
  }
  return { installed, readAfterWriting };
}
