import { importExtensionOf, testImportLine, type UserProject } from './plugin-templates.js';

export function specificationSource(name: string): string {
  return `import { defineProtocol, defineSpecification, nodeName } from 'assay/spec';

/** The variables of one node. Nodes are numbered from 0. */
interface Node {
  readonly term: number;
  readonly votedFor: number | null;
  /** The nodes that have voted for this node in its term, sorted. */
  readonly voters: readonly number[];
  readonly leads: boolean;
}

interface Message {
  readonly type: 'Ask' | 'Vote';
  readonly from: number;
  readonly to: number;
  readonly term: number;
}

/** An election by majority. Replace it with your protocol: see "assay docs models". */
export default defineProtocol({
  name: '${name}',
  // The size of the model: --nodes 2, --bound terms=2. Traces may exceed these bounds.
  bounds: { nodes: 3, terms: 1 },
  // With --defect votes-twice, an invariant must fail. Otherwise the invariants are too weak.
  defects: { 'votes-twice': 'A node votes for every candidate of its term.' },
  specification({ nodes, terms }, defect) {
    const all = [...Array(nodes).keys()];
    return defineSpecification<Node, Message>({
      initial: { nodes: all.map(() => ({ term: 0, votedFor: null, voters: [], leads: false })) },
      // These fields contain nodes. A trace refers to nodes by name, such as n1.
      nodeFields: ['votedFor', 'voters'],
      // What a node can do by itself.
      actions: [
        {
          name: 'Campaign',
          statement: 'A node enters a later term, votes for itself and asks the others.',
          // The parameters that the model checker tries. Bounds belong here, not in guards.
          choices: (node) => (node.term < terms ? [{ term: node.term + 1 }] : []),
          guards: [{ name: 'IsLater', statement: 'The term is a later one.', holds: (node, { term }) => term > node.term }],
          effect(node, { term }, { self, sends }) {
            Object.assign(node, { term, votedFor: self, voters: [self], leads: false });
            for (const to of all) if (to !== self) sends.push({ type: 'Ask', from: self, to, term });
          },
        },
        {
          name: 'Lead',
          statement: 'A candidate with the votes of a majority becomes leader.',
          guards: [
            { name: 'IsNoLeader', statement: 'It does not lead yet.', holds: (node) => !node.leads },
            { name: 'HasMajority', statement: 'A majority voted for it.', holds: (node) => 2 * node.voters.length > nodes },
          ],
          effect(node) {
            node.leads = true;
          },
        },
      ],
      // What a node does with a message. If no handler is enabled, it ignores the message.
      handlers: [
        {
          name: 'Vote',
          statement: 'A node votes for the first candidate of a later term.',
          on: ['Ask'],
          guards: [
            {
              name: 'IsFirst',
              statement: 'The node has not voted in this term or a later one.',
              holds: (node, { term }: Message) => (defect === 'votes-twice' ? term >= node.term : term > node.term),
            },
          ],
          effect(node, { from, term }: Message, { self, sends }) {
            if (term > node.term) Object.assign(node, { term, voters: [], leads: false });
            node.votedFor = from;
            sends.push({ type: 'Vote', from: self, to: from, term });
          },
        },
        {
          name: 'Count',
          statement: 'A candidate counts a vote of its term.',
          on: ['Vote'],
          guards: [
            { name: 'IsCurrent', statement: 'The vote is for the current term.', holds: (node, { term }: Message) => term === node.term },
          ],
          effect(node, { from }: Message) {
            // Values are immutable: assign a new list instead of pushing to the old one.
            node.voters = all.filter((voter) => voter === from || node.voters.includes(voter));
          },
        },
      ],
      invariants: [
        {
          name: 'OneLeader',
          statement: 'No term has two leaders.',
          violation(cluster) {
            const leaders = cluster.nodes.flatMap(({ term, leads }, self) => (leads ? [{ term, self }] : []));
            for (const one of leaders) {
              const other = leaders.find(({ term, self }) => term === one.term && self > one.self);
              if (other) return \`\${nodeName(one.self)} and \${nodeName(other.self)} both lead term \${one.term}\`;
            }
            return undefined;
          },
        },
      ],
    });
  },
  // Map trace events to steps here. Send, Receive and events with the name of an action need no mapping.
  mapping: {
    events: {
      Elected(node, event: { readonly term: number }) {
        node.take('Lead');
        node.shows('term', event.term);
      },
    },
  },
});
`;
}

export function specificationTestSource(name: string, surroundings: UserProject): string {
  return `/// <reference types="node" />
import assert from 'node:assert/strict';
${testImportLine(surroundings)}
import { checkEvents, checkModel } from 'assay/spec';
import protocol from '../specs/${name}${importExtensionOf(surroundings)}';

test('the invariants of ${name} hold in every state, and every step happens', () => {
  const { verdict, report, neverHappened } = checkModel(protocol);
  assert.equal(verdict, 'valid', report);
  assert.deepEqual(neverHappened, []);
});

test('the invariants notice nodes that vote twice', () => {
  const { violation, report } = checkModel(protocol, { defect: 'votes-twice' });
  assert.equal(violation?.rule, 'OneLeader', report);
});

// With one event on each line of a file: npx --no assay spec trace FILE --spec specs/${name}${surroundings.extension}
const election = [
  { node: 'a', name: 'Campaign', term: 7 },
  { node: 'a', name: 'Send', to: 'b', message: { type: 'Ask', term: 7 } },
  { node: 'b', name: 'Receive', from: 'a', message: { type: 'Ask', term: 7 }, state: { votedFor: 'a' } },
  { node: 'b', name: 'Send', to: 'a', message: { type: 'Vote', term: 7 } },
  { node: 'a', name: 'Receive', from: 'b', message: { type: 'Vote', term: 7 } },
  { node: 'a', name: 'Elected', term: 7 },
];
const nodes = ['a', 'b', 'c'];

test('the trace of an election is accepted', () => {
  const { verdict, report } = checkEvents(protocol, election, { nodes });
  assert.equal(verdict, 'valid', report);
});

test('a leader without a majority is refused', () => {
  const hasty = election.filter(({ node, name }) => !(node === 'a' && name === 'Receive'));
  const { verdict, report } = checkEvents(protocol, hasty, { nodes });
  assert.equal(verdict, 'invalid', report);
  assert.match(report, /HasMajority/);
});
`;
}
