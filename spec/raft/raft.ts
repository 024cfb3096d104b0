import type { Specification } from '../specification.js';
import { type RaftBounds, raftActions, volatileState } from './actions.js';
import { DEFECTS, type Defect, type DefectOfRaft } from './defects.js';
import { without } from './extend.js';
import { FEATURES, type Feature } from './features.js';
import { raftHandlers } from './handlers.js';
import { RAFT_INVARIANTS, RAFT_STEP_INVARIANTS } from './invariants.js';
import type { RaftMessage } from './messages.js';
import { RAFT_RENAMED } from './renaming.js';
import type { Bookkeeping, Server } from './server.js';
import { RAFT_WORDS } from './words.js';

export type RaftSpecification = Specification<Server, RaftMessage, Bookkeeping>;

/**
 * Raft as a bounded model, with the features in `bounds`.
 *
 * @param defect a bug to switch on in the specification. A feature's defect has no effect without that feature.
 */
export function raft(bounds: RaftBounds, defect?: Defect): RaftSpecification {
  const features = new Set(bounds.features);
  if (features.has('chunks')) features.add('snapshots');
  const wanted = (Object.keys(FEATURES) as Feature[]).filter((name) => features.has(name));
  const whole = wanted.reduce(
    (raft, name) => FEATURES[name].extend(raft, { bounds, defect }),
    plainRaft(bounds, defect),
  );
  const guard = defect && (DEFECTS[defect] as DefectOfRaft).without;
  return guard === undefined ? whole : without(whole, guard);
}

/**
 * Raft as a bounded model: elections, replication and commitment over a network that delays, reorders and loses
 * messages. The reachable states are exactly those of `specifications/standard-raft/Raft.tla` in
 * Vanlightly/raft-tlaplus, so TLC's counts confirm this specification.
 */
function plainRaft(bounds: RaftBounds, defect: Defect | undefined): RaftSpecification {
  const { servers, values } = bounds;
  const server: Server = { currentTerm: 1, votedFor: null, log: [], ...volatileState(servers) };
  return {
    name: 'raft',
    initial: {
      nodes: Array<Server>(servers).fill(server),
      shared: { elections: 0, restarts: 0, acked: Array<null>(values).fill(null) },
    },
    actions: raftActions(bounds, defect),
    handlers: raftHandlers(defect),
    // Vote requests and empty AppendEntries are sent only once. Otherwise a leader could send empty AppendEntries
    // forever, and the model would be unbounded.
    sentOnce: (message) =>
      message.type === 'RequestVoteRequest' ||
      (message.type === 'AppendEntriesRequest' && message.entries.length === 0),
    invariants: RAFT_INVARIANTS,
    stepInvariants: RAFT_STEP_INVARIANTS,
    renamed: RAFT_RENAMED,
    words: RAFT_WORDS,
  };
}
