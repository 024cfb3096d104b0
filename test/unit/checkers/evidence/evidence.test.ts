import { expect, it } from 'vitest';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import { evidenceChecker } from '../../../../src/checkers/evidence/evidence.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import { LEADER_WORDS, type NodeWords } from '../../../../src/core/contracts/node-words.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { done, kill, leads, phase } from '../events.js';

const judge = (...events: RunEvent[]) => judgeAs(undefined, ...events);

async function judgeAs(words: NodeWords | undefined, ...events: RunEvent[]): Promise<CheckResult> {
  const checker = evidenceChecker({ nemeses: [{ name: 'kill', kinds: ['kill'] }], expectLeaderChange: true, words });
  const [result] = await checkEvents([events], [checker], 1000);
  if (!result) throw new Error('no result');
  return result;
}

const work = (fromMs: number) =>
  Array.from({ length: 10 }, (_, i) => done(fromMs + i * 10, fromMs + i * 10 + 5, 1, 'read')).flat();
const START = [phase(0, 'setup'), leads(5, 'n1', 1), phase(10, 'load')];

it('a run with effective faults and acknowledged operations is valid', async () => {
  const result = await judge(...START, kill(20, 1, 'inject'), leads(25, 'n2', 2), ...work(30), kill(200, 1, 'heal'));
  expect(result.verdict).toBe('valid');
  expect(result.facts).toMatchObject({ ok: 10, okDuringFaults: 10, leaderChanges: 1, kill: '1 of 1 confirmed' });
});

it('a fault of a node is not taken for one of a companion', async () => {
  const checker = evidenceChecker({ nemeses: [], expectLeaderChange: false, companions: ['tools'] });
  const ofCompanion = { ...kill(300, 2, 'inject'), fault: { kind: 'kill', nodes: ['tools'] } } as RunEvent;
  const [result] = await checkEvents([[...START, kill(20, 1, 'inject'), ...work(30), ofCompanion]], [checker], 1000);
  expect(result?.summary).toBe('Evidence: 10 acknowledged operations.');
});

it('operations without a fault in force are not enough evidence', async () => {
  const result = await judge(...START, kill(20, 1, 'inject'), leads(25, 'n2', 2), kill(28, 1, 'heal'), ...work(30));
  expect(result.verdict).toBe('unknown');
  expect(result.summary).toMatch(/\b0 operations succeeded while a fault was active/);
});

it('a fault whose probe failed makes the run unknown', async () => {
  const failed = await judge(...START, kill(20, 1, 'inject', false), leads(25, 'n2', 2), ...work(30));
  expect(failed.verdict).toBe('unknown');
  expect(failed.summary).toMatch(/no fault injected by kill was confirmed.*n1 still answers/);
});

it('a heal whose probe failed makes the run unknown', async () => {
  const result = await judge(
    ...START,
    kill(20, 1, 'inject'),
    leads(25, 'n2', 2),
    ...work(30),
    kill(200, 1, 'heal', false),
  );
  expect(result.verdict).toBe('unknown');
  expect(result.summary).toMatch(
    /could not confirm that the kill fault of kill at 0\.200 s was healed: n1 still answers/,
  );
});

it('the verdict names a nemesis without faults, a missing leader change and a run without operations', async () => {
  expect((await judge(...START, leads(25, 'n2', 2), ...work(30))).summary).toMatch(/kill never injected a fault/);
  expect((await judge(...START, ...work(30))).summary).toBe('Inconclusive: kill never injected a fault.');
  expect((await judge(...START, kill(20, 1, 'inject'), ...work(30))).summary).toMatch(
    /no leader change was seen although the faults should have deposed a leader/,
  );
  expect((await judge(...START, kill(20, 1, 'inject'), leads(25, 'n2', 2))).summary).toMatch(
    /\b0 operations succeeded in the whole run/,
  );
});

