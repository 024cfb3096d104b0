import { describe, expect, it } from 'vitest';
import type { RaftBounds } from '../../../../spec/raft/actions.js';
import type { Feature } from '../../../../spec/raft/features.js';
import { raft } from '../../../../spec/raft/raft.js';
import { explore } from '../../../../spec/search/explore.js';
import { sized } from '../../../support/nightly.js';
import {
  anElectionLater,
  committed,
  elected,
  lagging,
  replicated,
  type Start,
  shrunk,
  startingFrom,
  withLearner,
} from './starts.js';

const STARTS = {
  elected: elected(),
  committed: committed(),
  anElectionLater: anElectionLater(),
  lagging: lagging(),
  replicated: replicated(),
  shrunk: shrunk(),
  withLearner: withLearner(),
} satisfies Record<string, Start>;

type Bounds = Omit<RaftBounds, 'features'>;
type Counted = readonly [Bounds, from: keyof typeof STARTS | 'the beginning', distinct: number, generated: number];

const of = (servers: number, elections: number, values: number, restarts = 0): Bounds => ({
  servers,
  elections,
  values,
  restarts,
});

/**
 * Small models that together test every guard of a feature: if a guard is added or removed, one of the counts changes.
 * No other tool confirms these numbers.
 */
const COUNTED: Readonly<Partial<Record<string, readonly Counted[]>>> = {
  'pre-vote': [
    [of(1, 2, 1, 1), 'the beginning', 35, 47],
    [of(2, 1, 1, 1), 'the beginning', 1032, 1900],
    [of(2, 2, 0, 1), 'the beginning', 43_930, 100_836],
    [of(3, 2, 2), 'lagging', 28, 46],
    [of(2, 3, 2, 1), 'replicated', 1611, 2764],
  ],
  snapshots: [
    [of(1, 2, 2, 1), 'the beginning', 168, 209],
    [of(2, 2, 1), 'the beginning', 6196, 12_772],
    [of(3, 2, 3), 'lagging', 1296, 4657],
    [of(3, 1, 1), 'elected', 21_944, 77_294],
  ],
  sessions: [
    [of(1, 2, 2, 1), 'the beginning', 614, 1023],
    [of(2, 1, 1, 1), 'the beginning', 3870, 9702],
    [{ ...of(2, 1, 2), retries: 0 }, 'the beginning', 2737, 5606],
    [{ ...of(2, 1, 1), retries: 2 }, 'the beginning', 20_841, 49_592],
    [{ ...of(3, 1, 2), retries: 0 }, 'committed', 11_856, 41_321],
  ],
  'snapshots, sessions': [
    [of(1, 2, 2, 1), 'the beginning', 1206, 2333],
    [of(2, 1, 1), 'the beginning', 15_281, 46_672],
    [{ ...of(2, 1, 1, 1), retries: 0 }, 'the beginning', 830, 1820],
  ],
  reads: [
    [of(1, 2, 2, 1), 'the beginning', 184, 247],
    [of(2, 1, 1, 1), 'the beginning', 350, 520],
    [of(2, 2, 1), 'the beginning', 2516, 3808],
    [{ ...of(2, 1, 1), reads: 2 }, 'the beginning', 261, 356],
    [of(3, 1, 2), 'committed', 17_020, 37_194],
    [of(3, 1, 1), 'elected', 4790, 9214],
    [of(2, 3, 2, 1), 'replicated', 1202, 1867],
  ],
  leases: [
    [{ ...of(1, 1, 1, 1), ticks: 1 }, 'the beginning', 27, 34],
    [{ ...of(2, 1, 1, 1), ticks: 1 }, 'the beginning', 3972, 7633],
    [{ ...of(2, 2, 1), ticks: 0 }, 'the beginning', 927, 1583],
    [of(1, 1, 1), 'the beginning', 30, 50],
    [{ ...of(2, 1, 1), ticks: 0, reads: 3 }, 'the beginning', 105, 160],
    [{ ...of(3, 2, 0), ticks: 0 }, 'elected', 1817, 5575],
    [{ ...of(2, 3, 2, 1), ticks: 0 }, 'replicated', 124, 215],
    [{ ...of(2, 2, 0), ticks: 3 }, 'the beginning', 8317, 18_073],
    [{ ...of(3, 2, 2), ticks: 0 }, 'anElectionLater', 45_404, 147_236],
    [{ ...of(3, 1, 1), ticks: 0 }, 'elected', 1366, 3006],
  ],
  'pre-vote, leases': [[{ ...of(2, 1, 1), ticks: 1 }, 'the beginning', 6217, 13_084]],
  'reads, leases': [[{ ...of(2, 1, 1), ticks: 1 }, 'the beginning', 2214, 3830]],
  'snapshots, reads': [[of(2, 1, 1), 'the beginning', 1885, 4752]],
  'sessions, reads': [[{ ...of(2, 1, 1), retries: 0 }, 'the beginning', 241, 440]],
  'sessions, leases': [[{ ...of(2, 1, 1), retries: 0, ticks: 0 }, 'the beginning', 109, 176]],
  membership: [
    [of(1, 2, 1, 1), 'the beginning', 28, 31],
    [{ ...of(2, 1, 1, 1), changes: 2 }, 'the beginning', 46_923, 98_272],
    [{ ...of(2, 2, 1), members: 2 }, 'the beginning', 11_032, 17_908],
    [{ ...of(3, 1, 1), members: 3 }, 'elected', 44_782, 83_174],
    [{ ...of(3, 1, 2), members: 3 }, 'committed', 122_190, 227_610],
    [{ ...of(3, 1, 2), members: 3, changes: 2 }, 'shrunk', 2232, 4251],
  ],
  'joint-consensus': [
    [of(1, 2, 1, 1), 'the beginning', 28, 31],
    [of(2, 1, 1, 1), 'the beginning', 41_837, 86_033],
    [{ ...of(2, 2, 1), members: 2 }, 'the beginning', 51_190, 81_742],
  ],
  learners: [
    [{ ...of(2, 1, 1), changes: 2 }, 'the beginning', 8726, 15_701],
    [{ ...of(3, 2, 0), members: 1 }, 'withLearner', 2427, 6835],
  ],
  'pre-vote, learners': [[of(2, 1, 1), 'the beginning', 78_325, 210_208]],
  'membership, joint-consensus, learners': [[of(2, 1, 1), 'the beginning', 13_010, 23_789]],
  'pre-vote, membership': [[of(2, 1, 1), 'the beginning', 53_653, 141_200]],
  'snapshots, membership': [
    [of(2, 1, 1), 'the beginning', 35_408, 119_564],
    [{ ...of(2, 1, 1), members: 2 }, 'the beginning', 9465, 27_028],
  ],
  'sessions, membership': [[{ ...of(2, 1, 1), retries: 0, changes: 2 }, 'the beginning', 117_602, 363_651]],
  'reads, membership': [[{ ...of(2, 1, 1), changes: 2 }, 'the beginning', 181_438, 418_686]],
  'leases, membership': [[{ ...of(2, 1, 1), ticks: 0, changes: 2 }, 'the beginning', 13_702, 27_865]],
  'membership, transfer': [
    [of(2, 2, 1), 'the beginning', 126_526, 290_512],
    [{ ...of(2, 2, 1), members: 2 }, 'the beginning', 35_434, 68_763],
  ],
  'membership, durability': [[{ ...of(2, 1, 1), changes: 2 }, 'the beginning', 18_911, 39_667]],
  durability: [
    [of(1, 2, 2, 1), 'the beginning', 215, 254],
    [of(2, 2, 0, 1), 'the beginning', 2487, 5871],
    [of(2, 2, 1, 1), 'the beginning', 16_383, 33_667],
    [of(2, 1, 2, 1), 'the beginning', 4780, 8100],
    [of(3, 1, 1), 'elected', 1252, 2663],
    [of(3, 2, 0), 'elected', 9670, 31_559],
    [of(3, 2, 3), 'lagging', 32, 53],
  ],
  'snapshots, durability': [
    [of(2, 1, 1, 1), 'the beginning', 1572, 3868],
    [of(3, 2, 3), 'lagging', 5912, 26_356],
  ],
  pipelining: [
    [of(2, 1, 1, 1), 'the beginning', 630, 1422],
    [of(3, 2, 3), 'lagging', 304, 849],
    [of(2, 2, 1), 'the beginning', 25_847, 71_542],
  ],
  'step-down': [[of(2, 2, 1, 1), 'the beginning', 14_549, 30_970]],
  chunks: [[of(2, 1, 1, 1), 'the beginning', 4136, 16_870]],
  'pipelining, durability': [[of(2, 1, 1, 1), 'the beginning', 1084, 2708]],
  'pipelining, snapshots': [[of(2, 1, 1), 'the beginning', 765, 2057]],
  'pipelining, reads': [[of(2, 1, 1), 'the beginning', 637, 1481]],
  'pipelining, pre-vote': [[of(2, 1, 1), 'the beginning', 1095, 2507]],
  'step-down, reads': [[of(2, 2, 1), 'the beginning', 11_054, 19_598]],
  'step-down, pre-vote': [[of(2, 1, 1), 'the beginning', 543, 913]],
  'step-down, durability': [[of(2, 2, 1), 'the beginning', 7157, 14_491]],
  'chunks, durability': [[of(2, 1, 1, 1), 'the beginning', 11_220, 50_568]],
  'step-down, chunks': [[of(2, 1, 1), 'the beginning', 1765, 7540]],
  'pipelining, chunks': [[of(2, 1, 1), 'the beginning', 4437, 22_097]],
  'pre-vote, chunks': [[of(2, 1, 1), 'the beginning', 5343, 22_985]],
};

describe('a small model with', () => {
  for (const [features, models = []] of Object.entries(COUNTED)) {
    for (const [bounds, from, distinct, generated] of models) {
      if (distinct > sized(20_000, Infinity)) continue;
      it(`${features} has ${distinct} states with symmetry, from ${from}, with ${titleOf(bounds)}`, () => {
        const whole = raft({ ...bounds, features: features.split(', ') as Feature[] });
        const specification = from === 'the beginning' ? whole : startingFrom(whole, STARTS[from]);
        expect(explore(specification, { symmetry: true })).toMatchObject({ verdict: 'valid', distinct, generated });
      });
    }
  }
});

function titleOf(bounds: Bounds): string {
  return Object.entries(bounds)
    .map(([name, most]) => `${name}: ${most}`)
    .join(', ');
}
