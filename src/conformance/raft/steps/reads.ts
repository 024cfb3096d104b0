import { NO_ROUND } from '../../../consensus/raft/messages.js';
import type { TraceEvent } from '../../../history/trace.js';
import { formatDuration } from '../../../kernel/units.js';
import type { StepContext } from './context.js';
import { describeStep } from './describe-step.js';
import type { StepNode } from './node.js';
import { RULES, type StepRule } from './rules.js';
import { refusesRequests } from './transfers.js';

type Step<Name extends TraceEvent['name']> = TraceEvent & { readonly name: Name };

/** Thesis §6.4, steps 1 to 3: when a read arrives, the leader decides which index and which round it must wait for. */
export function readRequest({ divergences }: StepContext, node: StepNode, event: Step<'ReadRequest'>): void {
  const { reads } = node;
  const { read, readIndex, round, timeUs } = event;
  refusesRequests({ divergences }, node, event);
  const current = Math.max(node.commitIndex, reads.firstIndex);
  const allowed =
    node.role !== 'leader'
      ? `to redirect the read, because it is ${node.role}`
      : readIndex < current
        ? `to give the read at least index ${current}, the larger of its commit index and the first index of its term`
        : round <= reads.sentRound
          ? `to give the read a later round than ${reads.sentRound}, because messages of that round left before the read arrived`
          : undefined;
  if (allowed !== undefined)
    divergences.add(node, { rule: RULES.readIndex, timeUs, allowed, did: describeStep(event) });
  reads.waiting.set(read, { round, readIndex });
}

export function serveRead(context: StepContext, node: StepNode, event: Step<'ServeRead'>): void {
  const { how, timeUs } = event;
  if (how === 'lease') refusesRequests(context, node, event);
  const allowed = refusal(node, event) ?? (how === 'lease' ? expiredLease(context, node) : undefined);
  if (how === 'read-index') for (const read of event.reads) node.reads.waiting.delete(read);
  if (allowed !== undefined) {
    context.divergences.add(node, { rule: ruleOf(how), timeUs, allowed, did: describeStep(event) });
  }
}

/** A lease counts from the sending of a message that a majority has answered, not from the arrival of the answers. */
function expiredLease({ leaseUs }: StepContext, { reads, voters, place }: StepNode): string | undefined {
  if (leaseUs === undefined) return undefined;
  const renewed = (peer: number) => peer === place || !reads.isSilentFor(peer, leaseUs);
  if (voters.lacking(renewed) === 0) return undefined;
  return `to serve reads by its lease only while ${voters.needs('nodes')} have answered a message of the last ${formatDuration(leaseUs)} by its own clock; ${voters.having(renewed)}`;
}

function ruleOf(how: Step<'ServeRead'>['how']): StepRule {
  return how === 'read-index' ? RULES.readIndex : how === 'lease' ? RULES.leaseRead : RULES.followerRead;
}

/** What the specification allows instead; undefined if it allows the step. */
function refusal(
  { applied, role, reads, leaseGivenUp, voters, place }: StepNode,
  { how, reads: served, index }: Step<'ServeRead'>,
): string | undefined {
  const hasAnswered = (round: number) => (peer: number) => peer === place || reads.hasAnswered(peer, round);
  if (index !== applied) return `to serve reads from the state after index ${applied}, the last that it has applied`;
  if (how === 'follower') return undefined;
  if (role !== 'leader') return `to redirect the read, because it is ${role}`;
  if (how === 'lease') {
    if (leaseGivenUp) return 'to serve no more reads by lease in this term, because it told another node to campaign';
    if (applied < reads.firstIndex)
      return `to serve reads by its lease only once it has applied index ${reads.firstIndex}, the first of its term`;
    const answered = hasAnswered(NO_ROUND + 1);
    return voters.lacking(answered) === 0
      ? undefined
      : `to serve reads by its lease only once ${voters.needs('nodes')} have answered it; ${voters.having(answered)}`;
  }
  for (const read of served) {
    const waiting = reads.waiting.get(read);
    if (waiting === undefined) return `to serve only reads that are waiting; read ${read} is not`;
    const { round, readIndex } = waiting;
    if (readIndex > applied) return `to serve read ${read} only once it has applied index ${readIndex}`;
    const answered = hasAnswered(round);
    if (voters.lacking(answered) > 0) {
      return `to serve read ${read} only once ${voters.needs('nodes')} have answered round ${round} or a later one; ${voters.having(answered)}`;
    }
  }
  return undefined;
}
