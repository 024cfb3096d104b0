import type { PbftStep } from '../../../history/pbft/steps.js';
import type { NodeId } from '../../../kernel/ids.js';
import type { Micros } from '../../../kernel/units.js';
import { whatCame } from '../mismatch.js';
import type { StepContext } from './context.js';
import type { StepReplica } from './replica.js';
import { RULES } from './rules.js';
import { COMMITTED, type PhaseVotes, PREPARED, type StepSlot } from './slot.js';

type Step<Name extends PbftStep['name']> = PbftStep & { readonly name: Name };

/** §4.2: a batch prepares with an accepted pre-prepare and matching PREPAREs. */
export function prepared(context: StepContext, replica: StepReplica, step: Step<'Prepared'>, timeUs: Micros): void {
  const { view, sequence, digest, by } = step;
  const slot = replica.slot(sequence);
  const allowed = preparedProblem(context, replica, slot, step);
  if (allowed !== undefined) {
    const did = `prepared digest ${digest} at sequence number ${sequence} in view ${view} with ${by.join(', ')}`;
    context.diverges(replica, { rule: RULES.handlePrepare, timeUs, allowed, did });
  }
  const act = slot.act(view, digest);
  act.what |= PREPARED;
  act.commit.statuses = replica.statuses;
  slot.prepared = act;
  replica.touch(slot);
}

function preparedProblem(
  context: StepContext,
  replica: StepReplica,
  slot: StepSlot,
  step: Step<'Prepared'>,
): string | undefined {
  const { view, digest, by } = step;
  const wrong = votedProblem(replica, slot, view, digest);
  if (wrong !== undefined) return wrong;
  if (slot.did(view, digest, PREPARED)) return 'nothing, because it had already prepared this';
  const primary = context.primaryOf(view);
  const { prepares } = context.quorums;
  if (!by.includes(primary.id)) return `to prepare only with the pre-prepare of ${primary.id}`;
  if (different(by, primary.id) < prepares) return `to prepare only with PREPAREs from ${prepares} backups`;
  return uncounted(context, replica, by, slot.prepares, step, 'PREPARE', primary);
}

/** §4.2: a prepared batch commits with matching COMMITs. */
export function committedLocal(
  context: StepContext,
  replica: StepReplica,
  step: Step<'CommittedLocal'>,
  timeUs: Micros,
): void {
  const { view, sequence, digest, by } = step;
  const slot = replica.slot(sequence);
  const allowed = committedProblem(context, replica, slot, step);
  if (allowed !== undefined) {
    const did = `committed digest ${digest} at sequence number ${sequence} in view ${view} with ${by.join(', ')}`;
    context.diverges(replica, { rule: RULES.handleCommit, timeUs, allowed, did });
  }
  slot.act(view, digest).what |= COMMITTED;
  replica.touch(slot);
}

function committedProblem(
  context: StepContext,
  replica: StepReplica,
  slot: StepSlot,
  step: Step<'CommittedLocal'>,
): string | undefined {
  const { view, digest, by } = step;
  const wrong = votedProblem(replica, slot, view, digest);
  if (wrong !== undefined) return wrong;
  if (slot.did(view, digest, COMMITTED)) return 'nothing, because it had already committed this';
  if (!slot.did(view, digest, PREPARED)) return 'nothing, because it had not prepared this';
  const { quorum } = context.quorums;
  if (different(by) < quorum) return `to commit only with COMMITs from ${quorum} replicas`;
  return uncounted(context, replica, by, slot.commits, step, 'COMMIT');
}

function votedProblem(replica: StepReplica, slot: StepSlot, view: number, digest: string): string | undefined {
  if (!replica.active) return `nothing before view ${replica.view} begins`;
  const { accepted } = slot;
  if (accepted === undefined) return 'nothing, because it had accepted no pre-prepare at that sequence number';
  if (accepted.view !== view || accepted.digest !== digest || view !== replica.view) {
    return `only digest ${accepted.digest} in view ${replica.view}; it had accepted that digest in view ${accepted.view}`;
  }
  return undefined;
}

/** Number of different replicas in `by`, without `except`. */
function different(by: readonly NodeId[], except?: NodeId): number {
  let count = 0;
  for (let index = 0; index < by.length; index++) {
    const id = by[index] as NodeId;
    if (id !== except && by.indexOf(id) === index) count++;
  }
  return count;
}

/** What is allowed instead if some of the counted votes were never received. */
function uncounted(
  context: StepContext,
  replica: StepReplica,
  by: readonly NodeId[],
  votes: PhaseVotes,
  { view, digest }: { readonly view: number; readonly digest: string },
  what: string,
  except?: StepReplica,
): string | undefined {
  let wrong: NodeId[] | undefined;
  for (const id of by) {
    const voter = context.named(id);
    if (voter !== undefined && (voter === replica || voter === except)) continue;
    if (voter === undefined || !votes.mayCount(voter.place, view, digest)) wrong = [...(wrong ?? []), id];
  }
  if (wrong === undefined) return undefined;
  const came = whatCame(wrong, (id) => votes.mismatch(context.reader.placeOf(id), { view, digest }), replica.restarted);
  return `to count only a ${what} that it received; ${came}`;
}
