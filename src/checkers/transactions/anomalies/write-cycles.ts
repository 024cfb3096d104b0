import { showValue } from '../../formatting.js';
import { type Deadline, LOOK, type Pulse } from '../../linearizability-checker/budget/deadline.js';
import { findCycles } from '../cycles/find-cycles.js';
import { GraphBuilder, WW } from '../dependencies/graph.js';
import type { Findings } from '../findings.js';
import { type KeyAccesses, keyAccessesOf, previousWrite } from '../log/key-accesses.js';
import type { TransactionLog } from '../log/transaction-log.js';
import { describeCycle } from '../stories/cycle.js';

/** A transaction read another's value and then wrote the same register. `read` and `write` are micro-operations. */
interface Overwrite {
  readonly from: number;
  readonly to: number;
  readonly read: number;
  readonly write: number;
}

/**
 * Finds committed transactions that overwrite each other's values of registers (G0).
 *
 * As in Elle with `wfr-keys?`, a transaction that first reads another's last value and then writes the register writes
 * the later version. After any other read, that needs evidence, because a store that orders writes by timestamps drops
 * a write that comes too late: one of the two transactions must have read the new value.
 *
 * @throws OutOfBudget
 */
export function findWriteCycles(log: TransactionLog, findings: Findings, deadline: Deadline): void {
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

function* overwrites(log: TransactionLog, pulse: Pulse): Generator<Overwrite> {
  const accesses = keyAccessesOf(log, pulse);
  const { previous, transaction } = accesses;
  const { installed, readAfterWriting } = survey(log, accesses, pulse);
  for (let write = 0; write < log.operations; write++) {
    if ((write & LOOK) === 0) pulse();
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

/** The versions that are the last of their transactions, and who read which version after a write of its own to that key. */
function survey(log: TransactionLog, accesses: KeyAccesses, pulse: Pulse) {
  const installed = new Set<number>();
  const readAfterWriting = new Set<string>();
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & LOOK) === 0) pulse();
    const version = log.valueAt(operation);
    if (accesses.final[operation] === 1) installed.add(version);
    if (!log.writesAt(operation) && previousWrite(log, accesses, operation) !== -1) {
      readAfterWriting.add(`${accesses.transaction[operation]} ${version}`);
    }
  }
  return { installed, readAfterWriting };
}
