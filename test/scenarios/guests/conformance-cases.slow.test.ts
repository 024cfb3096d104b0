import { describe, expect, it } from 'vitest';
import { raftSteps } from '../../../src/core/contracts/raft-steps.js';
import { withNemesisOptions } from '../../../src/core/contracts/scenario-steps.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { CONFORMANCE_CASES, stepsByLot } from '../../../src/scenarios/conformance/index.js';
import { caseSteps, playCase, playSteps } from '../../support/cases.js';

const server = (mistake = 'none') => ({ system: 'tcp-raft', systemOptions: { mistake } });

/** This server has one connection to a peer, sends its entries with each heartbeat, and has no pre-votes or snapshots. */
const OUT_OF_REACH = /overtaken|heartbeat-at|pre-vote|snapshot|compaction/;

describe('a server without a trace', () => {
  it.each([3, 4, 5])(
    'fails no case of %i nodes if it is correct, and reaches nine in ten of the others',
    async (nodes) => {
      const names = CONFORMANCE_CASES.filter(
        (each) => each.nodes === nodes && !each.needs.includes('remove-member'),
      ).map(({ name }) => name);
      const steps = names
        .flatMap(caseSteps)
        .map((step, at) => withNemesisOptions(step, { episode: String(at + 1), unreached: 'allowed' }));
      const { verdict, cases = [] } = await playSteps(server(), steps);
      const having = (result: string) => cases.filter((each) => each.result === result).map(({ name }) => name);
      expect([verdict, cases.map(({ name }) => name)]).toEqual(['valid', names]);
      expect(having('passed').filter((name) => OUT_OF_REACH.test(name))).toEqual([]);
      expect(having('ruled-out')).toEqual(names.filter((name) => name.includes('pre-vote')));
      expect(having('passed').length).toBeGreaterThanOrEqual(
        Math.floor(0.9 * names.filter((name) => !OUT_OF_REACH.test(name)).length),
      );
    },
  );

  it.each([
    ['votes-twice', 'one-vote'],
    ['no-own-vote', 'own-vote'],
    ['heartbeat-clears-vote', 'vote-after-heartbeat'],
    ['forgets-vote', 'vote-after-crash'],
    ['no-folder-sync', 'vote-after-power-failure'],
    ['forgets-term', 'term-after-crash'],
    ['compares-only-terms', 'shorter-log'],
    ['compares-only-lengths', 'longer-older-log'],
    ['half-is-enough', 'half-of-the-votes'],
    ['half-elects', 'half-of-the-votes'],
    ['half-is-enough', 'commit-by-half'],
    ['counts-unsynced-self', 'entry-of-leader'],
    ['keeps-votes', 'votes-of-two-terms'],
    ['counts-old-votes', 'late-vote-at-candidate'],
    ['obeys-old-leaders', 'deposed-leader'],
    ['obeys-old-leaders', 'late-entries-at-follower'],
    ['commits-old-terms', 'figure-8'],
    ['ignores-previous-term', 'previous-term'],
    ['commits-before-check', 'previous-term'],
    ['keeps-conflicts', 'replaced-entries'],
    ['answers-by-index', 'replaced-entries'],
    ['acknowledges-own-log', 'longer-log-of-follower'],
    ['acknowledges-whole-log', 'entry-after-acknowledgement'],
    ['keeps-match', 'reelected-leader'],
    ['counts-old-acknowledgements', 'late-acknowledgement-of-replaced-entries'],
    ['reads-locally', 'read-at-deposed-leader'],
    ['reads-locally', 'read-at-new-leader'],
    ['reads-locally', 'read-with-minority'],
  ])('that makes the mistake %s fails the case %s', async (mistake, name) => {
    const { verdict, cases: results } = await playCase(server(mistake), name);
    expect([verdict, results?.[0]?.result]).toEqual(['invalid', 'failed']);
  });
});

it.each([
  ['unknown', 'unknown'],
  ['allowed', 'valid'],
])('a step that stalls is named with its reason, and with unreached=%s its run is %s', async (unreached, wanted) => {
  const steps = raftSteps('S1 commits 1 with S2; S3 is elected by S2');
  const { verdict, cases, checks } = await playSteps(
    server(),
    steps.map((step) => withNemesisOptions(step, { unreached })),
  );
  expect(verdict).toBe(wanted);
  expect(cases).toMatchObject([{ result: 'not-reached', step: 'S3 is elected by S2', reason: 'S3 is refused' }]);
  expect(checks.find(({ checker }) => checker === 'evidence')?.summary).toContain('stalled at "S3 is elected by S2"');
});

