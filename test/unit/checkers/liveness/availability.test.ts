import { expect, it } from 'vitest';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import { availability } from '../../../../src/checkers/liveness/availability.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { done, info, invoke, phase } from '../events.js';

async function judge(...events: RunEvent[]): Promise<CheckResult> {
  const [result] = await checkEvents([events], [availability({ recoveryMs: 1000 })], 1000);
  if (!result) throw new Error('no result');
  return result;
}

const LOAD = [phase(0, 'load'), ...done(10, 20, 1, 'write'), ...done(30, 40, 1, 'read'), phase(900, 'heal')];
const RECOVERY = phase(1000, 'recovery');
const END = [phase(2000, 'final'), ...done(2010, 2020, 1, 'read', { key: 'k' }), phase(2100, 'end')];

it('a cluster has recovered if a read and an update succeed within the time limit', async () => {
  const result = await judge(
    ...LOAD,
    RECOVERY,
    ...done(1100, 1200, 1, 'write'),
    ...done(1300, 1400, 1, 'read'),
    ...END,
  );
  expect(result.verdict).toBe('valid');
  expect(result.summary).toContain('There was no fault to recover from.');
  expect(result.facts.recoveryMs).toBe(400);
  expect(result.facts.longestOutageMs).toBe(860);
});

it('a cluster has not recovered if only reads succeed', async () => {
  const result = await judge(...LOAD, RECOVERY, invoke(1100, 2, 'write'), ...done(1300, 1400, 1, 'read'), ...END);
  expect(result.verdict).toBe('invalid');
  expect(result.anomalies[0]?.kind).toBe('not-recovered');
  expect(result.anomalies[0]?.title).toBe('no update succeeded within 1.00 s after all faults were healed at 1.000 s');
});

it.each([
  [true, 'n2', 'invalid'],
  [false, 'n2', 'unknown'],
  [false, 'n1', 'invalid'],
])(
  'an outage counts only if slow-apply has surely ended at n1: confirmed %s, %s restarted',
  async (confirmed, node, verdict) => {
    const fault = { kind: 'slow-apply', nodes: ['n1'], byMs: 100 } as const;
    const probe = { confirmed, detail: '' };
    const healed: RunEvent = { kind: 'fault', timeUs: 950_000, id: 1, nemesis: 'disk', phase: 'heal', fault, probe };
    const restarted: RunEvent = {
      ...healed,
      id: 2,
      fault: { kind: 'kill', nodes: [node] },
      probe: { confirmed: true, detail: '' },
    };
    const result = await judge(...LOAD, healed, restarted, RECOVERY, invoke(1100, 2, 'write'), ...END);
    expect(result.verdict).toBe(verdict);
  },
);

it('logs have not recovered if only polls succeed', async () => {
  const polls = done(1300, 1400, 1, 'poll').map((event) => ({ ...event, key: undefined }) as unknown as RunEvent);
  const result = await judge(...LOAD, RECOVERY, invoke(1100, 2, 'send'), ...polls, ...END);
  expect(result.anomalies[0]?.title).toContain('no update succeeded');
});

it('a cluster has not recovered if operations succeed too late', async () => {
  const late = [...done(1100, 1200, 1, 'read'), ...done(1300, 2500, 1, 'write')];
  expect((await judge(...LOAD, RECOVERY, ...late, phase(2600, 'final'))).verdict).toBe('invalid');
});

it('operations that were invoked before the end of the heal do not count', async () => {
  const early = [invoke(950, 1, 'write'), RECOVERY];
  const served = [done(0, 1100, 1, 'write')[1] as RunEvent, ...done(1200, 1250, 1, 'read')];
  const result = await judge(...LOAD, ...early, ...served, invoke(1300, 1, 'write'), phase(2100, 'final'));
  expect(result.anomalies[0]?.title).toContain('no update succeeded');
});

const WROTE = done(1200, 1300, 2, 'write');

