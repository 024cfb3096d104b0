import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { crashChecker } from '../../../../../src/checkers/nodes/crashes/crashes.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { CrashEvent, Excuse, RunEvent } from '../../../../../src/core/history/events.js';
import { upgradeEvent } from '../../../../../src/results/store/upgrade/events.js';
import { setAsideKnownFailures } from '../../../../../src/results/verdict/known-findings.js';
import { kill } from '../../events.js';

async function judge(...events: RunEvent[]): Promise<CheckResult> {
  const [result] = await checkEvents([events], [crashChecker()], 1000);
  if (!result) throw new Error('no result');
  return result;
}

const crash = (atMs: number, given: Partial<CrashEvent> = {}): CrashEvent => ({
  kind: 'crash',
  timeUs: atMs * 1000,
  node: 'n3',
  cause: 'exit',
  exitCode: 2,
  log: ['panic: index out of range', 'goroutine 1 [running]:'],
  ...given,
});

describe('the checker of crashes', () => {
  it('gives no tick to nodes that never answered', async () => {
    expect((await judge()).caveat).toBe('not-judged');
    expect((await judge({ kind: 'status', timeUs: 0, node: 'n1', status: { up: true } })).caveat).toBeUndefined();
  });

  it('is valid if no node ended by itself, whatever the faults did', async () => {
    expect(await judge(kill(10, 1, 'inject'), kill(20, 1, 'heal'))).toMatchObject({ verdict: 'valid', anomalies: [] });
  });

  it('is invalid if a node exits by itself; the story has the time, the log and the faults near it', async () => {
    const reason = 'panic: index out of range';
    const long = [kill(10, 1, 'inject'), kill(9000, 1, 'heal'), kill(9500, 2, 'inject'), kill(10_500, 2, 'heal')];
    const result = await judge(...long, crash(12_310, { reason }), kill(12_400, 3, 'inject'));
    expect(result).toMatchObject({
      verdict: 'invalid',
      summary: 'n3 exited by itself with code 2 at 12.310 s: panic: index out of range.',
      anomalies: [{ kind: 'unexpected-exit', nodes: ['n3'], fromUs: 12_310_000 }],
    });
    expect(result.anomalies[0]?.story).toEqual([
      'Faults within 2 s of the crash: kill of n1 from 9.500 s to 10.500 s, kill of n1 from 12.400 s on.',
      'Log of n3:\npanic: index out of range\ngoroutine 1 [running]:',
    ]);
  });

  it('quotes the last line of a node that exits without a panic', async () => {
    const { summary } = await judge(crash(500, { exitCode: 1, log: ['starting', 'segment 5 should begin at 2'] }));
    expect(summary).toBe(
      'n3 exited by itself with code 1 at 0.500 s, after it had logged "segment 5 should begin at 2".',
    );
  });

  it('quotes the line before an abort, but says that it cannot tell the cause', async () => {
    const log = ['starting', 'isolated for 20 elections', 'was killed by SIGABRT', 'at libc.so.6+0x8aeec'];
    const { exitCode: _, ...abort } = crash(500, { cause: 'crash', reason: 'it was killed by SIGABRT', log });
    expect(await judge(abort)).toMatchObject({
      summary: 'n3 crashed at 0.500 s: it was killed by SIGABRT, after it had logged "isolated for 20 elections".',
      anomalies: [
        {
          place: 'an unknown cause (SIGABRT)',
          formerPlaces: expect.arrayContaining(['isolated for elections']),
          story: expect.arrayContaining([expect.stringContaining('cannot tell the cause')]),
        },
      ],
    });
  });

  it('is invalid if a node panics and continues', async () => {
    const { exitCode: _, ...panic } = crash(500, { cause: 'panic', reason: 'panic: no' });
    expect(await judge(panic)).toMatchObject({ verdict: 'invalid', summary: 'n3 panicked at 0.500 s: panic: no.' });
  });

  it.each([
    ['never-ready', 1, 'n3 ended with code 1 before it ever answered at 0.500 s'],
    ['killed', 137, 'n3 was ended from outside with code 137 (SIGKILL) at 0.500 s'],
    ['no-memory', 137, 'n3 ended with code 137 (SIGKILL) for lack of memory at 0.500 s'],
    ['no-space', 1, 'n3 ended with code 1 for lack of disk space at 0.500 s'],
  ] as const)('a node that others ended (%s) says nothing about the system', async (cause, exitCode, said) => {
    const result = await judge(crash(500, { cause, exitCode }));
    expect(result).toMatchObject({ verdict: 'unknown', anomalies: [] });
    expect(result.summary).toContain(said);
  });

  it('counts what was excused, and says so', async () => {
    const note = (excuse: Excuse): RunEvent => upgradeEvent({ kind: 'note', timeUs: 0, text: 'n1 stopped', excuse });
    const result = await judge(note('bad-disk'), note('no-member'), note('bad-disk'));
    expect(result).toMatchObject({ verdict: 'valid', facts: { excused: 3 } });
    expect(result.marked).toMatchObject([{ reason: 'bad-disk', nodes: ['n1'], times: 2 }, { reason: 'no-member' }]);
    expect(result.summary).toContain(
      'Not counted as violations: 2 stops or panics on a bad disk, 1 stop or panic of a removed or empty member.',
    );
  });

  it('quotes the exception of an excused exit, and not the end of its trace', async () => {
    const exception = ['Caused by: java.io.IOException: Input/output error', '\tat kv.Log.flush(Log.java:9)'];
    const exit = crash(1, { exception, log: [...exception, '\t... 10 more'] });
    const result = await judge({ kind: 'note', timeUs: 1000, text: 'n3 stopped', excuse: 'bad-disk', crash: exit });
    expect(result.marked).toMatchObject([{ message: exception[0] }]);
  });

  it('marks a panic that repeats an excused assertion, and counts any other crash beside it', async () => {
    const said = {
      kind: 'assertion',
      timeUs: 0,
      node: 'n3',
      type: 'Unreachable',
      outcome: 'false',
      message: 'store reset',
      excuse: 'bad-disk',
    } as const;
    const result = await judge(said, crash(1, { reason: 'panic: store reset' }), crash(2));
    expect(result).toMatchObject({ anomalies: [{ fromUs: 2000 }], marked: [{ reason: 'bad-disk', fromUs: 1000 }] });
  });

  it('gives a signal the same name on each backend, and still knows the name that it had in Docker', async () => {
    const { exitCode: _, ...simulated } = crash(1, { cause: 'crash', reason: 'it was killed by SIGSEGV', log: [] });
    const real = await judge(crash(1, { exitCode: 139, log: [] }));
    for (const { anomalies } of [await judge(simulated), real])
      expect(anomalies).toMatchObject([{ kind: 'panic', place: 'an unknown cause (SIGSEGV)' }]);
    expect(setAsideKnownFailures([real], [{ rule: 'unexpected-exit', checker: 'crashes' }])).toMatchObject({
      known: [0],
      checks: [{ verdict: 'valid', marked: [{ reason: 'known' }] }],
    });
  });

  it('lets a known failure of an unknown cause cover only its own crash', async () => {
    const [own, other] = await Promise.all([1, 2].map((atMs) => judge(crash(atMs, { exitCode: 1, log: [] }))));
    const entry = { rule: 'unexpected-exit', checker: 'crashes', place: 'an unknown cause (exit code 1)' };
    const knownIn = (check: typeof own) =>
      setAsideKnownFailures(check ? [check] : [], [{ ...entry, example: own?.summary }]).known;
    expect([knownIn(own), knownIn(other)]).toEqual([[0], []]);
  });

  it('dates a fault by its beginning, as the headline does, and not by its probe', async () => {
    const [fault, probe] = [{ kind: 'disk-slow', nodes: ['n3'], byMs: 500 } as const, { confirmed: true, detail: '' }];
    const slow = {
      kind: 'fault',
      beganUs: 2e6,
      timeUs: 4e6,
      id: 1,
      nemesis: 'disk',
      phase: 'inject',
      fault,
      probe,
    } as const;
    expect((await judge(crash(2500), slow)).anomalies[0]?.story[0]).toContain(
      'disk-slow of n3 (nemesis disk) from 2.000 s on',
    );
  });

  it('ignores nodes that were traitors at any time', async () => {
    const turn = (atMs: number, phase: 'inject' | 'heal'): RunEvent => ({
      kind: 'fault',
      timeUs: atMs * 1000,
      id: 1,
      nemesis: 'byzantine',
      phase,
      fault: { kind: 'byzantine', nodes: ['n3'], behaviour: 'silent', against: [] },
      probe: { confirmed: true, detail: '' },
    });
    const events = [turn(1, 'inject'), crash(2), turn(3, 'heal'), crash(4)];
    expect(await judge(...events)).toMatchObject({ verdict: 'valid' });
    expect(await judge(...events, crash(5, { node: 'n1' }))).toMatchObject({ verdict: 'invalid' });
  });
});
