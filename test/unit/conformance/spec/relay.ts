import { type Addressed, defineProtocol, defineSpecification, type SpecificationDefinition } from 'assay/spec';

export interface Runner {
  readonly holds: boolean;
  readonly laps: number;
  readonly gaveTo: readonly number[];
}

export interface Baton extends Addressed {
  readonly laps: number;
}

export type Definition = SpecificationDefinition<Runner, Baton, null>;
type Pass = Definition['actions'][number];

/** Nodes pass a baton, which the first has at the start. The arguments replace parts of the specification. */
export function relay(pass: Partial<Pass> = {}, whole: Partial<Definition> = {}) {
  return defineProtocol({
    name: 'relay',
    bounds: { nodes: 3, laps: 2 },
    defects: { keeps: 'A node keeps the baton that it passes.' },
    specification({ nodes, laps }, defect) {
      const all = [...Array(nodes).keys()];
      return defineSpecification<Runner, Baton>({
        initial: { nodes: all.map((self) => ({ holds: self === 0, laps: 0, gaveTo: [] })) },
        nodeFields: ['to', 'gaveTo'],
        actions: [
          {
            name: 'Pass',
            statement: 'The holder passes the baton.',
            choices: (node, self) =>
              node.laps < laps ? all.filter((to) => to !== self).map((to) => ({ to, laps: node.laps + 1 })) : [],
            guards: [{ name: 'Holds', statement: 'It has the baton.', holds: (node) => node.holds }],
            effect(node, { to, laps }, { self, sends }) {
              Object.assign(node, { holds: defect === 'keeps', laps, gaveTo: [to] });
              sends.push({ type: 'Baton', from: self, to, laps });
            },
            ...pass,
          },
        ],
        handlers: [
          {
            name: 'Take',
            statement: 'A node takes the baton.',
            effect(node, { laps }: Baton) {
              Object.assign(node, { holds: true, laps });
            },
          },
        ],
        invariants: [
          {
            name: 'OneHolder',
            statement: 'At most one node has the baton.',
            violation: ({ nodes }) => (nodes.filter(({ holds }) => holds).length > 1 ? 'two have it' : undefined),
          },
        ],
        ...whole,
      });
    },
  });
}

export default relay();

export const passing = (from: string, to: string, laps: number) =>
  [
    { node: from, name: 'Pass', to, laps },
    { node: from, name: 'Send', to, message: { type: 'Baton', laps } },
    { node: to, name: 'Receive', from, message: { type: 'Baton', laps } },
  ] as const;
