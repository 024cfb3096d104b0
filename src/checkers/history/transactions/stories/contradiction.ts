import { showValue } from '../../../models/formatting.js';
import type { TransactionLog } from '../log/transaction-log.js';
import type { Contradiction, Polygraph, PolygraphEdge, WriteOrderChoice } from '../version-order/polygraph-search.js';
import { TransactionNames } from './transaction-names.js';

/** Describes why no order of some writes explains the reads: for each pair of writes, both orders lead to a cycle. */
export function describeContradiction(log: TransactionLog, { transactions, polygraph }: Contradiction) {
  const names = new TransactionNames(log);
  const readers = transactions.map((transaction) => names.of(transaction));
  const keys = [...new Set(polygraph.choices.map(({ order }) => log.key(order.key).name))];
  const title = `no order of the writes to ${keys.join(' and ')} explains the reads of ${readers.join(', ')}`;
  const reasons = exclusions(log, names, polygraph);
  return { title, story: [...names.operations(), ...reasons], transactions: names.transactions };
}

function exclusions(
  log: TransactionLog,
  names: TransactionNames,
  { links, choices, size, vertexOf }: Polygraph,
): string[] {
  const known = [...links];
  const sentences: string[] = [];
  /** The cycle that this alternative would close: "T2 before T1 before T2". */
  const cycleOf = (alternative: readonly PolygraphEdge[]): string | undefined => {
    for (const [from, to] of alternative) {
      const back = shortestPath(size, known, to, from);
      if (!back) continue;
      const members = [from, ...back].map(vertexOf).filter((vertex) => vertex < log.transactions);
      const steps = members.filter((vertex, index) => index === 0 || vertex !== members[index - 1]);
      return steps.map((transaction) => names.short(transaction)).join(' before ');
    }
    return undefined;
  };
  const waiting = new Set(choices);
  for (let progress = true; progress; ) {
    progress = false;
    for (const choice of waiting) {
      const [one, other] = choice.alternatives.map(cycleOf);
      if (one === undefined && other === undefined) continue;
      waiting.delete(choice);
      progress = true;
      if (one !== undefined) sentences.push(`If ${orderOf(log, choice, 0)}, there is a cycle: ${one}.`);
      if (other !== undefined) sentences.push(`If ${orderOf(log, choice, 1)}, there is a cycle: ${other}.`);
      if (one !== undefined && other !== undefined) return sentences;
      known.push(...choice.alternatives[one === undefined ? 0 : 1]);
    }
  }
  if (waiting.size === 0) return sentences;
  const open = [...waiting].map((choice) => `Either ${orderOf(log, choice, 0)}, or ${orderOf(log, choice, 1)}.`);
  return [...sentences, ...open, 'Every combination of these orders leads to a cycle.'];
}

/** Describes one order of the two writes, such as "x held 2 before 1". */
function orderOf(log: TransactionLog, { order: { key, writes } }: WriteOrderChoice, first: 0 | 1): string {
  const value = (index: number) => showValue(log.versionValues[writes[index]?.version as number]);
  return `${log.key(key).name} held ${value(first)} before ${value(1 - first)}`;
}

function shortestPath(size: number, links: readonly PolygraphEdge[], start: number, end: number): number[] | undefined {
  const parents = new Int32Array(size).fill(-1);
  parents[start] = start;
  const reached = [start];
  for (const index of reached) {
    if (index === end) {
      const path = [end];
      while (path[0] !== start) path.unshift(parents[path[0] as number] as number);
      return path;
    }
    for (const [from, to] of links) {
      if (from !== index || parents[to] !== -1) continue;
      parents[to] = index;
      reached.push(to);
    }
  }
  return undefined;
}
