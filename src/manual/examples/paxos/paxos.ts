import { type Addressed, defineProtocol, defineSpecification } from 'assay/spec';

export interface Proposal {
  readonly ballot: number;
  readonly value: number;
}

export type Content = { readonly ballot: number } & (
  | { readonly type: 'Prepare' }
  | { readonly type: 'Promise'; readonly accepted: Proposal | null }
  | { readonly type: 'Accept'; readonly value: number }
  | { readonly type: 'Accepted' }
);
type Message<Type = string> = Content & Addressed & { readonly type: Type };

interface Node {
  /** As an acceptor: the highest ballot that it has answered, and the last proposal that it has accepted. */
  readonly promised: number;
  readonly accepted: Proposal | null;
  /** As a proposer: its last ballot, the answers that it waits for, who has answered, and the best proposal so far. */
  readonly ballot: number;
  readonly awaits: 'Promise' | 'Accepted' | null;
  readonly answered: readonly number[];
  readonly best: Proposal | null;
  /** All values that it ever saw chosen. Only the invariant reads them. */
  readonly chosen: readonly number[];
}

const IDLE = { awaits: null, answered: [], best: null };

const isAwaited = {
  name: 'IsAwaited',
  statement: 'The answer belongs to the current ballot and phase, and is the first of its sender.',
  holds: (node: Node, { type, ballot, from }: Message) =>
    node.awaits === type && node.ballot === ballot && !node.answered.includes(from),
};

export default defineProtocol({
  name: 'paxos',
  leastNodes: 3,
  bounds: { nodes: 3, ballots: 2, restarts: 1 },
  defects: { 'forgets-promise': 'An acceptor keeps on its disk what it has accepted, but not what it has promised.' },
  specification({ nodes, ballots, restarts }, defect) {
    const all = [...Array(nodes).keys()];
    return defineSpecification<Node, Message, { restarts: number }>({
      initial: {
        nodes: all.map(() => ({ promised: 0, accepted: null, ballot: 0, ...IDLE, chosen: [] })),
        shared: { restarts: 0 },
      },
      actions: [
        {
          name: 'Propose',
          statement: 'A proposer begins a ballot, and asks all acceptors for a promise.',
          choices: () => Array.from({ length: ballots }, (_, index) => ({ ballot: index + 1, value: 10 + index })),
          guards: [
            {
              name: 'IsFresh',
              statement: 'The ballot belongs to this node, and is higher than its last one.',
              holds: (node, { ballot }, self) => ballot % nodes === self && ballot > node.ballot,
            },
          ],
          effect(node, { ballot, value }: Proposal, { self, sends }) {
            Object.assign(node, { ballot, awaits: 'Promise', answered: [], best: { ballot: 0, value } });
            for (const to of all) sends.push({ type: 'Prepare', from: self, to, ballot });
          },
        },
        {
          name: 'Start',
          statement: 'A process starts. It has given up its ballot, but knows what it has promised and accepted.',
          choices: (_node, _self, shared) => (shared.restarts < restarts ? [{}] : []),
          note: (shared) => ({ restarts: shared.restarts + 1 }),
          effect(node) {
            Object.assign(node, IDLE);
            if (defect === 'forgets-promise') node.promised = node.accepted?.ballot ?? 0;
          },
        },
      ],
      handlers: [
        {
          name: 'Promise',
          statement: 'An acceptor promises to accept no lower ballot, and tells what it has accepted.',
          on: ['Prepare'],
          guards: [
            {
              name: 'IsHigher',
              statement: 'The ballot is higher than every promise.',
              holds: (node, { ballot }) => ballot > node.promised,
            },
          ],
          effect(node, { from, ballot }: Message<'Prepare'>, { self, sends }) {
            node.promised = ballot;
            sends.push({ type: 'Promise', from: self, to: from, ballot, accepted: node.accepted });
          },
        },
        {
          name: 'CountPromise',
          statement: 'With a majority of promises, the proposer sends the value of the highest accepted ballot, or its own.',
          on: ['Promise'],
          guards: [isAwaited],
          effect(node, { from, ballot, accepted }: Message<'Promise'>, { self, sends }) {
            if (accepted && accepted.ballot > node.best!.ballot) node.best = accepted;
            node.answered = [...node.answered, from].sort();
            if (node.answered.length <= nodes / 2) return;
            Object.assign(node, { awaits: 'Accepted', answered: [] });
            for (const to of all) sends.push({ type: 'Accept', from: self, to, ballot, value: node.best!.value });
          },
        },
        {
          name: 'Accept',
          statement: 'An acceptor accepts a proposal.',
          on: ['Accept'],
          guards: [
            {
              name: 'KeepsPromise',
              statement: 'The acceptor has promised no higher ballot.',
              holds: (node, { ballot }) => ballot >= node.promised,
            },
          ],
          effect(node, { from, ballot, value }: Message<'Accept'>, { self, sends }) {
            Object.assign(node, { promised: ballot, accepted: { ballot, value } });
            sends.push({ type: 'Accepted', from: self, to: from, ballot });
          },
        },
        {
          name: 'CountAccepted',
          statement: 'A value is chosen once a majority has accepted it in one ballot.',
          on: ['Accepted'],
          guards: [isAwaited],
          effect(node, { from }: Message) {
            node.answered = [...node.answered, from].sort();
            if (node.answered.length <= nodes / 2) return;
            Object.assign(node, IDLE, { chosen: [...new Set([...node.chosen, node.best!.value])] });
          },
        },
      ],
      invariants: [
        {
          name: 'Agreement',
          statement: 'At most one value is chosen.',
          violation(cluster) {
            const values = [...new Set(cluster.nodes.flatMap(({ chosen }) => chosen))];
            return values.length > 1 ? `the values ${values.join(' and ')} were chosen` : undefined;
          },
        },
      ],
    });
  },
});
