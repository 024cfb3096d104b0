// Names the steps that the specification has refused. Nothing here decides whether a step is legal.

import type { PbftMessage } from '../../../../spec/pbft/messages.js';
import { primaryOf, quorumsOf } from '../../../../spec/pbft/quorums.js';
import { itemAt, type Replica } from '../../../../spec/pbft/replica.js';
import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { RefusedStep } from '../../engine/refusals.js';
import type { Mistake } from '../../engine/safety-checker.js';
import type { WatchedReplica } from '../duties/duties.js';
import { type Mismatch, mismatchOf } from '../mismatch.js';
import type { Vote } from '../network/heard-votes.js';
import type { Mailbox } from '../network/mailbox.js';
import { toSpecDigest } from '../network/messages.js';
import type { SafetyRule } from './rules.js';

/** The rule that is broken if a guard fails, and a clause that follows what the replica did. */
const OF_GUARDS: Readonly<Record<string, readonly [SafetyRule, string]>> = {
  BetweenWatermarks: ['WatermarksHold', 'which is not between its watermarks'],
  AboveLow: ['WatermarksHold', 'although it had a later stable checkpoint'],
  KeepsCheckpoint: ['WatermarksHold', 'although it had announced a later checkpoint'],
  OneDigest: ['PreparedUnique', 'although it had accepted another digest there'],
  KeepsView: ['ViewMonotonic', 'although it had announced a later view'],
  IsLater: ['ViewMonotonic', 'although it had reached that view'],
  InOrder: ['AppliedContiguous', 'which was not the next one'],
  IsAhead: ['AppliedContiguous', 'although it had executed that far'],
  IsSigned: ['InstallStable', 'without having received the signatures of a quorum'],
};

/** For each step that counts votes: the rules for too few votes, and for votes that did not come as counted. */
const OF_CERTIFICATES: Readonly<Record<string, readonly [tooFew: SafetyRule, notReceived: SafetyRule]>> = {
  Prepared: ['QuorumDistinct', 'QuorumAuth'],
  CommittedLocal: ['QuorumDistinct', 'CommitAuthentic'],
  LearnDecision: ['DecisionAuthentic', 'DecisionAuthentic'],
  StabilizeCheckpoint: ['StableCheckpointCert', 'StableCheckpointCert'],
};

export function pbftMistakes(
  ids: readonly NodeId[],
  mailbox: Mailbox,
  refusal: RefusedStep<Replica>,
  { self, current: { event: traced, message } }: WatchedReplica,
): Mistake<SafetyRule>[] {
  const { before } = refusal;
  const event = traced as PbftStep;
  const guard = refusal.guard?.name ?? '';
  const did = `${ids[self]} ${refusal.did()}`;
  if (message) return event.name === 'Send' && message.from === self ? ofMessage(`${ids[self]}`, before, message) : [];
  const named = OF_GUARDS[guard];
  if (named) return [[named[0], `${did}, ${named[1]}`]];
  if (guard === 'InItsView' && 'view' in event && !(before.active && before.view === event.view))
    return [inOtherView(did, event.view, before)];
  if (event.name === 'EnterView' && event.view < before.view + Number(before.active))
    return [['ViewMonotonic', `${did}, although it had entered that view or left it`]];
  const rules = OF_CERTIFICATES[event.name];
  if (rules === undefined || !('by' in event)) return [];
  const { quorum, weak } = quorumsOf(ids.length);
  const distinct = ids.filter((id) => event.by.includes(id)).length;
  const replicas = count(distinct, 'different replica');
  if (distinct < event.by.length) return [['QuorumDistinct', `${did}, which are only ${replicas}`]];
  const needed = event.name === 'LearnDecision' ? weak : quorum;
  if (distinct < needed) return [[rules[0], `${did}, but needs ${needed} replicas`]];
  if (guard === 'IsPrepared' && itemAt(before.slots, event.sequence)?.phase !== 'committed')
    return [['CommittedImpliesPrepared', `${did}, without having prepared it`]];
  for (const [from, id] of ids.entries()) {
    const wrong = from !== self && event.by.includes(id) && notReceived(mailbox, event, from, self, ids.length);
    if (wrong) return [[rules[1], `${ids[self]} counts a ${wrong.type} from ${id} ${wrong.how}`, from]];
  }
  return [];
}

/** Undefined if the replica may have received the vote that it counts. */
function notReceived(
  { votes, checkpoints }: Mailbox,
  event: Extract<PbftStep, { readonly by: unknown }>,
  from: number,
  to: number,
  replicas: number,
): { readonly type: string; readonly how: string } | undefined {
  const { sequence, digest } = event;
  const told = (type: string, where: string, came: Mismatch | undefined) => ({
    type,
    how: `for ${where}${came ? `, but received it ${came.brief}` : ' that it never received'}`,
  });
  if (event.name === 'StabilizeCheckpoint') {
    if (checkpoints.mayHave(sequence, digest, from)) return undefined;
    return told('CHECKPOINT', `${sequence}`, checkpoints.mismatch(sequence, digest, from));
  }
  const view = 'view' in event ? event.view : 0;
  const type = event.name === 'Prepared' ? 'Prepare' : event.name === 'CommittedLocal' ? 'Commit' : 'Decided';
  const vote = { from, to, type, view, sequence, digest: toSpecDigest(digest) } as Vote;
  if ((type === 'Prepare' && from === primaryOf(view, replicas)) || votes.mayHave(vote)) return undefined;
  const like = votes.like(vote).map((other) => ({ view: other.view, digest: `${other.digest}` }));
  const where = `sequence number ${sequence}${'view' in event ? ` in view ${view}` : ''}`;
  return told(type.toUpperCase(), where, mismatchOf({ view, digest }, like));
}

function ofMessage(id: string, before: Replica, message: PbftMessage): Mistake<SafetyRule>[] {
  if (message.type === 'ViewChange') {
    const { view, stable, prepared } = message.content;
    const omitted = before.prepared.find(
      (own) =>
        own.sequence > stable &&
        own.view < view &&
        !prepared.some(
          (told) =>
            told.sequence === own.sequence &&
            (told.view > own.view || (told.view === own.view && told.digest === own.digest)),
        ),
    );
    const title = `${id} left sequence number ${omitted?.sequence} out of its VIEW-CHANGE for view ${view}`;
    return omitted ? [['ViewChangeComplete', title]] : [];
  }
  if (message.type !== 'PrePrepare' && message.type !== 'Prepare' && message.type !== 'Commit') return [];
  const { type, view, sequence, digest } = message;
  const sent = `${id} sent a ${type === 'PrePrepare' ? 'pre-prepare' : type.toUpperCase()} for`;
  const other = itemAt(before.accepted ?? [], sequence, (own) => own.view === view && own.digest !== digest);
  if (other) return [['OneVotePerPhase', `${sent} a second digest at sequence number ${sequence} in view ${view}`]];
  const isInView = before.active && before.view === view;
  return isInView ? [] : [inOtherView(`${sent} sequence number ${sequence} in view ${view}`, view, before)];
}

function inOtherView(did: string, view: number, before: Replica): Mistake<SafetyRule> {
  return view < before.view
    ? ['NoVoteAfterViewChange', `${did}, although it had left that view`]
    : ['ViewMatch', `${did}, although it had not entered that view`];
}
