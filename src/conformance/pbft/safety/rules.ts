import type { PbftMessage } from '../../../../spec/pbft/messages.js';
import type { Replica } from '../../../../spec/pbft/replica.js';
import { INVARIANT_RULES, type InvariantRuleName, invariantRule } from '../../../../spec/pbft/rules.js';
import type { Rule } from '../../../../spec/specification.js';
import type { SafetyChecker } from '../../engine/safety-checker.js';

/** The invariants of `spec/pbft`, except the one about clients: traces of replicas do not show what clients accept. */
const OF_THE_SPECIFICATION = Object.fromEntries(
  (Object.keys(INVARIANT_RULES) as InvariantRuleName[])
    .filter((name): name is ShownInvariant => name !== 'ReplyCertificate')
    .map((name) => [name, invariantRule(name)]),
) as Record<ShownInvariant, Rule>;

type ShownInvariant = Exclude<InvariantRuleName, 'ReplyCertificate'>;

/** Per-replica rules that the invariants depend on. */
const DUTIES = {
  StateHash: {
    section: '§4, §4.3',
    statement:
      'Replicas that have executed the same requests have the same state, even if one of them caught up by state transfer.',
  },
  DigestBinding: {
    section: '§4.2',
    statement: 'Each digest belongs to one batch of requests.',
  },
  OneVotePerPhase: {
    section: '§4.2, thesis §4.1',
    statement:
      'For each view and sequence number, an honest replica sends PREPAREs for only one digest and COMMITs for only one digest, even if it restarts in between.',
  },
  ViewMatch: {
    section: '§4.2',
    statement: 'A replica votes only in its current view, after that view has begun.',
  },
  ViewChangeComplete: {
    section: '§4.4',
    statement: 'A VIEW-CHANGE lists everything that its sender has prepared above its stable checkpoint.',
  },
  QuorumDistinct: {
    section: '§4.2',
    statement: 'A certificate needs votes from enough different replicas of the cluster.',
  },
  QuorumAuth: {
    section: '§4.2',
    statement:
      'To prepare a batch, a replica needs a pre-prepare from the primary, and PREPAREs with the same view, sequence number and digest. Each message must really come from its stated sender.',
  },
  CommitAuthentic: {
    section: '§4.2',
    statement:
      'To commit a batch, a replica needs COMMITs with the same view, sequence number and digest. Each COMMIT must really come from its stated sender.',
  },
  DecisionAuthentic: {
    section: '§4.2, Berger et al. 2021',
    statement:
      'A replica that did not commit a batch itself may execute the batch only after f+1 other replicas report having executed it.',
  },
  CheckpointDigest: {
    section: '§4.3',
    statement: 'All honest replicas have the same digest for the checkpoint at a sequence number.',
  },
  InstallStable: {
    section: '§4.3, thesis §4.6',
    statement: 'A checkpoint may be installed, or used to start a view, only after a quorum has taken that checkpoint.',
  },
} as const;

/** The rules in the order in which violations are listed, worst first. */
export const SAFETY_RULES = {
  Agreement: OF_THE_SPECIFICATION.Agreement,
  StateHash: rule('StateHash'),
  ExactlyOnce: OF_THE_SPECIFICATION.ExactlyOnce,
  Validity: OF_THE_SPECIFICATION.Validity,
  AppliedContiguous: OF_THE_SPECIFICATION.AppliedContiguous,
  DigestBinding: rule('DigestBinding'),
  PreparedUnique: OF_THE_SPECIFICATION.PreparedUnique,
  OneVotePerPhase: rule('OneVotePerPhase'),
  NewViewJustified: OF_THE_SPECIFICATION.NewViewJustified,
  ViewChangeComplete: rule('ViewChangeComplete'),
  CommittedImpliesPrepared: OF_THE_SPECIFICATION.CommittedImpliesPrepared,
  QuorumDistinct: rule('QuorumDistinct'),
  QuorumAuth: rule('QuorumAuth'),
  CommitAuthentic: rule('CommitAuthentic'),
  DecisionAuthentic: rule('DecisionAuthentic'),
  StableCheckpointCert: OF_THE_SPECIFICATION.StableCheckpointCert,
  CheckpointDigest: rule('CheckpointDigest'),
  InstallStable: rule('InstallStable'),
  ViewMonotonic: OF_THE_SPECIFICATION.ViewMonotonic,
  NoVoteAfterViewChange: OF_THE_SPECIFICATION.NoVoteAfterViewChange,
  ViewMatch: rule('ViewMatch'),
  WatermarksHold: OF_THE_SPECIFICATION.WatermarksHold,
} as const satisfies Record<string, Rule>;

export type SafetyRule = keyof typeof SAFETY_RULES;

/** Where the rules report their violations. */
export type PbftFindings = SafetyChecker<Replica, PbftMessage, SafetyRule>;

function rule(name: keyof typeof DUTIES): Rule {
  return { name, ...DUTIES[name] };
}
