import type { DeadlineCheck } from '../../../linearizability-checker/budget/deadline.js';
import type { TransactionLog } from '../log/transaction-log.js';
import type { ListOrder } from '../version-order/list-order.js';
import { GraphBuilder, WW } from './graph.js';

/**
 * Builds the graph for PL-1 (read uncommitted). It has only write dependencies, and only between transactions that
 * certainly committed. A transaction with an unknown outcome is left out even if its write was read, because PL-1
 * allows reads of aborted writes.
 *
 * In each list, the elements on which all reads agree are ordered before all other elements.
 */
export function committedWritesGraph(
  log: TransactionLog,
  { offsets, elements, certain }: ListOrder,
  pulse: DeadlineCheck,
) {
  const graph = new GraphBuilder(log.transactions, log.operations);
  for (const [key, { versions }] of log.keys.entries()) {
    pulse();
    const offset = offsets[key] as number;
    const agreed = elements.subarray(offset, offset + (certain[key] as number));
    let last = -1;
    const follow = (version: number) => {
      const writer = log.validWriter(version);
      if (writer < 0 || !log.isCommitted(writer)) return last;
      if (last !== -1) graph.add(last, writer, WW, key);
      return writer;
    };
    for (const version of agreed) if (version !== -1) last = follow(version);
    const shown = new Set(agreed);
    for (const version of versions.values()) if (!shown.has(version)) follow(version);
  }
  return graph;
}