it('a script that begins with "try" does not pass if every step stalls', async () => {
  expect((await playSteps(server(), raftSteps('try; S2 replicates to S3; release'))).verdict).toBe('unknown');
});

it.each([
  ['none', { result: 'passed' }, 'valid'],
  ['half-elects', { result: 'not-reached', departure: 'BecomeLeader' }, 'unknown'],
])('with the mistake %s, a script that shows no harm has %j', async (mistake, result, verdict) => {
  const steps = raftSteps('S2 asks S4 for a vote', { rules: ['BecomeLeader'] });
  expect(await playSteps(server(mistake), steps)).toMatchObject({ verdict, cases: [result] });
});

it('a rule that no message can depart from is refused, because the script would always pass', async () => {
  const steps = raftSteps('S2 times out', { rules: ['BecomLeader' as never] });
  await expect(playSteps(server(), steps)).rejects.toThrow(/must be some of .*BecomeLeader/);
});

it('a node that obeys a deposed leader is caught even if that leader has the longer log', async () => {
  const steps = caseSteps('deposed-leader').map((step) => {
    const script = String(step.options.script).replace('S2 is elected', 'write 4 at S1; $&');
    return withNemesisOptions(step, { script });
  });
  const { cases } = await playSteps({ ...server(), systemOptions: { mistake: 'obeys-old-leaders', batch: 2 } }, steps);
  expect(cases?.[0]?.result).toBe('failed');
});

it('Figure 8 finds the size of a batch that is no power of two', async () => {
  const { cases } = await playCase(
    { system: 'tcp-raft', systemOptions: { mistake: 'commits-old-terms', batch: 100 } },
    'figure-8',
  );
  expect(cases?.[0]?.result).toBe('failed');
});

it.each([
  [1, 5],
  [500, 1],
])(
  'a script that stalls after %i entries, which the leader keeps resending, has this many attempts: %i',
  async (entries, times) => {
    const script = `S1 commits ${entries} with S2; S3 is elected by S2`;
    let [attempts, wasElecting] = [0, false];
    const onEvent = (event: RunEvent): void => {
      if (event.kind !== 'fault' || event.phase !== 'inject' || event.fault.kind !== 'cut') return;
      const isElecting = /is elected/.test(event.fault.step ?? '');
      if (isElecting && !wasElecting) attempts++;
      wasElecting = isElecting;
    };
    const { cases } = await playSteps(server(), raftSteps(script), { onEvent });
    expect([cases?.[0]?.result, attempts]).toEqual(['not-reached', times]);
  },
);

it('pre-votes that the mapping lacks rule no case out', async () => {
  const { cases } = await playSteps(server('unmarked-pre-votes'), caseSteps('late-pre-vote'));
  expect(cases).toMatchObject([
    { result: 'not-reached', reason: expect.stringContaining('pre-votes that the mapping') },
  ]);
});

it('a script is ruled out only if each of its ways needs a missing feature', async () => {
  const impossible = 'hold the pre-vote from S2 to S3';
  const resultOf = async (script: string) => (await playSteps(server(), raftSteps(script))).cases?.[0]?.result;
  expect(await resultOf(impossible)).toBe('ruled-out');
  const futile = 'write 1 at S1; S1 sends only heartbeats to S2';
  expect(await resultOf(futile)).toBe('not-reached');
  expect(await resultOf(`${futile}; or; ${impossible}`)).toBe('not-reached');
  expect(await resultOf(`S1 commits 500 with S2; S3 is elected by S2; or; ${impossible}`)).toBe('not-reached');
});

it.each([3, 5])('steps by lot elect many leaders among %i correct servers', async (nodes) => {
  const { verdict, cases } = await playSteps(server(), stepsByLot(nodes, ['kill', 'power', 'pause']));
  expect(verdict).toBe('valid');
  expect(cases?.[0]?.elections).toBeGreaterThanOrEqual(15);
});
