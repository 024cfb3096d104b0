import { chunks } from './chunks.js';
import { durability } from './durability.js';
import type { Setting } from './extend.js';
import { jointConsensus } from './joint-consensus.js';
import { learners } from './learners.js';
import { leases } from './leases.js';
import { membership } from './membership.js';
import { pipelining } from './pipelining.js';
import { preVote } from './pre-vote.js';
import type { RaftSpecification } from './raft.js';
import { reads } from './reads.js';
import { sessions } from './sessions.js';
import { snapshots } from './snapshots.js';
import { stepDown } from './step-down.js';
import { transfer } from './transfer.js';

interface FeatureOfRaft {
  readonly statement: string;
  /** Adds the feature to a specification. The selected features that precede it in the list have already been added. */
  readonly extend: (base: RaftSpecification, setting: Setting) => RaftSpecification;
}

/** Optional parts of the model, in addition to §5 of the paper. A feature can change the rules of those before it. */
export const FEATURES = {
  pipelining: {
    statement: 'a leader sends any entries at any time, in batches, and a rejection says where the logs differ (§5.3)',
    extend: pipelining,
  },
  'step-down': { statement: 'a leader may step down at any time (thesis §6.2)', extend: stepDown },
  'pre-vote': {
    statement:
      'servers ask for pre-votes before an election, and ignore candidates while they hear from a leader (thesis §9.6, §4.2.3)',
    extend: preVote,
  },
  snapshots: { statement: 'snapshots replace the beginning of logs (§7)', extend: snapshots },
  chunks: { statement: 'a snapshot is sent in pieces (Figure 13); includes snapshots', extend: chunks },
  sessions: { statement: 'the state machine executes a retried request only once (thesis §6.3)', extend: sessions },
  reads: {
    statement: 'a leader answers reads without the log, after a round of messages to a quorum (thesis §6.4)',
    extend: reads,
  },
  leases: {
    statement: 'a leader answers reads at once, while its lease lasts (thesis §6.4.1)',
    extend: leases,
  },
  membership: {
    statement: 'leaders add and remove servers, one at a time (thesis §4.1)',
    extend: membership,
  },
  'joint-consensus': {
    statement: 'leaders change to any other set of servers, through a joint configuration (§6)',
    extend: jointConsensus,
  },
  learners: {
    statement: 'new servers get all entries before they vote (thesis §4.2.1)',
    extend: learners,
  },
  transfer: {
    statement: 'a leader hands its leadership over to a server of its choice (thesis §3.10)',
    extend: transfer,
  },
  durability: { statement: 'a crash loses state that was not synced to disk (Figure 2)', extend: durability },
} as const satisfies Record<string, FeatureOfRaft>;

export type Feature = keyof typeof FEATURES;
