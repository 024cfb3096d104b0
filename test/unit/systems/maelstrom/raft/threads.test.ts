import { Random } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { raftObserver } from '../../../../../src/systems/maelstrom/raft/observer.js';
import { sized } from '../../../../support/nightly.js';
import { simulatedTrace } from '../../../../support/simulated-trace.js';
import { inTurn, restInTurn } from '../../../../support/turns.js';
import { DIALECTS } from './dialects.js';
import { overhear } from './overheard.js';
import { type Bug, runThreaded, type Trial, type Variant } from './threaded-raft.js';
import { brokenRules, FIVE, THREE } from './wire.js';

const observe = (nodes: readonly string[]) => raftObserver({ nodes, mapping: 'auto', durable: true, save: () => {} });

function judge(seed: number, quirk?: Trial['quirk'], dialect: Trial['dialect'] = DIALECTS.tutorial) {
  const nodes = seed % 2 === 0 ? FIVE : THREE;
  const observer = observe(nodes);
  runThreaded({ seed, nodes, steps: 6000, quirk, dialect }, observer);
  return observer.conclude?.();
}

const SEEDS = Array.from({ length: sized(2, 100) }, (_, at) => at + 1);

describe('nodes with threads, under loss, duplication, reordering and kills', () => {
  inTurn(it).each(Object.entries(DIALECTS))(
    'break no rule if they are correct, and show a bug: %s',
    (_name, dialect) => {
      const results = SEEDS.map((seed) => judge(seed, undefined, dialect));
      for (const result of results) expect(result?.summary).toContain('agree with Raft');
      // With one seed in a hundred, no leader lasts until a commit.
      const committing = results.filter((result) => Number(result?.facts['in part: AdvanceCommitIndex']) > 0);
      expect(committing.length).toBeGreaterThanOrEqual(0.95 * SEEDS.length);
      expect(judge(1, 'ignores logs when it votes', dialect)?.anomalies[0]?.kind).toBe('LeaderCompleteness');
    },
  );

  restInTurn(it).each<[Variant, number]>([
    ['commits what all have', 5],
    ['checks no heartbeat', 1],
    ['gives up its own vote', 1],
  ])('get a warning and stay valid if they are a safe variant: %s', (variant, seed) => {
    expect(judge(seed, variant)).toMatchObject({ verdict: 'valid', caveat: 'warning' });
    for (const other of SEEDS) expect(judge(other, variant)?.verdict).toBe('valid');
  });

  it.each<[Bug, string, number]>([
    ['votes twice', 'VoteOnce', 2],
    ['stores no vote', 'VoteOnce', 10],
    ['ignores logs when it votes', 'HandleRequestVoteRequest', 1],
    ['counts duplicated votes', 'BecomeLeader', 4],
    ['counts stale votes', 'BecomeLeader', 6],
    ['takes two for a majority', 'ElectionSafety', 2],
    ['commits with a minority', 'AdvanceCommitIndex', 2],
    ['commits entries of earlier terms', 'AdvanceCommitIndex', 1],
    ['truncates for a stale request', 'RejectAppendEntriesRequest', 1],
    ['counts stale answers', 'AdvanceCommitIndex', 1],
    ['ignores prevLogTerm', 'LogMatching', 1],
    ['stays leader in a later term', 'ElectionSafety', 1],
    ['accepts an earlier term', 'AcceptAppendEntriesRequest', 2],
  ])('a node that %s breaks %s', (bug, rule, seed) => {
    expect(brokenRules(judge(seed, bug))).toContain(rule);
  });
});

describe('the reference Raft, with pre-votes, no-ops and snapshots', () => {
  inTurn(it).each(SEEDS.slice(0, sized(1, 20)))(
    'breaks no rule if its messages are written late and delivered early: seed %i',
    async (seed) => {
      const trace = await simulatedTrace({
        nemesis: 'partition:duration=400ms,interval=200ms,kill:duration=200ms,interval=300ms,pause,packet',
        seed,
        nodes: seed % 2 === 0 ? 5 : 3,
        timeLimitMs: 5000,
        systemOptions: {
          electionTimeoutMs: 100,
          heartbeatMs: 30,
          preVote: seed % 4 < 2,
          snapshotEntries: 30,
          trailingEntries: 2,
        },
      });
      const observer = observe([...new Set(trace.map(({ node }) => node))]);
      overhear(trace, new Random(seed), observer);
      const result = observer.conclude?.();
      expect(result?.summary).toContain('agree with Raft');
      expect(result?.facts['checked ElectionSafety']).toBeGreaterThan(1);
    },
  );
});
