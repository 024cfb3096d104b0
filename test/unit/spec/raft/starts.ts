import type { RaftSpecification } from '../../../../spec/raft/raft.js';
import type { Bookkeeping, Server } from '../../../../spec/raft/server.js';

/**
 * An initial state, as changes of the specification's own. It has three servers, unless its description says otherwise.
 */
export interface Start {
  readonly nodes: readonly Partial<Server>[];
  readonly shared: Partial<Bookkeeping>;
}

/**
 * The specification with another initial state, which would take many steps to reach. Each server's disk has its
 * current state, unless the start gives it another one.
 */
export function startingFrom(specification: RaftSpecification, { nodes, shared }: Start): RaftSpecification {
  const { initial } = specification;
  return {
    ...specification,
    initial: {
      nodes: initial.nodes.map((node, server) => {
        const { currentTerm = 1, votedFor = null, log = [] } = nodes[server] ?? {};
        const disk = node.disk && { disk: { ...node.disk, currentTerm, votedFor, log }, durableIndex: log.length };
        return { ...node, ...disk, ...nodes[server] };
      }),
      shared: { ...initial.shared, ...shared },
    },
  };
}

/** n1 leads term 2, with the votes of all. */
export function elected(): Start {
  const voter = { currentTerm: 2, votedFor: 0 };
  return { nodes: [{ ...voter, state: 'Leader', votesGranted: [0, 1, 2] }, voter, voter], shared: { elections: 1 } };
}

/** n1 leads term 2, and all servers know that the first value is committed. No other value was requested. */
export function committed(values = 2): Start {
  const server = { currentTerm: 2, votedFor: 0, log: [{ term: 2, value: 0 }], commitIndex: 1 };
  const leader = {
    ...server,
    state: 'Leader',
    votesGranted: [0, 1, 2],
    nextIndex: [1, 2, 2],
    matchIndex: [0, 1, 1],
  } as const;
  const acked = [true, ...Array<null>(values - 1).fill(null)];
  return { nodes: [leader, server, server], shared: { elections: 1, acked } };
}

/**
 * n1 committed a value in term 2. n2 now leads term 3 with the vote of n3, which n1 does not know. n2 does not know
 * that the value is committed.
 */
export function anElectionLater(): Start {
  const [leader, server] = committed().nodes;
  const voter = { ...server, currentTerm: 3, votedFor: 1, commitIndex: 0 };
  const newer = { ...voter, state: 'Leader', votesGranted: [1, 2], nextIndex: [2, 2, 2] } as const;
  return { nodes: [leader ?? {}, newer, voter], shared: { elections: 2, acked: [true, null] } };
}

/**
 * n3 leads term 3, and has committed an entry that n2 has too. n1 has two entries of term 2 that no other server has.
 */
export function lagging(): Start {
  const server = { currentTerm: 3, votedFor: 2, log: [{ term: 3, value: 2 }] };
  const old = [
    { term: 2, value: 0 },
    { term: 2, value: 1 },
  ];
  const leader = {
    ...server,
    state: 'Leader',
    votesGranted: [1, 2],
    nextIndex: [1, 2, 1],
    matchIndex: [0, 1, 0],
    commitIndex: 1,
  } as const;
  return {
    nodes: [{ currentTerm: 3, log: old }, server, leader],
    shared: { elections: 2, acked: [false, false, true] },
  };
}

/**
 * Figure 8 (b) with three servers. n1 led term 2 and has an entry that no other server has. Then n3 led term 3 and has
 * another entry. Both have restarted, and n1 knows term 3.
 */
export function figure8(values: number): Start {
  return {
    nodes: [
      { currentTerm: 3, log: [{ term: 2, value: 0 }] },
      { currentTerm: 3, votedFor: 2 },
      { currentTerm: 3, votedFor: 2, log: [{ term: 3, value: 1 }] },
    ],
    shared: { elections: 2, acked: [false, false, ...Array<null>(values - 2).fill(null)] },
  };
}

