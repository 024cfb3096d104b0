import { expect } from 'vitest';
import { pbftCheckers } from '../../../../src/conformance/pbft/checkers.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { TraceEvent } from '../../../../src/core/history/trace.js';
import { eventsOf, type Line, NODES, nodeByNode, orders, STARTS, WINDOW } from './trace.js';

const SETTINGS = { authentication: 'signatures', logWindow: WINDOW } as const;

export async function judgeEvents(
  events: readonly TraceEvent[],
  inOrder: boolean,
  nodes: readonly string[] = NODES,
): Promise<CheckResult> {
  const checker = pbftCheckers({ nodes, inOrder }, SETTINGS)[0];
  for (const event of events) checker.observe(event);
  return checker.conclude(1000);
}

export const judge = (lines: readonly Line[], inOrder = true): Promise<CheckResult> =>
  judgeEvents(eventsOf(lines), inOrder);

/** All replicas executed sequence numbers 1 to 3 in view 0, and checkpoint 2 is stable. */
export const BEGINNING: readonly Line[] = [...STARTS, ...orders(1), ...orders(2), ...orders(3)];

const kinds = ({ anomalies }: CheckResult) => [...new Set(anomalies.map(({ kind }) => kind))];

/** Expects that these lines break no rule, both in their real order and sorted by node. */
export async function holds(...lines: readonly Line[]): Promise<void> {
  const events = eventsOf([...BEGINNING, ...lines]);
  const results = [
    await judgeEvents(events, true),
    await judgeEvents(events, false),
    await judgeEvents(nodeByNode(events), false),
    await judgeEvents(nodeByNode(events, [...NODES].reverse()), false),
  ];
  for (const result of results) {
    expect(result.anomalies.map(({ title }) => title)).toEqual([]);
    expect(result.verdict).toBe('valid');
  }
}

/** The rules that each check finds broken, for the events in their real order and in three other readings. */
async function readings(lines: readonly Line[]): Promise<{ safety: string[]; steps: string[] }[]> {
  const ends = NODES.map((node): Line => [node, { name: 'Turn', behaviour: null }]);
  const events = eventsOf([...BEGINNING, ...lines, ...ends]);
  const orders = [events, events, nodeByNode(events), nodeByNode(events, [...NODES].reverse())];
  return Promise.all(
    orders.map(async (order, position) => {
      const checkers = pbftCheckers({ nodes: NODES, inOrder: position === 0 }, SETTINGS);
      for (const event of order) for (const checker of checkers) checker.observe(event);
      const [safety = [], steps = []] = await Promise.all(
        checkers.map(async (each) => kinds(await each.conclude(1000))),
      );
      return { safety, steps };
    }),
  );
}

/** Expects that these lines break exactly these rules, the most serious first, and that no reading of them passes. */
export async function breaks(rules: string | string[], ...lines: readonly Line[]): Promise<void> {
  const all = await readings(lines);
  expect(all[0]?.safety).toEqual([rules].flat());
  for (const { safety, steps } of all) expect([...safety, ...steps]).not.toEqual([]);
}

/** Expects that `pbft-steps` refuses these lines by this rule, in whichever order the events are read. */
export async function refuses(rule: string, ...lines: readonly Line[]): Promise<void> {
  for (const { steps } of await readings(lines)) expect(steps).toContain(rule);
}
