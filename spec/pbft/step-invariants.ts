import { nodeName, type StepInvariant } from '../specification.js';
import { claimsProblem } from './claims.js';
import type { PbftMessage } from './messages.js';
import { quorumsOf } from './quorums.js';
import { itemAt, type Node, provedBy, type Replica, type SignedViewChange, type Slot } from './replica.js';
import { type InvariantRuleName, invariantRule } from './rules.js';
import type { Setting } from './setting.js';
import { newViewProblem, viewChangesProblem } from './view-change.js';

type PbftStepInvariant = StepInvariant<Node, PbftMessage>;

/** Invariants of each step of an honest replica. */
export function pbftStepInvariants({ bounds }: Setting): PbftStepInvariant[] {
  const quorums = quorumsOf(bounds.replicas);

  const newViewRecomputable = ofSteps('NewViewRecomputable', (_, after, sent) => {
    for (const message of sent) {
      if (message.type !== 'NewView') continue;
      const problem = bounds.macs
        ? (viewChangesProblem(message, quorums.quorum) ??
          claimsProblem(quorums, message.viewChanges, message.prePrepares))
        : newViewProblem(message, quorums, bounds.window);
      if (problem !== undefined) return `sent a NEW-VIEW for view ${after.view}: ${problem}`;
    }
    return undefined;
  });

  const viewMonotonic = ofSteps('ViewMonotonic', (before, after) =>
    after.view >= before.view ? undefined : `went from view ${before.view} back to ${after.view}`,
  );

  const noVoteAfterViewChange = ofSteps('NoVoteAfterViewChange', (before, after, sent) => {
    for (const message of sent) {
      // These messages do not belong to a view.
      if (message.type === 'Checkpoint' || message.type === 'Decided' || message.type === 'Other') continue;
      if (message.type === 'ViewChange') {
        const omitted = omittedBy(message.content, before);
        if (omitted !== undefined) return `omits ${omitted} in its VIEW-CHANGE`;
        continue;
      }
      if (message.view !== after.view)
        return `sent a ${message.type} in view ${message.view} while it was in view ${after.view}`;
      if (!after.active) return `sent a ${message.type} in view ${message.view} before it entered that view`;
    }
    return undefined;
  });

  const watermarksHold = ofSteps('WatermarksHold', (before, after) => {
    if (after.low < before.low) return `went from checkpoint ${before.low} back to ${after.low}`;
    const { view, low, slots, prepared } = after;
    const high = provedBy(after) + bounds.window;
    // Fast path: the slots are sorted, so if the first and the last are between the watermarks, all are.
    const areBetween =
      slots.length === 0 || ((slots[0] as Slot).sequence > low && (slots[slots.length - 1] as Slot).sequence <= high);
    const isWrong = ({ sequence }: Slot): boolean =>
      (sequence <= low || sequence > high) && (view !== before.view || !itemAt(before.slots, sequence));
    const wrong = areBetween ? undefined : slots.find(isWrong);
    if (wrong) return `accepted sequence number ${wrong.sequence}, which is not between ${low} and ${high}`;
    if (prepared === before.prepared) return undefined;
    const lost = before.prepared.find(
      (each, position) => each.sequence > low && prepared[position] !== each && !itemAt(prepared, each.sequence),
    );
    return (
      lost &&
      `discarded sequence number ${lost.sequence}, which had prepared, although its stable checkpoint is ${after.low}`
    );
  });

  return [newViewRecomputable, viewMonotonic, noVoteAfterViewChange, watermarksHold];
}

function omittedBy({ stable, prepared }: SignedViewChange, before: Replica): string | undefined {
  if (stable !== before.low) return `checkpoint ${before.low}`;
  const omitted = before.prepared.find(
    ({ sequence, view, digest }) =>
      !prepared.some((each) => each.sequence === sequence && each.view === view && each.digest === digest),
  );
  return omitted && `sequence number ${omitted.sequence}, which prepared in view ${omitted.view}`;
}

function ofSteps(
  name: InvariantRuleName,
  violation: (before: Replica, after: Replica, sent: readonly PbftMessage[]) => string | undefined,
): PbftStepInvariant {
  return {
    ...invariantRule(name),
    violation(before, after, self, sent) {
      if (before === null || after === null) return undefined;
      // A restart may roll a replica back to the votes that it had sent, so skip the comparison with `before`. The
      // guards of `Recover` limit the rollback.
      const what = violation(after.starts === before.starts ? before : after, after, sent);
      return what && `${nodeName(self)} ${what}`;
    },
  };
}
