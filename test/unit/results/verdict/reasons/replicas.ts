import type { ReasonCase } from '../../../../support/reason-case.js';
import { fault, judged, killed, status } from '../../../checkers/nodes/status/reports.js';

const checks =
  (...given: Parameters<typeof judged>) =>
  () => [judged(...given).conclude()];

const digests = (node: string, digest: string, ...times: number[]) =>
  times.map((seconds) => status(seconds, node, { applied: { index: 9, digest } }));
const DIFFERENT = [digests('n1', 'a', 1, 1.1), killed(2, 'n3'), digests('n2', 'b', 3, 3.1)];

const terms = (term: number, ...times: number[]) => times.map((seconds) => status(seconds, 'n2', { term }));
const forgets = (since: number) => [terms(5, since, 2.9), killed(3, 'n2'), terms(4, 4, 4.2)];
const slow = (node: string) => fault(0.5, 3, { kind: 'disk-slow', nodes: [node], byMs: 900 });

const counts = (node: string, ...inNextTerm: number[]) =>
  [100, 110, 120, ...inNextTerm].map((commitIndex, poll) =>
    status(poll, node, { term: poll < 3 ? 1 : 2, commitIndex }),
  );

export const OF_REPLICAS = {
  'lossy-design': { hit: checks(DIFFERENT, { losses: ['kill'] }), nearMiss: checks(DIFFERENT, { losses: ['power'] }) },
  unsynced: { hit: checks([...forgets(1), slow('n2')]), nearMiss: checks([...forgets(1), slow('n1')]) },
  unacknowledged: { hit: checks(forgets(2.5)), nearMiss: checks(forgets(1)) },
  'unrepeated-digest': {
    hit: checks([digests('n1', 'a', 1, 1.1), digests('n2', 'b', 3)]),
    nearMiss: checks(DIFFERENT),
  },
  'odd-status': {
    hit: checks([counts('n1', 5, 15), counts('n2', 5, 15)]),
    nearMiss: checks([counts('n1', 5, 130), counts('n2', 5, 130)]),
  },
} satisfies Record<string, ReasonCase>;
