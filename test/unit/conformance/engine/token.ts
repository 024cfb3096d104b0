import { defineSpecification } from '../../../../spec/define.js';
import { type Addressed, nodeName, type Specification } from '../../../../spec/specification.js';

export interface Holder {
  readonly holds: boolean;
  /** Number of times that the token was passed, as far as the node knows. */
  readonly passes: number;
}

export interface Token extends Addressed {
  readonly type: 'Token';
  readonly passes: number;
}

/** A small protocol: nodes pass a token around, which n1 has first. */
export function token(size: number): Specification<Holder, Token, null> {
  const all = [...Array(size).keys()];
  return defineSpecification<Holder, Token, null>({
    name: 'token',
    initial: { nodes: all.map((self) => ({ holds: self === 0, passes: 0 })), shared: null },
    actions: [
      {
        name: 'Pass',
        section: '§1',
        statement: 'The holder passes the token on.',
        choices: ({ passes }, self) => (passes < 3 ? all.filter((to) => to !== self).map((to) => ({ to })) : []),
        guards: [{ name: 'Holds', statement: 'The node has the token.', holds: ({ holds }) => holds }],
        effect(node, { to }: { to: number }, { self, sends }) {
          node.holds = false;
          node.passes++;
          sends.push({ type: 'Token', from: self, to, passes: node.passes });
        },
      },
    ],
    handlers: [
      {
        name: 'Take',
        section: '§2',
        statement: 'A node takes a token that it has not seen.',
        on: ['Token'],
        guards: [
          { name: 'IsNew', statement: 'The token is new.', holds: (node, { passes }: Token) => passes > node.passes },
        ],
        effect(node, { passes }: Token) {
          node.holds = true;
          node.passes = passes;
        },
      },
    ],
    invariants: [
      {
        name: 'OneHolder',
        section: '§3',
        statement: 'At most one node has the token.',
        violation({ nodes }) {
          const holders = all.filter((self) => nodes[self]?.holds);
          return holders.length > 1 ? `${holders.map(nodeName).join(' and ')} have the token` : undefined;
        },
      },
    ],
  });
}
