import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { showTime } from '../../../core/kernel/units.js';
import type { PbftSafetyState } from './cluster.js';
import { checkStateHash } from './execution.js';
import type { Replica } from './replica.js';
import { checkDistinctVoters } from './slots.js';
import { reportCheckpointRollback } from './views.js';

type Step<Name extends PbftStep['name']> = PbftStep & { readonly name: Name };

export function takeCheckpoint(
  cluster: PbftSafetyState,
  replica: Replica,
  { sequence, digest }: Step<'TakeCheckpoint'>,
): void {
  cluster.checkpoint(sequence)?.holds(cluster, replica, digest, true);
}

/**
 * Checks the rule StableCheckpointCert: the replica received CHECKPOINTs from a quorum, and the quorum's honest members
 * really had that checkpoint.
 */
export function stabilizeCheckpoint(
  cluster: PbftSafetyState,
  replica: Replica,
  { sequence, digest, by }: Step<'StabilizeCheckpoint'>,
): void {
  if (sequence <= replica.stable)
    reportCheckpointRollback(cluster, replica, sequence, 'declared stable', replica.stable);
  checkDistinctVoters(cluster, replica, by, `declared checkpoint ${sequence} stable`, 'StableCheckpointCert');
  const facts = cluster.checkpoint(sequence);
  for (const id of by) {
    const voter = cluster.named(id);
    if (voter === undefined) continue;
    if (voter !== replica && !replica.checkpointVotes.mayHave(sequence, digest, voter.nodeIndex)) {
      const came = replica.checkpointVotes.mismatch(sequence, digest, voter.nodeIndex);
      const vote = `CHECKPOINT for ${sequence} from ${voter.id}`;
      cluster.report(
        'StableCheckpointCert',
        `${replica.id} counts a ${vote}${came ? `, but received it ${came.brief}` : ' that it never received'}`,
        [replica, voter],
        [
          `${replica.id} had received ${came ? `a ${vote} ${came.exact}` : `no ${vote}, not even in a proof`}.`,
          `${showTime(cluster.nowUs)}: ${replica.id} counted a ${vote} with digest ${digest}.`,
        ],
      );
    }
    facts?.counts(cluster, { by: voter, digest, told: replica, timeUs: cluster.nowUs });
  }
  replica.stabilize(sequence);
  cluster.forget();
}

/** Checks the rules InstallStable, CheckpointDigest and StateHash. */
export function installState(
  cluster: PbftSafetyState,
  replica: Replica,
  { sequence, digest, stateHash }: Step<'InstallState'>,
): void {
  if (sequence < replica.executed) {
    cluster.report(
      'AppliedContiguous',
      `${replica.id} installed the state after sequence number ${sequence}, although it had executed up to ${replica.executed}`,
      [replica],
      [
        `${replica.id} had executed everything up to sequence number ${replica.executed}.`,
        `${showTime(cluster.nowUs)}: it went back to the state after sequence number ${sequence}.`,
      ],
    );
  }
  const facts = cluster.checkpoint(sequence);
  facts?.relies(cluster, { replica, digest, timeUs: cluster.nowUs, did: 'installed the state of checkpoint' });
  facts?.holds(cluster, replica, digest);
  replica.executed = sequence;
  checkStateHash(cluster, replica, sequence, stateHash, 'installed the state after');
}
