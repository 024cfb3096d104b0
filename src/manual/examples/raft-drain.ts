// Extends Raft's specification: a server that an operator has drained no longer campaigns.
import { defineProtocol, type Extension, extend, nodeName, raft, raftMapping, tracedRaft } from 'assay/spec';

declare module 'assay/spec' {
  interface Server {
    readonly drained?: boolean;
  }
}

const drain: Extension = {
  restarted: () => ({ drained: false }),
  actions: [
    {
      ...{ name: 'Drain', section: '', statement: 'An operator drains a follower.' },
      guards: [{ name: 'IsFollower', statement: 'The server is a follower.', holds: ({ state }) => state === 'Follower' }],
      effect(server) {
        server.drained = true;
      },
    },
  ],
  changes: {
    RequestVote: { guards: [{ name: 'NotDrained', statement: 'The server is not drained.', holds: ({ drained }) => !drained }] },
  },
  invariants: [
    {
      ...{ name: 'DrainedNeverLeads', section: '', statement: 'No drained server is a leader.' },
      violation({ nodes }) {
        const self = nodes.findIndex(({ drained, state }) => drained && state === 'Leader');
        return self < 0 ? undefined : `${nodeName(self)} leads although it is drained`;
      },
    },
  ],
  words: { node: ({ drained }) => ({ drained: `${drained}` }) },
};

export default defineProtocol({
  name: 'raft-drain',
  bounds: { nodes: 2, elections: 2, values: 1 },
  specification: ({ nodes, elections, values }) => extend(raft({ servers: nodes, elections, values, restarts: 0 }), drain),
  mapping: (nodes) => raftMapping(extend(tracedRaft({ servers: nodes.length, preVote: true }), drain), nodes),
});
