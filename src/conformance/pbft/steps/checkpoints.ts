import type { PbftStep } from '../../../history/pbft/steps.js';
import type { Micros } from '../../../kernel/units.js';
import { whatCame } from '../mismatch.js';
import type { PbftReader } from '../reader.js';
import type { StepContext } from './context.js';
import { demand } from './demands.js';
import { notesCheckpoint } from './forgeries.js';
import type { StepReplica } from './replica.js';
import { RULES } from './rules.js';

type Step<Name extends PbftStep['name']> = PbftStep & { readonly name: Name };

/** §4.3: a replica takes a checkpoint of its state after every K-th sequence number. */
export function takeCheckpoint(
  context: StepContext,
  replica: StepReplica,
  { sequence, digest }: Step<'TakeCheckpoint'>,
  timeUs: Micros,
): void {
  const { interval = 1 } = context.options;
  const allowed =
    sequence !== replica.executed
      ? `only a checkpoint of its current state, at sequence number ${replica.executed}`
      : sequence % interval !== 0
        ? `a checkpoint only after every ${interval} sequence numbers`
        : replica.checkpoints.has(sequence)
          ? 'nothing, because it already has that checkpoint'
          : undefined;
  if (allowed !== undefined) {
    context.diverges(replica, { rule: RULES.execute, timeUs, allowed, did: `took checkpoint ${sequence}` });
  }
  replica.checkpoints.set(sequence, digest);
  notesCheckpoint(context, replica, sequence, digest);
  demandStable(context, replica, sequence, digest, timeUs);
}

/** §4.3: a checkpoint is stable once a quorum has sent CHECKPOINTs with the digest that the replica has itself. */
export function stabilizeCheckpoint(
  context: StepContext,
  replica: StepReplica,
  { sequence, digest, by }: Step<'StabilizeCheckpoint'>,
  timeUs: Micros,
): void {
  const unheard = by.filter((id) => {
    const voter = context.named(id);
    return (
      voter === undefined || (voter !== replica && !replica.checkpointVotes.mayHave(sequence, digest, voter.place))
    );
  });
  const mismatchFor = (id: string) => replica.checkpointVotes.mismatch(sequence, digest, context.reader.placeOf(id));
  const { quorum } = context.quorums;
  const own = replica.checkpoints.get(sequence) ?? replica.earlierCheckpoints.get(sequence);
  const allowed =
    sequence <= replica.stable
      ? `only checkpoints above ${replica.stable}`
      : own === undefined
        ? 'only a checkpoint that it has'
        : own !== digest
          ? `only digest ${own}, which it has for that checkpoint`
          : new Set(by).size < quorum
            ? `to declare it stable only with CHECKPOINTs from ${quorum} replicas`
            : unheard.length > 0
              ? `to count only CHECKPOINTs that it received; ${whatCame(unheard, mismatchFor)}`
              : undefined;
  if (allowed !== undefined) {
    const did = `declared checkpoint ${sequence} stable with ${by.join(', ') || 'no replica'}`;
    context.diverges(replica, { rule: RULES.handleCheckpoint, timeUs, allowed, did });
  }
  replica.stabilize(sequence, digest);
}

/** §4.3: a replica installs a state only if it is ahead of its own, and a quorum has signed its checkpoint. */
export function installState(
  context: StepContext,
  replica: StepReplica,
  { sequence, digest }: Step<'InstallState'>,
  timeUs: Micros,
): void {
  const { quorums, replicas } = context;
  const voters = replicas.filter(
    (voter) => voter !== replica && replica.checkpointVotes.mayHave(sequence, digest, voter.place),
  );
  // The proof may include its own CHECKPOINT from before a restart.
  const count = voters.length + (replica.restarted ? 1 : 0);
  const allowed =
    sequence <= replica.executed
      ? `only a state after sequence number ${replica.executed}`
      : count < quorums.quorum
        ? `only a state that ${quorums.quorum} replicas have signed; it had received signatures from ${voters.length} for that digest`
        : undefined;
  if (allowed !== undefined) {
    const did = `installed the state of checkpoint ${sequence} with digest ${digest}`;
    context.diverges(replica, { rule: RULES.installState, timeUs, allowed, did });
  }
  context.coverage.times.stateInstalled++;
  replica.checkpoints.set(sequence, digest);
  notesCheckpoint(context, replica, sequence, digest);
  replica.executed = sequence;
  const next = replica.slots.get(sequence + 1);
  if (next !== undefined) replica.touch(next);
}

/** Records a CHECKPOINT that the replica must count. */
export function countCheckpoint(
  context: StepContext,
  replica: StepReplica,
  author: number,
  sequence: number,
  digest: string,
  timeUs: Micros,
): void {
  const { window, interval = 1 } = context.options;
  if (sequence <= replica.stable || sequence > replica.stable + window || sequence % interval !== 0) return;
  let votes = replica.countedCheckpoints.get(sequence);
  if (votes === undefined) {
    votes = [];
    replica.countedCheckpoints.set(sequence, votes);
  }
  votes[author] ??= digest;
  const own = replica.checkpoints.get(sequence);
  if (own !== undefined) demandStable(context, replica, sequence, own, timeUs);
}

/** A relayed proof counts as one unit, whatever its authors have sent the replica before. */
export function hearRelayedProof(context: StepContext, replica: StepReplica, reader: PbftReader): void {
  const { sequence, digest, timeUs } = reader;
  if (sequence <= replica.stable || !replica.checkpointVotes.addRelayed(reader)) return;
  if (replica.checkpoints.get(sequence) !== digest) return;
  demand(context, replica, {
    rule: RULES.handleCheckpoint,
    timeUs,
    verb: `declare checkpoint ${sequence} stable`,
    after: 'a proof with the CHECKPOINTs of a quorum',
    isMet: () => replica.stable >= sequence,
  });
}

/** The replica must declare a checkpoint stable once it has the CHECKPOINTs of a quorum of honest replicas. */
function demandStable(
  context: StepContext,
  replica: StepReplica,
  sequence: number,
  digest: string,
  timeUs: Micros,
): void {
  const votes = replica.countedCheckpoints.get(sequence) ?? [];
  const of = context.replicas.filter((voter) => voter !== replica && votes[voter.place] === digest);
  if (of.length + 1 < context.quorums.quorum || sequence <= replica.stable) return;
  demand(context, replica, {
    rule: RULES.handleCheckpoint,
    timeUs,
    verb: `declare checkpoint ${sequence} stable`,
    after: `CHECKPOINTs of ${of.map(({ id }) => id).join(', ')}`,
    // A traitor may have sent another digest before, when the checkpoint was too far ahead to be counted.
    of,
    isMet: () => replica.stable >= sequence,
  });
}
