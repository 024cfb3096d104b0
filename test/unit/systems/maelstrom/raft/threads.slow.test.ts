import { Random } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { sized } from '../../../../support/nightly.js';
import { simulatedTrace } from '../../../../support/simulated-trace.js';
import { DIALECTS } from './dialects.js';
import { overhear } from './overheard.js';
import type { Variant } from './threaded-raft.js';
import { judge, observe } from './threads.setup.js';

const IS_CLEAN = /^[\d,]+ messages break no safety property of Raft\.$/;
const SEEDS = Array.from({ length: sized(2, 100) }, (_, at) => at + 1);

describe('nodes with threads, under loss, duplication, reordering and kills', () => {
  it.each(Object.entries(DIALECTS))('break no rule if they are correct, and show a bug: %s', (_name, dialect) => {
    const results = SEEDS.map((seed) => judge(seed, undefined, dialect));
    for (const result of results) expect(result?.summary).toMatch(IS_CLEAN);
    // With one seed in a hundred, no leader lasts until a commit.
    const committing = results.filter((result) => Number(result?.facts['in part: AdvanceCommitIndex']) > 0);
    expect(committing.length).toBeGreaterThanOrEqual(0.95 * SEEDS.length);
    expect(judge(1, 'ignores logs when it votes', dialect)?.anomalies[0]?.kind).toBe('LeaderCompleteness');
  });

  it.each<[Variant, number]>([
    ['commits what all have', 5],
    ['checks no heartbeat', 1],
    ['gives up its own vote', 1],
  ])('get a warning and stay valid if they are a safe variant: %s', (variant, seed) => {
    expect(judge(seed, variant)).toMatchObject({ verdict: 'valid', caveat: 'warning' });
    for (const other of SEEDS) expect(judge(other, variant)?.verdict).toBe('valid');
  });
});

describe('the reference Raft, with pre-votes, no-ops and snapshots', () => {
  it.each(SEEDS.slice(0, sized(1, 20)))(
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
      expect(result?.summary).toMatch(IS_CLEAN);
      expect(result?.facts['checked ElectionSafety']).toBeGreaterThan(1);
    },
  );
});
