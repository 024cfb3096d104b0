import { expect, it } from 'vitest';
import type { QuorumFacts } from '../../../../../src/core/contracts/quorum-facts.js';
import { factsOfRaft } from '../../../../../src/core/history/raft/facts.js';
import type { PartialMessage } from '../../../../../src/core/history/raft/schema.js';
import { fits, type MessagePattern } from '../../../../../src/core/ports/message-patterns.js';
import { GroupWire } from '../../../../../src/run/context/trackers/cluster-view.js';
import { EpochNumbers, ofRaft } from '../../../../../src/run/context/trackers/step-messages.js';

function cluster() {
  const wire = new GroupWire('paxos');
  const send = (from: string, to: string, facts: QuorumFacts<number>) => {
    wire.note({ type: 'any', facts });
    const messages = wire.written({ from, to });
    for (const message of messages) wire.delivered({ from, to }, message);
    return messages;
  };
  return { view: wire.view, send };
}

it('ballots keep their order and their numbers, in whichever order they show', () => {
  const numbers = new EpochNumbers();
  const ballots = ['2 b', '1 c', '10 a', '2 a', '2 c'].map((text) => [Number.parseInt(text, 10), text.slice(-1)]);
  const terms = ballots.map((ballot) => numbers.of(ballot));
  expect(terms.toSorted((one, other) => one - other)).toEqual([1, 3, 0, 4, 2].map((at) => terms[at]));
  expect(new Set(terms).size).toBe(ballots.length);
  expect(ballots.map((ballot) => numbers.of([...ballot]))).toEqual(terms);
});

it('facts show the leader, what it has heard, and its commit', () => {
  const { view, send } = cluster();
  const epoch = [1, 2];
  send('n2', 'n1', { epoch, asked: true });
  send('n1', 'n2', { epoch, promised: true });
  expect(view.leader).toBeUndefined();
  send('n2', 'n1', { epoch, proposed: { slot: 4, values: [7, 8] } });
  send('n1', 'n2', { epoch, accepted: { slot: 4 } });
  // The answer to a heartbeat acknowledges nothing.
  send('n1', 'n2', { epoch });
  send('n2', 'n1', { committed: { slot: 4 } });
  expect(view).toMatchObject({ leader: 'n2', hasHoles: true });
  expect(view.of('n2')).toMatchObject({ lastIndex: 5, commitIndex: 4, matched: new Map([['n1', 4]]) });
  expect(view.of('n1').knownCommit).toBe(4);
});

it('a message without an epoch passes an open link, even to a node that has no term yet', () => {
  const { view, send } = cluster();
  expect(send('n1', 'n2', {}).map((message) => fits(message, [{ belowTerm: view.of('n2').term }]))).toEqual([true]);
});

it.each<[PartialMessage, MessagePattern, boolean]>([
  [{ type: 'AppendEntries', term: 2, prevLogIndex: 4, entryCount: 2 }, { minPrevious: 4, minIndex: 6 }, true],
  [{ type: 'InstallSnapshot', term: 2, lastIncludedIndex: 4 }, { kind: 'InstallSnapshot', minIndex: 4 }, true],
  [{ type: 'InstallSnapshot', term: 2, lastIncludedIndex: 4 }, { minPrevious: 1 }, false],
  [{ type: 'AppendEntriesResponse', term: 2, matchIndex: 4 }, { minIndex: 4 }, true],
  [{ type: 'RequestVoteResponse', term: 2, granted: undefined }, { granted: true }, true],
  [{ type: 'RequestVoteResponse', term: 2, granted: false, preVote: true }, { kind: 'PreVoteResponse' }, true],
])("Raft's %j fits %j: %s", (message, pattern, wanted) => {
  expect(fits(ofRaft(factsOfRaft(message)), [pattern])).toBe(wanted);
});
