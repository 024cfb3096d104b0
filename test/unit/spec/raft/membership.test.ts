import { describe, expect, it } from 'vitest';
import { entriesOf } from '../../../../spec/log.js';
import type { RaftBounds } from '../../../../spec/raft/actions.js';
import type { RaftGuard } from '../../../../spec/raft/extend.js';
import type { Feature } from '../../../../spec/raft/features.js';
import type { RaftMessage } from '../../../../spec/raft/messages.js';
import { type RaftSpecification, raft } from '../../../../spec/raft/raft.js';
import type { Bookkeeping, Entry, Server } from '../../../../spec/raft/server.js';
import { explore } from '../../../../spec/search/explore.js';
import { simulate } from '../../../../spec/search/simulate.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sized } from '../../../support/nightly.js';
import { expectReplay } from '../expect-replay.js';
import { handledBy, stepsBy } from './taken.js';

const value = (term: number, value = 0): Entry => ({ term, value });
const changeTo = (term: number, ...configuration: number[]): Entry => ({ term, value: null, configuration });

/** Three servers, of which n1 and n2 are in the initial configuration. */
function model(bounds: Partial<RaftBounds> = {}, ...features: Feature[]): RaftSpecification {
  const size = { servers: 3, elections: 3, values: 2, restarts: 1, members: 2, changes: 2 };
  return raft({ ...size, ...bounds, features: ['membership', ...features] });
}

/** The steps that a server can take with this action. By default, n1 leads term 2 and has committed an entry of it. */
function stepsOf(name: string, over: Partial<Server> = {}, known: Partial<Bookkeeping> = {}, self = 0) {
  const { initial, actions } = model({}, ...(over.transferTo === undefined ? [] : (['transfer'] as const)));
  const leader = { state: 'Leader', currentTerm: 2, log: [value(2)], commitIndex: 1 } as const;
  const node = { ...(initial.nodes[self] as Server), ...leader, ...over };
  const action = actions.find((candidate) => candidate.name === name);
  return stepsBy(action, node, self, { ...initial.shared, ...known }).map(({ node, choice }) => ({
    choice,
    last: entriesOf(node.log).at(-1),
    configuration: node.configuration,
    state: node.state,
    commitIndex: node.commitIndex,
  }));
}

describe('AddServer and RemoveServer', () => {
  it('append a configuration that differs by one server, which the leader uses at once', () => {
    const appended = { state: 'Leader', commitIndex: 1 };
    expect(stepsOf('AddServer')).toEqual([
      { ...appended, choice: 'n3', last: changeTo(2, 0, 1, 2), configuration: [0, 1, 2] },
    ]);
    expect(stepsOf('RemoveServer')).toEqual([
      { ...appended, choice: 'n1', last: changeTo(2, 1), configuration: [1] },
      { ...appended, choice: 'n2', last: changeTo(2, 0), configuration: [0] },
    ]);
  });

  it.each<[string, Partial<Server>, Partial<Bookkeeping>?]>([
    ['a follower', { state: 'Follower' }],
    ['a leader that has committed only entries of earlier terms', { currentTerm: 3 }],
    ['a leader whose last change is not committed', { log: [value(2), changeTo(2, 0, 1)] }],
    ['a leader that transfers its leadership', { transferTo: 1 }],
    ['a leader after the last change of the model', {}, { changes: 2 }],
  ])('are impossible for %s', (_, over, known) => {
    expect([...stepsOf('AddServer', over, known), ...stepsOf('RemoveServer', over, known)]).toEqual([]);
  });

  it('never remove the last server', () => {
    expect(stepsOf('RemoveServer', { configuration: [0] })).toEqual([]);
    expect(stepsOf('AddServer', { configuration: [0] })).toHaveLength(2);
  });
});

