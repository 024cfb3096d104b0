import { describe, expect, it } from 'vitest';
import { DEFECTS, type Defect, type DefectOfRaft } from '../../../../spec/raft/defects.js';
import type { RaftHandler } from '../../../../spec/raft/extend.js';
import { FEATURES, type Feature } from '../../../../spec/raft/features.js';
import { type RaftSpecification, raft } from '../../../../spec/raft/raft.js';
import { tracedRaft } from '../../../../spec/raft/traced.js';

const BOUNDS = { servers: 3, elections: 1, values: 1, restarts: 0 };

/** All guards and conditions, as `RULE.GUARD`. */
function guardsOf({ actions, handlers }: RaftSpecification): string[] {
  return [...actions, ...handlers].flatMap(({ name, guards, conditions = [] }: RaftHandler) =>
    [...guards, ...conditions].map((guard) => `${name}.${guard.name}`),
  );
}

describe('the guards of Raft', () => {
  it('have names that are unique within their rule', () => {
    const features = Object.keys(FEATURES) as Feature[];
    const models = [[], features, ...features.map((feature) => [feature])].map((features) =>
      raft({ ...BOUNDS, features }),
    );
    const traced = [true, false].map((preVote) => tracedRaft({ servers: 3, preVote }));
    for (const guards of [...models, ...traced].map(guardsOf)) expect(guards).toEqual([...new Set(guards)]);
  });

  for (const [defect, { without, of, with: also }] of Object.entries(DEFECTS) as [Defect, DefectOfRaft][]) {
    if (without === undefined) continue;
    it(`include ${without}, which is all that ${defect} removes`, () => {
      const bounds = { ...BOUNDS, features: [of, also].filter((feature) => feature !== undefined) };
      const all = guardsOf(raft(bounds));
      const others = all.filter((guard) => guard !== without && !guard.endsWith(`.${without}`));
      expect(others.length).toBeLessThan(all.length);
      expect(guardsOf(raft(bounds, defect))).toEqual(others);
    });
  }
});