it('no leader change is demanded of faults that strike only followers', async () => {
  const cut = (from: string, ...peers: string[]) =>
    ({ ...kill(20, 1, 'inject'), fault: { kind: 'cut', links: peers.map((to) => ({ from, to })) } }) as RunEvent;
  const underN2 = (fault: RunEvent) =>
    judge(phase(0, 'setup'), leads(5, 'n2', 1), phase(10, 'load'), fault, ...work(30));
  for (const fault of [kill(20, 1, 'inject'), cut('n1', 'n2', 'n3'), cut('n2', 'n1')])
    expect(await underN2(fault)).toMatchObject({
      verdict: 'valid',
      summary: expect.stringContaining('Not tested: a leader change (no fault struck the leader).'),
    });
  expect((await underN2(cut('n2', 'n1', 'n3'))).verdict).toBe('unknown');
  // Its heartbeats still arrive.
  const links = ['n1', 'n3'].map((from) => ({ from, to: 'n2' }));
  expect((await underN2({ ...cut('n1'), fault: { kind: 'cut', links } } as RunEvent)).verdict).toBe('valid');
});

it('the verdict explains that a status without terms hides a re-election', async () => {
  const withoutTerm = { ...leads(5, 'n1', 1), status: { up: true, role: 'leader' } } as RunEvent;
  const rest = [kill(20, 1, 'inject'), ...work(30)];
  expect((await judge(withoutTerm, phase(10, 'load'), ...rest)).summary).toContain('the same node is elected again');
  expect((await judge(...START, ...rest)).summary).not.toContain('elected again');
});

it('a deposed leader that still reports to lead is no leader change', async () => {
  const result = await judge(
    ...START,
    kill(20, 1, 'inject'),
    leads(22, 'n2', 2),
    leads(24, 'n1', 1),
    leads(26, 'n2', 2),
    ...work(30),
  );
  expect(result.facts.leaderChanges).toBe(1);
});

it("the verdict uses the system's own terms", async () => {
  const words = { ...LEADER_WORDS, leader: 'primary', change: 'view change' };
  const changed = [...START, kill(20, 1, 'inject'), leads(22, 'n2', 2), leads(25, 'n3', 3), ...work(30)];
  const result = await judgeAs(words, ...changed);
  expect(result.summary).toMatch(/, 2 view changes\.$/);
  expect(result.facts).toMatchObject({ viewChanges: 2 });
  expect((await judgeAs(words, ...START, kill(20, 1, 'inject'), ...work(30))).summary).toMatch(
    /no view change was seen although the faults should have deposed a primary/,
  );
  expect((await judgeAs(words, ...work(30))).summary).toMatch(/no node ever reported a primary/);
});

it('a run in which only a small share of the operations succeeded is unknown', async () => {
  const run = [phase(0, 'setup'), phase(10, 'load'), ...work(30), phase(2010, 'heal'), phase(60_000, 'end')];
  const judgeAt = async (ratePerSecond: number, dropped = 0) => {
    const checker = evidenceChecker({ nemeses: [], expectLeaderChange: false, ratePerSecond, dropped: () => dropped });
    return (await checkEvents([run], [checker], 1000))[0];
  };
  expect((await judgeAt(200, 390))?.summary).toMatch(/could not keep up with 200 operations a second\. .* --rate 5 /);
  expect((await judgeAt(200))?.summary).not.toContain('--rate');
  expect(await judgeAt(109)).toMatchObject({ verdict: 'valid' });
  expect(await judgeAt(110)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('10 operations succeeded in the whole run, but at least 11 are needed'),
  });
});

it('with episodes, one unconfirmed injection in ten is a warning, but more of them, or a heal, make the run unknown', async () => {
  const confirmed = Array.from({ length: 10 }, (_, id) => kill(20, id, 'inject'));
  const judged = async (...failed: RunEvent[]) => {
    const checker = evidenceChecker({
      nemeses: [{ name: 'kill', kinds: ['kill'], isOptional: true }],
      expectLeaderChange: false,
    });
    const [result] = await checkEvents([[...START, ...confirmed, ...work(30), ...failed]], [checker], 1000);
    return result?.caveat ?? result?.verdict;
  };
  expect(await judged(kill(200, 11, 'inject', false))).toBe('warning');
  expect(await judged(kill(200, 11, 'inject', false), kill(200, 12, 'inject', false))).toBe('unknown');
  expect(await judged(kill(200, 1, 'heal', false))).toBe('unknown');

  const events = [...START, ...confirmed, ...work(30), kill(200, 11, 'inject', false)];
  const ofSchedule = (repeatsEpisodes: boolean) =>
    evidenceChecker({ nemeses: [], repeatsEpisodes, expectLeaderChange: false });
  const results = await checkEvents([events], [ofSchedule(true), ofSchedule(false)], 1000);
  expect(results.map(({ verdict }) => verdict)).toEqual(['valid', 'unknown']);
});