/** n1 leads term 3 with the votes of the others. It has two entries of term 2 that they never had. */
export function ahead(): Start {
  const voter = { currentTerm: 3, votedFor: 0 };
  const log = [
    { term: 2, value: 0 },
    { term: 2, value: 1 },
  ];
  const leader = { ...voter, state: 'Leader', log, votesGranted: [0, 1, 2], nextIndex: [3, 3, 3] } as const;
  return { nodes: [leader, voter, voter], shared: { elections: 2, acked: [false, false] } };
}

/**
 * n1 leads term 2, and has removed n3 and then n2. Both changes are committed, and n2 knows this. All servers have the
 * first of two values. Needs the feature `membership`, with all servers in the initial configuration.
 */
export function shrunk(): Start {
  const server = { currentTerm: 2, votedFor: 0 };
  const value = { term: 2, value: 0 };
  const changes = [[0, 1], [0]].map((configuration) => ({ term: 2, value: null, configuration }));
  const member = { ...server, log: [value, ...changes], commitIndex: 3, configuration: [0] };
  const leader = {
    ...member,
    state: 'Leader',
    votesGranted: [0, 1, 2],
    nextIndex: [1, 4, 2],
    matchIndex: [0, 3, 1],
  } as const;
  return {
    nodes: [leader, member, { ...server, log: [value], commitIndex: 1 }],
    shared: { elections: 1, acked: [true, null], changes: 2 },
  };
}

/**
 * Four servers: n1 led term 2 and removed n2, but no other server knows this. n2 now leads term 3 with the votes of n3 and
 * n4. Needs the feature `membership`, with all servers in the initial configuration.
 */
export function changedAlone(): Start {
  const configuration = [0, 2, 3];
  const voter = { currentTerm: 3, votedFor: 1 };
  return {
    nodes: [
      { currentTerm: 3, log: [{ term: 2, value: null, configuration }], configuration },
      { ...voter, state: 'Leader', votesGranted: [1, 2, 3] },
      voter,
      voter,
    ],
    shared: { elections: 2, changes: 1 },
  };
}

/**
 * n1 leads term 2 and is the only voter. n3 is a learner, and n2 is no member. All know this configuration. Needs the
 * feature `learners`.
 */
export function withLearner(): Start {
  const configuration = { configuration: [0], learners: [2] };
  const log = [{ term: 2, value: null, ...configuration }];
  const server = { currentTerm: 2, votedFor: 0, log, commitIndex: 1, ...configuration };
  const leader = {
    ...server,
    state: 'Leader',
    votesGranted: [0],
    nextIndex: [1, 2, 2],
    matchIndex: [0, 1, 1],
  } as const;
  return { nodes: [leader, server, server], shared: { elections: 1, changes: 1 } };
}

/** Two servers: n1 leads term 3. Both have one entry of term 2 and one of term 3, which are committed. */
export function replicated(): Start {
  const log = [
    { term: 2, value: 0 },
    { term: 3, value: 1 },
  ];
  const server = { currentTerm: 3, votedFor: 0, log, commitIndex: 2 };
  const leader = { ...server, state: 'Leader', votesGranted: [0, 1], nextIndex: [1, 3], matchIndex: [0, 2] } as const;
  return { nodes: [leader, server], shared: { elections: 2, acked: [true, true] } };
}

/**
 * n2 led term 2 and committed an entry that n3 has too, then stepped down. n1 has the entry only in memory. Needs the
 * feature `durability`.
 */
export function unsynced(): Start {
  const server = { currentTerm: 2, votedFor: 1, log: [{ term: 2, value: 0 }] };
  return {
    nodes: [{ ...server, disk: { ...server, log: [] }, durableIndex: 0 }, { ...server, commitIndex: 1 }, server],
    shared: { elections: 1, acked: [true] },
  };
}
