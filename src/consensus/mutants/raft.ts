import type { HintWithStepVerdict, PatchedMutant } from '../../core/contracts/mutant.js';
import { CLIENTS } from './raft/clients.js';
import { COMMIT } from './raft/commit.js';
import { ELECTION } from './raft/election.js';
import { LEADERSHIP_TRANSFER } from './raft/leadership-transfer.js';
import { MEMBERSHIP } from './raft/membership.js';
import { MIXED_VERSIONS } from './raft/mixed-versions.js';
import { PERSISTENCE } from './raft/persistence.js';
import { READS } from './raft/reads.js';
import { REPLICATION } from './raft/replication.js';
import { SNAPSHOTS } from './raft/snapshots.js';

export type RaftMutant = PatchedMutant<HintWithStepVerdict>;

export const RAFT_MUTANTS: readonly RaftMutant[] = [
  ...ELECTION,
  ...PERSISTENCE,
  ...REPLICATION,
  ...COMMIT,
  ...SNAPSHOTS,
  ...CLIENTS,
  ...READS,
  ...LEADERSHIP_TRANSFER,
  ...MEMBERSHIP,
  ...MIXED_VERSIONS,
];
