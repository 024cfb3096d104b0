import fc from 'fast-check';
import { expect } from 'vitest';
import { checkEvents } from '../../src/checkers/common/check-events.js';
import { crashChecker } from '../../src/checkers/nodes/crashes/crashes.js';
import type { Checker, CheckResult } from '../../src/core/contracts/checker.js';
import type { RunEvent } from '../../src/core/history/events.js';
import { applyReasons } from '../../src/results/verdict/apply-reasons.js';
import { firstFailureOf } from '../../src/results/verdict/failure.js';
import { setAsideKnownFailures } from '../../src/results/verdict/known-findings.js';
import { type ClientFailure, ClientFailures, FAILURE_ADVICE } from '../../src/run/load/client-program/failures.js';

/** The check of a program with ten clients that has failed at these times. Each restart takes 100 ms. */
export function failedClient(kind: ClientFailure['kind'], ...timesUs: number[]): CheckResult {
  const failures = new ClientFailures(10);
  failures.onReady(0);
  for (const timeUs of timesUs) {
    failures.add({ kind, sinceUs: timeUs, timeUs, what: 'failed', output: [] });
    if (kind === 'late') continue;
    failures.onDown(timeUs);
    failures.onReady(timeUs + 100_000);
  }
  return failures.conclude(1e9) as CheckResult;
}

export function panic(timeUs: number, node = 'n1'): RunEvent {
  return { kind: 'crash', timeUs, node, cause: 'panic', reason: 'unrelated', log: [] };
}

const TROUBLE = fc.record({
  cut: fc.constantFrom(undefined, ...(['violation', 'standstill', 'events', 'time'] as const)),
  client: fc.constantFrom(undefined, ...(Object.keys(FAILURE_ADVICE) as ClientFailure['kind'][])),
  laterUs: fc.integer({ min: 1, max: 60_000_000 }),
  /** When the known crash was, as a share of the time until the last event. */
  knownAt: fc.double({ min: 0, max: 2, noNaN: true }),
  node: fc.constantFrom('n1', 'n2', 'n3'),
  judgesService: fc.boolean(),
});

/** Expects that what the checker finds in these events survives a later crash, cut-off or client failure, and a known failure. */
export async function expectToSurvive(checker: Checker, events: readonly RunEvent[]): Promise<void> {
  const endUs = events.reduce((latest, { timeUs }) => Math.max(latest, timeUs), 0);
  const [found] = (await checkEvents([[...events, panic(endUs + 3_000_000)]], [checker], 30_000)) as [CheckResult];
  expect(found.verdict, checker.name).toBe('invalid');
  const survives = fc.asyncProperty(TROUBLE, async ({ cut, client, laterUs, knownAt, node, judgesService }) => {
    const crashed = await checkEvents([[panic(Math.round(knownAt * endUs), node)]], [crashChecker()], 0);
    const checks = applyReasons([...crashed, ...(client ? [failedClient(client, endUs + laterUs)] : []), found], {
      checkers: [checker],
      cut: cut && { reason: cut, events: events.length, atUs: endUs + laterUs },
      machine: { lostUs: (fromUs, toUs) => toUs - fromUs },
    });
    const judged = setAsideKnownFailures(checks, [firstFailureOf({ checks: crashed }) ?? []].flat(), judgesService);
    expect(judged.known).toEqual([0]);
    const { verdict, anomalies } = judged.checks.at(-1) ?? {};
    expect([verdict, anomalies?.[0]], checker.name).toEqual(['invalid', found.anomalies[0]]);
  });
  await fc.assert(survives, { numRuns: 30 });
}
