import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import { linearizability } from '../../../../src/checkers/history/linearizability/checker.js';
import { crashChecker } from '../../../../src/checkers/nodes/crashes/crashes.js';
import { MARK_REASONS, type MarkReason } from '../../../../src/core/contracts/marks.js';
import { applyReasons } from '../../../../src/results/verdict/apply-reasons.js';
import { firstFailureOf } from '../../../../src/results/verdict/failure.js';
import { setAsideKnownFailures } from '../../../../src/results/verdict/known-findings.js';
import { EXCUSE_RULES } from '../../../../src/results/verdict/reasons.js';
import { caveatRows } from '../../../../src/results/words/describe-caveats.js';
import { huntChecks } from '../../../support/hunt-checks.js';
import { failedClient, panic } from '../../../support/later-trouble.js';
import type { ReasonCase } from '../../../support/reason-case.js';
import { done } from '../../checkers/events.js';
import { OF_CLIENTS } from './reasons/clients.js';
import { commandAfterRemoval, OF_CRASHES } from './reasons/crashes.js';
import { OF_REPLICAS } from './reasons/replicas.js';
import { KNOWN_PANIC, OF_RUNS, outage } from './reasons/runs.js';

const CASES: Record<MarkReason, ReasonCase> = { ...OF_CRASHES, ...OF_REPLICAS, ...OF_CLIENTS, ...OF_RUNS };

describe.each(MARK_REASONS)('the reason %s', (reason) => {
  const isMarked = ({ marked = [] }: { marked?: readonly { reason: string }[] }) =>
    marked.some((finding) => finding.reason === reason);

  it("has its effect, and reaches a hunt's summary", async () => {
    const checks = applyReasons(await CASES[reason].hit(), {});
    const { effect } = EXCUSE_RULES[reason];
    expect(checks.find(isMarked), JSON.stringify(checks.map(({ summary }) => summary))).toMatchObject({
      verdict: effect === 'inconclusive' ? 'unknown' : 'valid',
      ...(effect === 'unproven' && { caveat: 'warning' }),
    });
    const { record, lines, verboseLines } = await huntChecks([
      checks.filter(isMarked).map((check) => ({ ...check, checker: 'mine' })),
    ]);
    expect(record.caveats?.counts).toContainEqual(
      expect.objectContaining({ reason, example: expect.objectContaining({ runId: expect.any(String) }) }),
    );
    expect(lines.join(' ')).toMatch(/\d+ findings? to review|to review: |, as expected/);
    const said = verboseLines.filter((line) => /^to review:|, as expected$/.test(line)).join();
    const isExpected = caveatRows(record.caveats).expected.some((row) => row.reason === reason);
    expect(said).toContain(isExpected ? 'as expected' : EXCUSE_RULES[reason].because);
    expect(said).not.toMatch(/“[a-z]+(-[a-z]+)+”/);
  });

  it('does not cover its near miss', async () => {
    const checks = applyReasons(await CASES[reason].nearMiss(), {});
    expect(checks.filter(isMarked)).toEqual([]);
    expect(checks.map(({ verdict }) => verdict)).toContain('invalid');
  });
});

it.each([
  [1, { verdict: 'valid', caveat: 'not-judged' }],
  [139, { verdict: 'invalid' }],
])('the only test command, which exits with %i while its node is removed, is %j', async (code, expected) => {
  expect(await commandAfterRemoval(false, code)()).toMatchObject([expected]);
});

describe('an outage at 200 s', () => {
  it.each([1000, 199_000])('is no consequence of a known stale read at %i ms', async (atMs) => {
    const events = [1, 2].flatMap((value) => done(10 * value, 10 * value + 1, 0, 'write', { value }));
    const stale = done(atMs, atMs + 1, 0, 'read', { value: 1 });
    const checks = await checkEvents([[...events, ...stale]], [linearizability({ model: 'cas-register' })], 10_000);
    const judged = setAsideKnownFailures([...checks, ...(await outage())], [firstFailureOf({ checks }) ?? []].flat());
    expect(judged.checks.map(({ verdict }) => verdict)).toEqual(['valid', 'invalid']);
  });

  it('is a consequence of an early known crash if that node is still down', async () => {
    const checks = [...(await checkEvents([[panic(1)]], [crashChecker()], 0)), ...(await outage([panic(1)]))];
    expect(setAsideKnownFailures(checks, [KNOWN_PANIC]).checks[1]?.marked).toMatchObject([{ reason: 'after-known' }]);
  });

  it.each([
    [1, 'invalid'],
    [5, 'unknown'],
  ])('with late answers to %i of ten clients is %s', async (times, verdict) => {
    const client = failedClient('late', ...Array<number>(times).fill(205e6));
    expect(applyReasons([...(await outage()), client], {})[0]?.verdict).toBe(verdict);
  });

  it.each([
    [0, 'invalid'],
    [1, 'unknown'],
  ])('in a run of an older release, with %i failures of the client after the load, is %s', async (after, verdict) => {
    const client = { ...failedClient('late'), facts: { lapses: 1, lapsesAfterLoad: after, contradictions: 0 } };
    expect(applyReasons([...(await outage()), client], {})[0]?.verdict).toBe(verdict);
  });
});
