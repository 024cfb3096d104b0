import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { convertRaft } from '../../../src/conformance/follow/reference-raft.js';
import { checkQuintTrace } from '../../../src/conformance/quint/check-quint-trace.js';
import { checkEvents } from '../../../src/conformance/quint/checker.js';
import { QuintSpecification } from '../../../src/conformance/quint/specification.js';
import { nightly } from '../../support/nightly.js';
import { simulatedTrace } from '../../support/simulated-trace.js';
import { COMMIT, told, written } from '../../unit/conformance/quint/support.js';
import { RAFT_MIRROR } from '../../unit/spec/quint.js';

const PARTITIONS = 'partition:duration=500ms,interval=300ms';
const KILLS = 'kill:duration=300ms,interval=400ms';
const INVARIANTS = ['ElectionSafety', 'LogMatching', 'StateMachineSafety', 'LeaderCompleteness'];
const constants = { VALUES: '0.to(99)', ELECTIONS: '999', RESTARTS: '999' };
const twin = new QuintSpecification(RAFT_MIRROR, { constants });

function traceOf(nemesis: string, seed: number, options: Readonly<Record<string, string | number>> = {}) {
  const systemOptions = { electionTimeoutMs: 150, heartbeatMs: 40, preVote: false, checkQuorum: false, ...options };
  return simulatedTrace({
    nemesis,
    seed,
    nodes: 3,
    timeLimitMs: 6000,
    systemOptions,
    load: { rate: 10, recoveryMs: 3000 },
  });
}

function converted(trace: readonly unknown[]) {
  return convertRaft(trace.map((json, position) => ({ json, line: position + 1, place: `line ${position + 1}` })));
}

function fileOf(trace: readonly unknown[]): string[] {
  return written({ 'trace.ndjson': trace.map((event) => `${JSON.stringify(event)}\n`).join('') });
}

describe('a trace of the reference, against Raft in Quint,', () => {
  it('takes every action under partitions and kills, and satisfies the invariants', async () => {
    const { events, end } = converted(await traceOf(`${PARTITIONS},${KILLS}`, 1));
    expect(end).toBeUndefined();
    expect(new Set(events.map(({ action }) => action)).size).toBe(12);
    expect(checkEvents(twin, [events], { invariants: INVARIANTS })).toMatchObject({ verdict: 'valid' });
  });

  it.each([
    ['elect-double-vote', /HandleRequestVoteRequest.*votedFor is Some\(\d\) in the trace, but Some\(\d\)/],
    ['elect-no-uptodate-check', /HandleRequestVoteRequest.*votedFor is Some\(\d\) in the trace, but None/],
    ['commit-self-majority-odd', /AdvanceCommitIndex.*The guard `agreed > node.commitIndex`/],
  ])('is refused with the bug %s', async (mutant, story) => {
    const { events } = converted(await traceOf(PARTITIONS, 1, { mutant }));
    expect(told(checkEvents(twin, [events], {})).join(' ')).toMatch(story);
  });

  it('is unknown from a step on that plain Raft does not have, and needs that specification', async () => {
    const files = fileOf(await traceOf(KILLS, 1, { snapshotEntries: 2, trailingEntries: 0 }));
    const { verdict, checks, notes } = await checkQuintTrace(files, { spec: RAFT_MIRROR });
    expect(verdict).toBe('unknown');
    expect(checks[0]?.summary).toMatch(
      /^The check ends at .*, line \d+: n\d installs a snapshot.* Up to there: All \d+ steps/,
    );
    expect(notes).toEqual([expect.stringMatching(/^converted \d+ of \d+ events/)]);
    await expect(checkQuintTrace(files, { spec: COMMIT })).rejects.toThrow('only to the actions of spec/raft/raft.qnt');
  });

  nightly(it)('is refused by a specification that wants all votes', async () => {
    const text = readFileSync(RAFT_MIRROR, 'utf8').replace(
      'isQuorum(node.votesGranted)',
      'node.votesGranted == SERVERS',
    );
    const [spec = ''] = written({ 'raft.qnt': text });
    const { checks } = await checkQuintTrace(fileOf(await traceOf('none', 1)), { spec });
    expect(checks[0]?.anomalies).toMatchObject([{ kind: 'not-enabled', place: 'BecomeLeader' }]);
  });
});
