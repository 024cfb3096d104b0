import { checkModel, defineProtocol, pbft } from 'assay/spec';
import { expect, it } from 'vitest';
import { explore } from '../../../../spec/search/explore.js';

const BOUNDS = { views: 0, requests: 1, traitors: [3] };

it("PBFT's specification keeps its states in a user's protocol, and takes a further invariant", () => {
  const extended = (limit: number) =>
    defineProtocol({
      name: 'my-pbft',
      bounds: { nodes: 4 },
      specification({ nodes }) {
        const base = pbft({ ...BOUNDS, replicas: nodes });
        const violation: (typeof base.invariants)[number]['violation'] = ({ nodes }) =>
          nodes.some((node) => node !== null && node.slots.length > limit) ? 'too many' : undefined;
        return {
          ...base,
          invariants: [...base.invariants, { name: 'FewSlots', section: '', statement: '', violation }],
        };
      },
    });
  const { distinct } = explore(pbft({ ...BOUNDS, replicas: 4 }));
  expect(checkModel(extended(1))).toMatchObject({ verdict: 'valid', distinct });
  expect(checkModel(extended(0)).violation?.rule).toBe('FewSlots');
});
