import { describe, expect, it } from 'vitest';
import { raftSteps, SCRIPT_FAULTS } from '../../../src/core/contracts/raft-steps.js';
import { withNemesisOptions } from '../../../src/core/contracts/scenario-steps.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { type Catalogue, findPlugin } from '../../../src/run/catalogue/catalogue.js';
import { CONFORMANCE_CASES, type ConformanceCase, stepsByLot } from '../../../src/scenarios/conformance/index.js';
import { canMake, DESIGNS, type Design } from '../../bench/suite/designs.js';
import { playCases } from '../../bench/suite/matrix.js';
import { caseCatalogue, caseSteps, playSteps, switchRaft } from '../../support/cases.js';
import { lacksSupervisor } from '../../support/native.js';
import { sized } from '../../support/nightly.js';
import { lacksGo } from '../../support/requirements.js';

const cannotRun = (await lacksGo()) || (await lacksSupervisor());

const caseNamed = (name: string) => CONFORMANCE_CASES.find((each) => each.name === name) as ConformanceCase;
const designNamed = (name: string) => DESIGNS.find((each) => each.name === name) as Design;

function catalogueWith(fields: Partial<System>): Catalogue {
  const system = { ...findPlugin('system', 'switch-raft', caseCatalogue.systems), ...fields };
  return { ...caseCatalogue, systems: new Map([[system.name, system]]) };
}

/** Cells of the matrix that use each witness, and each step beyond Figure 2. `npm run bench -- suite` plays all. */
const SAMPLE = [
  ['paper', 'vote-after-crash'],
  ['paper', 'half-of-the-votes'],
  ['paper', 'deposed-leader'],
  ['paper', 'late-vote-request-at-follower'],
  ['paper', 'overwritten-change'],
  ['paper', 'interrupted-snapshot'],
  ['etcd', 'truncation-during-sync'],
  ['etcd', 'read-at-slow-leader'],
  ['etcd', 'leaving-leader-after-joint'],
  ['hashicorp', 'heartbeat-at-deposed-leader'],
  ['hashicorp', 'lease-with-slow-clock'],
  ['hashicorp', 'vote-of-removed-node'],
  ['leases', 'lease-after-restart'],
  ['leases', 'lease-after-failed-transfer'],
  ['leases', 'retry-after-snapshot'],
  ['leases', 'old-snapshot'],
  ['etcd', 'vote-of-promoted-node'],
  ['etcd', 'return-by-snapshot'],
] as const;

/** The results of seeds up to the first with the wanted one, so that no test needs a lucky seed. A correct server has no violation. */
async function resultsUntil(
  wanted: string,
  cell: [ConformanceCase[], Design, string],
  cluster?: 'used',
): Promise<unknown[]> {
  const results: unknown[] = [];
  while (results.length < 4 && !results.includes(wanted)) {
    const { rows, violations } = await playCases(...cell, results.length + 1, cluster);
    if (cell[2] === 'none') expect(violations).toEqual([]);
    results.push(rows[0]?.result);
  }
  return results;
}

async function expectCaught(played: ConformanceCase, design: Design, mistake: string, cluster?: 'used'): Promise<void> {
  const results = await resultsUntil('failed', [[played], design, mistake], cluster);
  expect(results).toContain('failed');
  expect(results).not.toContain('passed');
}