describe('a configuration', () => {
  const handled = (name: string, message: RaftMessage, over: Partial<Server>, ...features: Feature[]) => {
    const { initial, handlers } = model({}, ...features);
    const node = { ...(initial.nodes[0] as Server), currentTerm: 3, ...over };
    return handledBy(
      handlers.find((handler) => handler.name === name),
      node,
      message,
    )?.node;
  };
  const from = { from: 1, to: 0, term: 3 } as const;

  it('is used as soon as its entry is in the log, and no longer when the entry is removed', () => {
    const sent = (entry: Entry): RaftMessage => ({
      ...from,
      type: 'AppendEntriesRequest',
      prevLogIndex: 1,
      prevLogTerm: 2,
      entries: [entry],
      commitIndex: 0,
    });
    const follower = { log: [value(2)], configuration: [0, 1] };
    const after = handled('AcceptAppendEntriesRequest', sent(changeTo(2, 0, 1, 2)), follower);
    expect(after?.configuration).toEqual([0, 1, 2]);
    const back = handled('AcceptAppendEntriesRequest', sent(value(3, 1)), after ?? {});
    expect(back?.configuration).toEqual([0, 1]);
    expect(back?.log).toEqual([value(2), value(3, 1)]);
  });

  it('is in snapshots, and survives a restart', () => {
    const snapshot = [value(2), changeTo(2, 0, 1, 2)];
    const install = { ...from, type: 'InstallSnapshotRequest', lastIncludedIndex: 2, lastIncludedTerm: 2 } as const;
    const after = handled('InstallSnapshot', { ...install, snapshot }, {}, 'snapshots');
    expect(after?.configuration).toEqual([0, 1, 2]);
    const { initial, actions } = model({}, 'snapshots');
    const restart = actions.find(({ name }) => name === 'Restart');
    const [step] = stepsBy(restart, { ...after, currentTerm: 3 } as Server, 0, initial.shared);
    expect(step?.node).toMatchObject({ configuration: [0, 1, 2], snapshotIndex: 2 });
  });

  it('decides whose votes and copies count', () => {
    const candidate = { state: 'Candidate', votesGranted: [0, 2] } as const;
    expect(stepsOf('BecomeLeader', candidate)).toEqual([]);
    expect(stepsOf('BecomeLeader', { ...candidate, configuration: [0, 1, 2] })).toHaveLength(1);
    // n3 is outside the configuration, so its own vote does not count.
    expect(stepsOf('BecomeLeader', { ...candidate, votesGranted: [1, 2] }, {}, 2)).toEqual([]);
    expect(stepsOf('BecomeLeader', { ...candidate, votesGranted: [0, 1, 2] }, {}, 2)).toHaveLength(1);

    const log = [value(2), value(2, 1)];
    expect(stepsOf('AdvanceCommitIndex', { log, matchIndex: [0, 0, 2] })).toEqual([]);
    expect(stepsOf('AdvanceCommitIndex', { log, matchIndex: [0, 2, 0] })).toMatchObject([{ commitIndex: 2 }]);
  });

  it('without the leader is committed by the others, and then the leader steps down', () => {
    const removed = { log: [value(2), changeTo(2, 1)], configuration: [1] };
    expect(stepsOf('AdvanceCommitIndex', { ...removed, matchIndex: [0, 1, 2] })).toEqual([]);
    expect(stepsOf('AdvanceCommitIndex', { ...removed, matchIndex: [0, 2, 0] })).toMatchObject([
      { commitIndex: 2, state: 'Follower' },
    ]);
    // An entry before the configuration can be committed first.
    const earlier = { ...removed, commitIndex: 0, matchIndex: [0, 1, 0] };
    expect(stepsOf('AdvanceCommitIndex', earlier)).toMatchObject([{ commitIndex: 1, state: 'Leader' }]);
  });

  it('contains the servers to which a leader can transfer its leadership', () => {
    const targets = (configuration: readonly number[]) =>
      stepsOf('TransferLeadership', { transferTo: null, configuration }).map(({ choice }) => choice);
    expect(targets([0, 1])).toEqual(['to n2']);
    expect(targets([1, 2])).toEqual(['to n2', 'to n3']);
  });

  it('is described with its servers', () => {
    const { words, initial } = model();
    const node = { ...(initial.nodes[0] as Server), log: [value(2), changeTo(2, 0, 2)], configuration: [0, 2] };
    expect(words.node(node)).toMatchObject({ log: '[2:v1 2:{n1,n3}]', configuration: '{n1,n3}' });
  });
});

describe('a model with membership changes', () => {
  it('has the states of plain Raft if the configuration contains all servers and does not change', () => {
    const bounds = { servers: 3, elections: 1, values: 1, restarts: 0 };
    const { distinct, generated, depth } = explore(raft(bounds), { symmetry: true });
    const same = explore(model({ ...bounds, members: 3, changes: 0 }), { symmetry: true });
    expect(same).toMatchObject({ verdict: 'valid', distinct, generated, depth });
  });

  it('violates no invariant on random walks with four servers, five terms and three changes', () => {
    const random = new Random(1);
    const specification = model({ servers: 4, elections: 4, values: 3, members: 3, changes: 3 });
    const found = simulate(specification, { walks: sized(30, 100), steps: 100, random: () => random.float() });
    expect(found.violation).toBeUndefined();
    for (const { name, generated } of found.coverage) expect(generated, name).toBeGreaterThan(0);
  });
});

describe('the bug of 2015', () => {
  /** The server that campaigns, by term. */
  const CANDIDATES: Readonly<Record<number, number>> = { 2: 0, 3: 1, 4: 0 };

  /** Steps without a message that the bug needs: n1 and n2 remove each other, and n2 replicates its change to n3. */
  function isNeeded(action: string, self: number, node: Server, choice: string | undefined): boolean {
    switch (action) {
      case 'RequestVote':
        return CANDIDATES[node.currentTerm + 1] === self;
      case 'RemoveServer':
        return choice === ['n2', 'n1'][self];
      case 'AppendEntries':
        return self === 1 && choice === 'to n3';
      default:
        return true;
    }
  }

  const onlyIf = (holds: RaftGuard['holds']): RaftGuard => ({
    name: 'IsNeeded',
    statement: 'The bug needs it.',
    holds,
  });

  function directed(specification: RaftSpecification): RaftSpecification {
    return {
      ...specification,
      actions: specification.actions.map((action) => ({
        ...action,
        guards: [
          ...action.guards,
          onlyIf((node, parameters, self) => isNeeded(action.name, self, node, action.label?.(parameters))),
        ],
      })),
      // n3 and n4 elect both leaders. n1 and n2 only learn the terms of each other.
      handlers: specification.handlers.map((handler) =>
        handler.name === 'HandleRequestVoteRequest'
          ? { ...handler, guards: [...handler.guards, onlyIf((_node, _message, self) => self >= 2)] }
          : handler,
      ),
    };
  }

  it('is reachable from the initial state: n1 and n2 remove each other, and a committed entry is lost', () => {
    const bounds = { servers: 4, elections: 3, values: 0, restarts: 0, members: 4, changes: 2 };
    const specification = raft({ ...bounds, features: ['membership'] }, 'changes-before-term-commit');
    const { violation } = explore(directed(specification));
    expect(violation?.rule).toBe('LeaderCompleteness');
    expect(violation?.path).toHaveLength(30);
    if (violation) expectReplay(specification, violation);
  });
});
