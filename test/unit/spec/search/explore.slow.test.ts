import { describe, expect, it } from 'vitest';
import type { RaftBounds } from '../../../../spec/raft/actions.js';
import type { Defect } from '../../../../spec/raft/defects.js';
import { raft } from '../../../../spec/raft/raft.js';
import { explore } from '../../../../spec/search/explore.js';
import { sized } from '../../../support/nightly.js';
import { exploreNaively } from '../twin.js';

/** Smaller bounds than {@link SMALL}, because the simple search keeps each state as a text of a thousand characters. */
const BOUNDS: readonly RaftBounds[] = [
  { servers: 1, elections: 2, values: 2, restarts: 1 },
  { servers: 2, elections: 1, values: 1, restarts: 0 },
  { servers: 2, elections: 1, values: 1, restarts: 1 },
  { servers: 3, elections: 1, values: 0, restarts: 0 },
  { servers: 3, elections: 1, values: 0, restarts: 1 },
  ...sized(
    [],
    [
      { servers: 2, elections: 2, values: 1, restarts: 0 },
      { servers: 2, elections: 1, values: 2, restarts: 1 },
    ],
  ),
];

describe('explore', () => {
  for (const bounds of BOUNDS) {
    const { servers, elections, values, restarts } = bounds;
    for (const symmetry of [false, true]) {
      const title = `servers: ${servers}, elections: ${elections}, values: ${values}, restarts: ${restarts}`;
      it(`finds the states that a simple search finds: ${title}${symmetry ? ', with symmetry' : ''}`, () => {
        const { broken, ...counts } = exploreNaively(raft(bounds), symmetry);
        expect(explore(raft(bounds), { symmetry })).toMatchObject({ ...counts, verdict: 'valid' });
        expect(broken).toEqual([]);
        expect(counts.distinct).toBeGreaterThan(10);
      });
    }
  }

  it.each<Defect>(['half-is-a-quorum', 'double-vote'])(
    'reports a violation that a simple search also finds: %s',
    (defect) => {
      const specification = raft({ servers: 2, elections: 2, values: 0, restarts: 0 }, defect);
      const { broken } = exploreNaively(specification, false);
      expect(broken).toContain(explore(specification).violation?.rule);
    },
  );
});
