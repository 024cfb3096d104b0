import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkTlaTrace } from '../../../src/conformance/tla/check-tla-trace.js';
import { temporaryFolder } from '../../support/program.js';
import { lack } from '../../support/requirements.js';
import { simulatedTrace } from '../../support/simulated-trace.js';
import { lacksTlc, simulate, withOneValueChanged } from '../../support/tla.js';
import { checked, traceFile } from '../../unit/conformance/tla/support.js';

const CHECKOUTS = process.env.ASSAY_TLA_CHECKOUTS ?? '';
const WHERE = 'ASSAY_TLA_CHECKOUTS does not name a folder with checkouts of ongardie/raft.tla and tlaplus/Examples';
const isSkipped = (await lacksTlc()) || lack('tla-checkouts', CHECKOUTS ? undefined : WHERE);

const PARTITIONS = 'partition:duration=500ms,interval=300ms';
const KILLS = 'kill:duration=300ms,interval=400ms';
const BOTH = `${PARTITIONS},${KILLS}`;

async function checkRaft(nemesis: string, seed: number, options: Readonly<Record<string, string>> = {}, nodes = 3) {
  const systemOptions = { electionTimeoutMs: 150, heartbeatMs: 40, preVote: false, checkQuorum: false, ...options };
  const load = { rate: 10, recoveryMs: 3000 };
  const trace = await simulatedTrace({ nemesis, seed, nodes, timeLimitMs: 6000, systemOptions, load });
  const started = performance.now();
  const { checks } = await checkTlaTrace([traceFile(trace)], { spec: join(CHECKOUTS, 'raft.tla/raft.tla') });
  const [check] = checks;
  const speed = (1000 * Number(check?.facts.taken)) / (performance.now() - started);
  const [anomaly] = check?.anomalies ?? [];
  const atFault = trace[Number(/line (\d+):/.exec(anomaly?.title ?? '')?.[1]) - 1];
  return { ...check, speed, atFault, story: `${anomaly?.title} ${anomaly?.story[0]}` };
}

describe.skipIf(isSkipped)('a trace of the reference, against raft.tla of ongardie,', () => {
  it.each([
    [BOTH, 1, 3],
    [BOTH, 2, 5],
    [PARTITIONS, 3, 3],
    [KILLS, 4, 3],
  ])('conforms under %s with seed %i and %i nodes', async (nemesis, seed, nodes) => {
    const { verdict, summary, facts, speed } = await checkRaft(nemesis, seed, {}, nodes);
    expect(verdict, summary).toBe('valid');
    expect(facts?.steps).toBeGreaterThan(300);
    console.log(`${facts?.steps} steps, ${Math.round(speed)} a second`);
  });

  it.each([
    ['elect-double-vote', PARTITIONS, 3, 'Vote', /votedFor\[n\d\] is "n\d" in the trace, but n\d/],
    ['elect-no-uptodate-check', PARTITIONS, 3, 'Vote', /votedFor\[n\d\] is "n\d" in the trace, but Nil/],
    ['persist-vote-not-durable', KILLS, 3, 'InitState', /Restart.*currentTerm\[n\d\] is \d+ in the trace/],
    ['commit-self-majority-odd', PARTITIONS, 3, 'AdvanceCommit', /AdvanceCommitIndex.*commitIndex\[n\d\] is \d+ in/],
    ['elect-quorum-from-peers-half', PARTITIONS, 4, 'BecomeLeader', /`votesGranted\[i\] \\in Quorum`/],
  ])('is refused with the bug %s, at the step at fault', async (mutant, nemesis, nodes, name, story) => {
    const check = await checkRaft(nemesis, 1, { mutant }, nodes);
    expect(check.story).toMatch(story);
    expect(check).toMatchObject({ verdict: 'invalid', atFault: { name } });
  });
});

describe.skipIf(isSkipped)("a behaviour from TLC's simulation", () => {
  it.each([
    'transaction_commit/PaxosCommit',
    'ewd840/EWD840',
    'lamport_mutex/MCLamportMutex',
    'SpecifyingSystems/CachingMemory/MCWriteThroughCache',
    'MultiPaxos-SMR/MultiPaxos_MC',
  ])('of %s is accepted, and refused at the event in which one value is changed', async (name) => {
    const spec = join(CHECKOUTS, 'Examples/specifications', `${name}.tla`);
    const events = await simulate(spec, temporaryFolder(), 25);
    expect(await checked(spec, events)).toMatchObject({ verdict: 'valid' });
    const at = Math.floor(events.length * 0.6);
    const changed = events.map((event, index) =>
      index === at ? { ...event, state: withOneValueChanged(event.state) } : event,
    );
    const { anomalies } = await checked(spec, changed);
    expect(anomalies).toMatchObject([{ kind: 'other-state', title: expect.stringContaining(`line ${at + 1}:`) }]);
  });
});