describe.skipIf(cannotRun)('a server that only its messages and clients show', () => {
  it('fails no case if it is correct, and passes nine in ten', async () => {
    let open = CONFORMANCE_CASES;
    for (let seed = 1; seed <= 3 && open.length > 0.1 * CONFORMANCE_CASES.length; seed++) {
      const { rows, violations } = await playCases(open, designNamed('etcd'), 'none', seed);
      expect(violations).toEqual([]);
      open = rows.filter(({ result }) => result !== 'passed').map(({ name }) => caseNamed(name));
    }
    expect(open.length).toBeLessThanOrEqual(0.1 * CONFORMANCE_CASES.length);
  });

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
    ['credits-whole-log', 'entry-after-acknowledgement'],
    ['reads-locally', 'read-at-deposed-leader'],
    ['reads-locally', 'read-at-new-leader'],
    ['reads-locally', 'read-with-minority'],
  ])('that makes the mistake %s fails the case %s', async (mistake, name) => {
    const design = DESIGNS.find((each) => canMake(each, mistake, caseNamed(name))) as Design;
    await expectCaught(caseNamed(name), design, mistake);
  });

  it.each<[string, number, string, string]>([
    ['waits-for-tick', 0, 'half-is-enough', 'commit-by-half'],
    ...sized<[string, number, string, string][]>([], [['pre-vote', 0, 'half-elects', 'half-of-the-votes']]),
    ['no-op', 1, 'keeps-match', 'reelected-leader'],
    ['no-op', 2, 'counts-old-acknowledgements', 'late-acknowledgement-of-replaced-entries'],
  ])(
    'of the design %s, with batches of %i and the mistake %s, fails %s on a used cluster',
    (design, batch, mistake, name) => expectCaught(caseNamed(name), { name: design, design, batch }, mistake, 'used'),
  );

  it('is seen to lead although it sends nothing until its next tick', async () => {
    const server = await switchRaft({ design: 'waits-for-tick', mistake: 'half-elects' });
    const { cases } = await playSteps(server, raftSteps('S2 asks S4 for a vote; S2 does not lead'));
    expect(cases).toMatchObject([{ result: 'departed', departure: 'S2 does not lead' }]);
  });

  describe('whose adapter declares that all nodes but one elect, and two commit', () => {
    const flexible = { name: 'flexible', design: 'flexible', batch: 0 };

    it('gets cases that fit those quorums', async () => {
      const names = ['commit-by-minority', 'votes-of-two-terms', 'reelected-leader'];
      const { rows, violations } = await playCases(names.map(caseNamed), flexible, 'none', 1);
      expect([violations, rows.map(({ result }) => result)]).toEqual([[], ['passed', 'passed', 'ruled-out']]);
      const mistaken = await resultsUntil('departed', [[caseNamed('votes-of-two-terms')], flexible, 'keeps-votes']);
      expect(mistaken).toContain('departed');
      expect(mistaken).not.toContain('passed');
    });

    it.each([
      ['write 1 at S1; S1 replicates to S5; S1 has committed nothing', 'ruled-out', '2 nodes may commit'],
      ['S3 is elected by S4 and S5', 'not-reached', '4 nodes must elect'],
    ])('has the script "%s" %s', async (script, result, why) => {
      const { cases } = await playSteps(await switchRaft({ design: 'flexible' }), raftSteps(script));
      expect(cases).toMatchObject([{ result, reason: `by the adapter's quorums, ${why}` }]);
    });
  });

  it.each([...SAMPLE, ...sized([], [['etcd', 'figure-8'] as const])])(
    'of the design %s fails the case %s with its mistake, and passes it without',
    async (design, name) => {
      const [own, played] = [designNamed(design), caseNamed(name)];
      const [mistake = ''] = played.mistakes;
      expect(canMake(own, mistake, played)).toBe(true);
      await expectCaught(played, own, mistake);
      expect(await resultsUntil('passed', [[played], own, 'none'])).toContain('passed');
    },
  );

  it.each([
    ['compares-only-terms', 'S1 commits 1 with S2; S3 asks S2 for a vote', 'S2 has refused S3'],
    ['half-elects', 'S2 asks S4 for a vote', 'S2 does not lead'],
    ['obeys-old-leaders', 'hold a new entry from S1 to S2; S3 is elected by S2; release', 'S2 has rejected S1'],
    ['commits-alone', 'hold a new entry from S1 to S2', 'S1 has committed nothing'],
    ['commits-alone', 'write 1 at S1', 'S1 has not acknowledged the update'],
  ])('with the mistake %s does not pass "%s; %s"', async (mistake, situation, witness) => {
    const steps = raftSteps(`${situation}; ${witness}`);
    const { verdict, cases: [result] = [] } = await playSteps(await switchRaft({ mistake }), steps);
    // The messages may already prove a violation.
    if (verdict !== 'invalid') expect([verdict, result?.departure]).toEqual(['unknown', witness]);
    expect(result?.result).not.toBe('passed');
  });

  it.each([
    ['takes-earlier-term', 'late-vote-request-at-follower', 'S1 keeps its term'],
    ['acknowledges-snapshot-before-sync', 'snapshot-during-sync', 'S3 has acknowledged nothing'],
  ])('with the mistake %s does not pass %s even without its harm, because of "%s"', async (mistake, name, witness) => {
    const played = caseNamed(name);
    const script = played.script.split('; or; ').map((way) => way.replace(/then;.*/s, ''));
    const { rows } = await playCases(
      [{ ...played, script: script.join('; or; '), specifiedBy: [] }],
      designNamed('paper'),
      mistake,
      1,
    );
    // The messages may already prove a violation.
    if (rows[0]?.result !== 'failed') expect(rows).toMatchObject([{ result: 'departed', departure: witness }]);
    expect(rows[0]?.result).not.toBe('passed');
  });

  it.each([
    ['S2 has refused S3', 'no request of S3 has reached S2'],
    ['S2 has rejected S1', 'no request of an earlier term has reached S2'],
    ['S1 has committed nothing', 'no message has shown S1 as a leader with an uncommitted entry'],
    ['S2 does not lead', 'S2 has asked for no vote'],
    ['S2 still leads', 'S2 has stepped down'],
    ['S2 has got a snapshot', 'S2 has got no snapshot that Assay could see'],
    ['S1 was behind', 'S1 knew of all commits'],
    ['S2 has answered the read', 'S2 has not served the read'],
  ])('does not pass "%s" if it never stood before that decision', async (witness, reason) => {
    const steps = raftSteps(`S1 sends a heartbeat; S1 sends a heartbeat; ${witness}`);
    expect((await playSteps(await switchRaft(), steps)).cases).toMatchObject([
      { result: 'not-reached', step: witness, reason },
    ]);
  });

  it.each([
    ['unknown', 'unknown'],
    ['allowed', 'valid'],
  ])(
    'has a step that stalls named with its reason, and with unreached=%s a run that is %s',
    async (unreached, wanted) => {
      const steps = raftSteps('S1 commits 1 with S2; S3 is elected by S2');
      const { verdict, cases, checks } = await playSteps(
        await switchRaft(),
        steps.map((step) => withNemesisOptions(step, { unreached })),
      );
      expect(verdict).toBe(wanted);
      expect(cases).toMatchObject([{ result: 'not-reached', step: 'S3 is elected by S2', reason: 'S3 is refused' }]);
      expect(checks.find(({ checker }) => checker === 'evidence')?.summary).toContain(
        'stalled at "S3 is elected by S2"',
      );
    },
  );

  it('does not pass a script that begins with "try" if every step stalls', async () => {
    expect((await playSteps(await switchRaft(), raftSteps('try; S2 replicates to S3; release'))).verdict).toBe(
      'unknown',
    );
  });

  it.each([
    ['none', { result: 'passed' }, 'valid'],
    ['half-elects', { result: 'departed', departure: 'BecomeLeader' }, 'unknown'],
  ])('with the mistake %s has, for a script that shows no harm, %j', async (mistake, result, verdict) => {
    const steps = raftSteps('S2 asks S4 for a vote', { rules: ['BecomeLeader'] });
    expect(await playSteps(await switchRaft({ mistake }), steps)).toMatchObject({ verdict, cases: [result] });
  });

  it('is caught obeying a deposed leader even if that leader has the longer log', async () => {
    const steps = caseSteps('deposed-leader').map((step) => {
      const script = String(step.options.script).replace('S2 is elected', 'write 4 at S1; $&');
      return withNemesisOptions(step, { script });
    });
    const { cases } = await playSteps(
      await switchRaft({ mistake: 'obeys-old-leaders', design: 'no-op', batch: 2 }),
      steps,
    );
    expect(cases?.[0]?.result).toBe('failed');
  });

  it.each([
    [1, 5],
    [500, 1],
  ])('that keeps resending %i entries before a stall gets this many attempts: %i', async (entries, times) => {
    const script = `S1 commits ${entries} with S2; S3 is elected by S2`;
    let [attempts, wasElecting] = [0, false];
    const onEvent = (event: RunEvent): void => {
      if (event.kind !== 'fault' || event.phase !== 'inject' || event.fault.kind !== 'cut') return;
      const isElecting = /is elected/.test(event.fault.step ?? '');
      if (isElecting && !wasElecting) attempts++;
      wasElecting = isElecting;
    };
    const server = await switchRaft({ design: 'eager', snapshotEntries: 1000 });
    const { cases } = await playSteps(server, raftSteps(script), { onEvent });
    expect([cases?.[0]?.result, attempts]).toEqual(['not-reached', times]);
  });

  it('has no case ruled out for pre-votes that the mapping lacks', async () => {
    const { cases } = await playSteps(
      await switchRaft({ design: 'pre-vote+unnamed-pre-votes' }),
      caseSteps('late-pre-vote'),
    );
    expect(cases).toMatchObject([
      { result: 'not-reached', reason: expect.stringContaining('pre-votes that the mapping') },
    ]);
  });

  it('has a script ruled out only if each of its ways needs a missing feature', async () => {
    const impossible = 'hold the pre-vote from S2 to S3';
    const server = await switchRaft({ design: 'eager', snapshotEntries: 1000 });
    const ofScript = async (script: string) => (await playSteps(server, raftSteps(script))).cases?.[0]?.result;
    expect(await ofScript(impossible)).toBe('ruled-out');
    const futile = 'write 1 at S1; S1 sends only heartbeats to S2';
    expect(await ofScript(futile)).toBe('not-reached');
    expect(await ofScript(`${futile}; or; ${impossible}`)).toBe('not-reached');
    // This way is too costly for a second attempt.
    expect(await ofScript(`S1 commits 500 with S2; S3 is elected by S2; or; ${impossible}`)).toBe('not-reached');
  });

  it('has the cases of retries ruled out if nothing retries', async () => {
    const { rows } = await playCases([caseNamed('retry-at-new-leader')], designNamed('paper'), 'none', 1);
    expect(rows).toMatchObject([{ result: 'ruled-out', reason: 'neither clients nor followers retry an update' }]);
  });

  it.each([
    [[], 'passed'],
    [['snapshot'], 'ruled-out'],
  ])('with the backup actions %j has a step that takes a snapshot %s', async (backupActions, result) => {
    const catalogue = catalogueWith({ backupActions });
    const { cases } = await playSteps(await switchRaft(), raftSteps('S2 takes a snapshot'), { catalogue });
    expect(cases).toMatchObject([{ result }]);
  });

  it('has its transfer held although the mapping ignores that message', async () => {
    const mapping = { ignore: ['Forward', 'ForwardResult', 'TimeoutNow'] };
    const catalogue = catalogueWith({ peerMessages: () => ({ decoder: 'json-lines', groups: [], mapping }) });
    const steps = raftSteps('hold the transfer from S1 to S2; release; S2 campaigns at once');
    expect((await playSteps(await switchRaft(), steps, { catalogue })).cases).toMatchObject([{ result: 'passed' }]);
  });

  it('does not pass a transfer that the leader refuses', async () => {
    const steps = raftSteps('S1 tries to transfer to S2; S1 tries to transfer to S3');
    expect((await playSteps(await switchRaft(), steps)).cases).toMatchObject([
      { result: 'not-reached', step: 'S1 tries to transfer to S3', reason: 'S1 has refused the transfer' },
    ]);
  });

  it('that finishes its start only with a quorum gets one in time', async () => {
    const slow = { ...(await switchRaft({ design: 'starts-with-leader' })), operationTimeoutMs: 10_000 };
    const { verdict, cases } = await playSteps(slow, raftSteps('try; S2 restarts; S1 gives up on its leader'));
    expect([verdict, cases?.length]).toEqual(['valid', 1]);
  });

  it.each(sized([3], [3, 5]))(
    'elects many leaders by lot among %i correct nodes, with transfers, held syncs and snapshots',
    async (nodes) => {
      const { design, batch } = designNamed('leases');
      const unseen = new Set(['transfer-leadership', 'disk-slow', 'maintenance']);
      const onEvent = (event: RunEvent) => void (event.kind === 'fault' && unseen.delete(event.fault.kind));
      const steps = stepsByLot(
        nodes,
        SCRIPT_FAULTS.filter((kind) => kind !== 'clock-rate'),
      );
      // These steps are rare, so one episode need not have them.
      for (let seed = 1; seed <= 40 && unseen.size > 0; seed++) {
        const { verdict, cases } = await playSteps({ ...(await switchRaft({ design, batch })), seed }, steps, {
          onEvent,
        });
        expect(verdict).toBe('valid');
        expect(cases?.[0]?.elections).toBeGreaterThanOrEqual(15);
      }
      expect([...unseen]).toEqual([]);
    },
  );
});

it('a rule that no message can depart from is refused, because the script would always pass', async () => {
  const steps = raftSteps('S2 times out', { rules: ['BecomLeader' as never] });
  await expect(playSteps({ system: 'raft' }, steps)).rejects.toThrow(/must be some of .*BecomeLeader/);
});