it.each([
  ['succeeds, and no client reads again', [done(0, 1010, 1, 'read')[1] as RunEvent, ...WROTE], 'unknown'],
  ['times out, and no client invokes anything', [info(1100, 1, 'read')], 'unknown'],
  ['hangs, while idle clients only write', WROTE, 'unknown'],
  ['succeeds late, and no client invokes anything', [done(0, 1600, 1, 'read')[1] as RunEvent], 'unknown'],
  [
    'hangs, and only the second write succeeds',
    [invoke(1010, 3, 'write'), info(1100, 3, 'write'), ...WROTE],
    'unknown',
  ],
  ['hangs, and so keeps the only client', [], 'invalid'],
  ['times out late, and so keeps the only client', [info(1900, 1, 'read')], 'invalid'],
])('a read that is in flight at the heal %s', async (_, events, verdict) => {
  const result = await judge(...LOAD, invoke(950, 1, 'read'), RECOVERY, ...events, phase(2100, 'final'));
  expect(result.verdict).toBe(verdict);
});

it('a client that hangs until the final reads is not taken for a free one', async () => {
  expect((await judge(...LOAD, invoke(950, 2, 'write'), RECOVERY, ...END)).verdict).toBe('invalid');
});

it.for([
  [2, 'invalid'],
  [3, 'unknown'],
] as const)(
  'with two writes that hang and no other operation, a run of %i clients is %s',
  async ([concurrency, verdict]) => {
    const events = [...LOAD, invoke(950, 1, 'write'), invoke(960, 2, 'write'), RECOVERY, phase(2100, 'final')];
    const [result] = await checkEvents([events], [availability({ recoveryMs: 1000, concurrency })], 1000);
    expect(result?.verdict).toBe(verdict);
  },
);

it('a final read without an answer is reported even if no client has read since the heal', async () => {
  const lost = [phase(2000, 'final'), invoke(2010, 1, 'read', { key: 'k7' }), phase(2100, 'end')];
  const { anomalies } = await judge(...LOAD, RECOVERY, ...WROTE, ...lost);
  expect(anomalies.map(({ title }) => title)).toEqual([expect.stringContaining('1 final read did not succeed')]);
});

it('a kind of operation that no client invoked after the heal is not required', async () => {
  const read = done(1100, 1200, 1, 'read');
  expect((await judge(...LOAD, RECOVERY, ...read, ...END)).verdict).toBe('unknown');
  expect((await judge(...LOAD, RECOVERY, ...read, invoke(1900, 2, 'write'), ...END)).verdict).toBe('unknown');
  expect((await judge(...LOAD, RECOVERY, ...read, invoke(1400, 2, 'write'), ...END)).verdict).toBe('invalid');
});

it('the final reads do not count as reads that must succeed if clients only wrote before', async () => {
  const writes = [phase(0, 'load'), ...done(10, 20, 1, 'write'), phase(900, 'heal')];
  const late = [phase(2000, 'final'), ...done(2900, 2950, 1, 'read', { key: 'k' }), phase(3000, 'end')];
  expect((await judge(...writes, RECOVERY, ...done(1100, 1200, 1, 'write'), ...late)).verdict).toBe('valid');
});

it('a final read without an answer is reported', async () => {
  const served = [...done(1100, 1200, 1, 'write'), ...done(1300, 1400, 1, 'read')];
  const unanswered = [
    phase(2000, 'final'),
    invoke(2010, 1, 'read', { key: 'k7' }),
    info(2090, 1, 'read'),
    phase(2100, 'end'),
  ];
  const result = await judge(...LOAD, RECOVERY, ...served, ...unanswered);
  expect(result.verdict).toBe('invalid');
  expect(result.anomalies[0]?.title).toMatch(/1 final read did not succeed.*k7/);
});

it('the verdict is unknown if the history ends before or during the recovery', async () => {
  expect((await judge(...LOAD)).verdict).toBe('unknown');
  expect((await judge(...LOAD, RECOVERY, invoke(1100, 1, 'write'))).verdict).toBe('unknown');
});

it('a missing update is thin evidence only if nothing kept the clients from invoking one', async () => {
  const read = done(1100, 1200, 1, 'read');
  const reasonAfter = async (...events: RunEvent[]) =>
    (await judge(...LOAD, RECOVERY, ...read, ...events, ...END)).reason;
  expect(await reasonAfter()).toBe('thin-evidence');
  expect(await reasonAfter(invoke(1300, 2, 'read'), info(1900, 2, 'read'))).toBeUndefined();
});
