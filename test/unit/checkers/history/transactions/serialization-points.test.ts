import { expect, it } from 'vitest';
import { findListAnomalies } from '../../../../../src/checkers/history/transactions/anomalies/list-reads.js';
import { findCycles } from '../../../../../src/checkers/history/transactions/cycles/find-cycles.js';
import { haveSerializationPoints } from '../../../../../src/checkers/history/transactions/cycles/serialization-points.js';
import { GraphBuilder } from '../../../../../src/checkers/history/transactions/dependencies/graph.js';
import {
  addListDependencies,
  unseenAppends,
} from '../../../../../src/checkers/history/transactions/dependencies/list-dependencies.js';
import {
  addProcessOrder,
  addRealTimeOrder,
} from '../../../../../src/checkers/history/transactions/dependencies/time-order.js';
import { AnomalyCollector } from '../../../../../src/checkers/history/transactions/findings.js';
import { scanContextOf } from '../../../../../src/checkers/history/transactions/log/key-accesses.js';
import { TransactionLog } from '../../../../../src/checkers/history/transactions/log/transaction-log.js';
import { listOrder } from '../../../../../src/checkers/history/transactions/version-order/list-order.js';
import { Deadline } from '../../../../../src/checkers/linearizability-checker/budget/deadline.js';
import { execute, spoil } from './executions.js';

it('transactions have serialization points exactly if their graph has no cycle', () => {
  const seen = { cyclic: 0, acyclic: 0 };
  for (let seed = 0; seed < 600; seed++) {
    const level = (['strict-serializable', 'serializable', 'snapshot-isolation', 'read-committed'] as const)[seed % 4];
    const shape = { transactions: 5 + (seed % 60), clients: 1 + (seed % 7), keys: 1 + (seed % 5), steps: 3 };
    const executed = execute(seed, {
      model: 'list-append',
      level: level ?? 'serializable',
      ...shape,
      aborts: 0.1,
      crashes: 0.1,
    });
    const log = new TransactionLog('list-append');
    for (const transaction of seed % 3 === 0 ? spoil(seed, executed) : executed) log.add(transaction);
    const scan = scanContextOf(log);
    const order = listOrder(log);
    const findings = new AnomalyCollector(log);
    findListAnomalies(scan, order, findings);
    if (!findings.isEmpty) continue;
    const unseen = unseenAppends(scan, order);
    const graph = new GraphBuilder(log.transactions, 1024);
    addListDependencies(scan, order, unseen, graph);
    addProcessOrder(log, graph);
    addRealTimeOrder(log, graph);
    const { cycles } = findCycles(graph.build(), new Deadline(Number.POSITIVE_INFINITY));
    expect(haveSerializationPoints(scan, order, unseen), `seed ${seed}`).toBe(cycles.length === 0);
    if (cycles.length === 0) seen.acyclic++;
    else seen.cyclic++;
  }
  expect(seen.acyclic).toBeGreaterThan(100);
  expect(seen.cyclic).toBeGreaterThan(100);
});
