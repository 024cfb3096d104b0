import type { PbftStep } from '../../../history/pbft/steps.js';
import type { Micros } from '../../../kernel/units.js';
import { whatCame } from '../mismatch.js';
import type { PbftReader } from '../reader.js';
import type { StepContext } from './context.js';
import type { StepReplica } from './replica.js';
import { RULES } from './rules.js';
import type { StepSlot } from './slot.js';

type Step<Name extends PbftStep['name']> = PbftStep & { readonly name: Name };

/** The view of DECIDED messages, which have none: a decision holds in all views. */
export const NO_VIEW = 0;

/** A replica accepts a decision that f+1 others say they have executed, in any view. */
export function learnDecision(
  context: StepContext,
  replica: StepReplica,
  step: Step<'LearnDecision'>,
  timeUs: Micros,
): void {
  const { sequence, digest, by } = step;
  const slot = replica.slot(sequence);
  const allowed = learnProblem(context, replica, slot, step);
  if (allowed !== undefined) {
    const did = `accepted digest ${digest} at sequence number ${sequence}, as executed by ${by.join(', ')}`;
    context.diverges(replica, { rule: RULES.learnDecision, timeUs, allowed, did });
  }
  context.coverage.times.decisionLearnt++;
  slot.learnt = digest;
  replica.learnBatch(digest, null, sequence);
  replica.touch(slot);
}

function learnProblem(
  context: StepContext,
  replica: StepReplica,
  slot: StepSlot,
  { sequence, digest, by }: Step<'LearnDecision'>,
): string | undefined {
  if (sequence <= replica.executed) return 'nothing, because it had already executed that sequence number';
  if (slot.learnt !== undefined) return 'nothing, because it already knew the decision';
  const others = new Set(by.filter((id) => id !== replica.id));
  const { weak } = context.quorums;
  if (others.size < weak) return `only a decision that ${weak} others have reported`;
  const unheard = [...others].filter((id) => {
    const voter = context.named(id);
    return voter === undefined || !slot.decisions.mayCount(voter.place, NO_VIEW, digest);
  });
  if (unheard.length === 0) return undefined;
  const mismatchFor = (id: string) => slot.decisions.mismatch(context.reader.placeOf(id), { view: NO_VIEW, digest });
  return `only a decision with DECIDED messages that it received; ${whatCame(unheard, mismatchFor, replica.restarted)}`;
}

/** A replica reports only decisions that it has executed. */
export function tellDecision(context: StepContext, replica: StepReplica, reader: PbftReader): void {
  const { sequence, digest, timeUs } = reader;
  // A message that waits for the disk is sent even if a checkpoint has covered it in the meantime.
  if (sequence <= replica.stable || replica.slots.get(sequence)?.executed === digest) return;
  context.diverges(replica, {
    rule: RULES.learnDecision,
    timeUs,
    allowed: 'only decisions that it had executed',
    did: `reported that digest ${digest} was decided at sequence number ${sequence}`,
  });
}

/** A replica accepts a decision as soon as f+1 others report it, and executes it when it is next. */
export function settleDecision(context: StepContext, replica: StepReplica, slot: StepSlot, timeUs: Micros): void {
  const { sequence, learnt } = slot;
  if (sequence <= Math.max(replica.executed, replica.proved - context.options.window)) return;
  const isNext = sequence === replica.executed + 1;
  const isOpen =
    learnt === undefined ? slot.decisions.most(NO_VIEW) >= context.quorums.weak : isNext && replica.surelyHas(learnt);
  if (!isOpen) return;
  const verb = learnt === undefined ? 'accept the decision for' : 'execute';
  context.diverges(replica, {
    rule: learnt === undefined ? RULES.learnDecision : RULES.execute,
    timeUs,
    allowed: `only to ${verb} sequence number ${sequence}, which ${context.quorums.weak} others have reported as executed`,
    did: `did not ${verb} sequence number ${sequence}, but handled another message`,
  });
}
