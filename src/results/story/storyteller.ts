import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import type { OperationRef } from '../../core/contracts/checker.js';
import { LEADER_WORDS, type NodeWords } from '../../core/contracts/node-words.js';
import type { StepTeller } from '../../core/contracts/own-steps.js';
import { TEST_COMMAND_F } from '../../core/contracts/test-commands.js';
import type { CompletionEvent, FaultEvent, InvokeEvent, RunEvent, StatusEvent } from '../../core/history/events.js';
import type { LivenessEvent } from '../../core/history/liveness-events.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { isBuiltInStep } from '../../core/history/trace-vocabulary.js';
import { TraitorTracker } from '../../core/history/traitors.js';
import { twinLifetimes } from '../../core/history/twins.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime } from '../../core/kernel/units.js';
import type { RunRecord } from '../store/run-record.js';
import { type FailureId, findingOf } from '../verdict/failure.js';
import {
  brokenRuleClause,
  type Finding,
  findingsOf,
  nodeStatementsOf,
  provenAtUs,
  quotedRuleOf,
} from '../verdict/findings.js';
import { restsOnStatusAlone } from '../verdict/status-alone.js';
import { operationText } from '../words/describe-operation.js';
import { titleInStory } from './checker-story.js';
import { commandEvents } from './command-events.js';
import { faultEvents } from './fault-events.js';
import { inFewerSteps, SHORT_STORY_STEPS } from './fewer-steps.js';
import type { GuestStory } from './guest-story.js';
import { pbftEvents } from './pbft-events.js';
import { describeLag, raftEvents } from './raft-events.js';
import { restEvents } from './rest-events.js';
import { type Standstill, StandstillFinder } from './standstill.js';
import { type StoryEvent, withTopic } from './story-event.js';

/** One function per protocol, which picks that protocol's steps from a trace and describes them. */
const PROTOCOLS: readonly (typeof raftEvents)[] = [raftEvents, pbftEvents];

/** A story as a numbered list. */
export function storyText(story: readonly string[]): string {
  return story.map((event, index) => `${String(index + 1).padStart(2)}. ${event}\n`).join('');
}

/**
 * Describes in sentences what led to a violation: faults, leaders, how far entries got, and the operations that prove
 * it. It keeps the run's events in memory, except for messages, so it is for short runs.
 */
export class Storyteller {
  private readonly trace: TraceEvent[] = [];
  private readonly faults: FaultEvent[] = [];
  private readonly operations: (InvokeEvent | CompletionEvent)[] = [];
  /** When each node first reported itself as leader, for systems whose trace does not show that. */
  private readonly reportedLeaders: StoryEvent[] = [];
  private readonly leading = new Map<NodeId, string>();
  private readonly traitors = new TraitorTracker(Number.POSITIVE_INFINITY);
  private readonly standstills = new StandstillFinder();
  /** The nodes that were asked for their status. */
  private readonly nodes = new Set<NodeId>();

  /**
   * @param ownSteps describes the trace if its steps belong to a user's specification
   * @param guessesRoles whether the nodes' status is only a guess
   * @param ownNames the names that nodes have beside their ids
   * @param returnsEmpty whether each removed node rejoins with an empty disk
   */
  constructor(
    private readonly shows: FailureId,
    private readonly words: NodeWords = LEADER_WORDS,
    private readonly ownSteps?: StepTeller,
    private readonly guessesRoles = false,
    private readonly ownNames: readonly (readonly [NodeId, string])[] = [],
    private readonly returnsEmpty = false,
  ) {}

  observe(event: RunEvent): void {
    this.traitors.observe(event);
    this.standstills.observe(event);
    if (event.kind === 'trace') {
      if (this.ownSteps) this.ownSteps.observe(event);
      else if (event.name !== 'Send' && event.name !== 'Receive' && isBuiltInStep(event)) this.trace.push(event);
    } else if (event.kind === 'fault') this.faults.push(this.returnsEmpty ? withWipe(event) : event);
    else if (event.kind === 'status') this.observeStatus(event);
    else if ('process' in event) this.operations.push(event);
  }

  /**
   * Returns the story, or undefined if the run did not break the rule.
   *
   * @param witness adds story events that the run's events do not contain
   * @param later the events of the run's last phase
   */
  tell(
    checks: RunRecord['checks'],
    witness?: Pick<GuestStory, 'tell' | 'evidenceOf'>,
    later: readonly LivenessEvent[] = [],
  ): string[] | undefined {
    const end = findingOf(checks, this.shows);
    if (end === undefined) return undefined;
    // A failure of the last phase is dated at the start of that phase, but follows its requests.
    const toUs = end.anomaly.waited?.toUs ?? provenAtUs(end.anomaly);
    const requests = restEvents(later.filter(({ timeUs }) => timeUs <= toUs));
    const ending = { ...violationEvent(end), ...(requests.length > 0 && { timeUs: toUs }) };
    const until = <Event extends { timeUs: number }>(events: readonly Event[]) =>
      events.filter(({ timeUs }) => timeUs <= ending.timeUs).sort((left, right) => left.timeUs - right.timeUs);
    const trace = until(this.trace);
    // An entry must not be told before the operation that made it.
    const invokedUs = end.anomaly.operations.map(({ invokeUs }) => invokeUs);
    const steps = this.ownSteps?.tell(ending.timeUs) ?? PROTOCOLS.flatMap((eventsOf) => eventsOf(trace, invokedUs));
    const [cause = end] = findingsOf(checks);
    const twins = twinLifetimes(this.traitors.list(), [...this.nodes]);
    const isStuck = LIVENESS_CHECKS.includes(end.checker);
    const witnessed = witness?.tell(end.anomaly, isStuck, twins) ?? [];
    const standstill = isStuck ? this.standstills.at(ending.timeUs) : undefined;
    const explains = ({ timeUs, topic }: StoryEvent) =>
      topic !== 'faults' || timeUs < (standstill?.faultUs ?? Infinity);
    const events = until<Invocation>([
      ...[
        ...witnessed.filter(({ isEffect }) => !isEffect),
        ...withTopic('faults', faultEvents(this.faults, twins)),
        ...witnessed.filter(({ isEffect }) => isEffect),
      ].filter(explains),
      ...(standstill ? [this.laterFaults(standstill, ending.timeUs)] : []),
      ...(steps.length > 0 ? steps : withTopic('leaders', this.leaders())),
      ...requests,
      ...commandEvents(this.operations, ending.timeUs, wrongOperationOf(end)),
      ...withTopic('operations', this.operationEvents(end)),
      ...[violationEvent(cause)].filter(({ timeUs, text }) => timeUs < ending.timeUs && text !== ending.text),
    ]);
    // If nothing happened between the invocation of the wrong operation and its end, one step tells both.
    const invocation = events.at(-1)?.invocation;
    const isFolded = invocation !== undefined && invocation.of === wrongOperationOf(end);
    if (isFolded) events.pop();
    const details = isFolded ? ` (${invocation.details})` : '';
    const basis = restsOnStatusAlone(checks) ? "; this rests on the nodes' status alone" : '';
    const last = sentenceOf({ ...ending, text: `${ending.text}${details}${basis}` });
    const told = witness ? inFewerSteps(together(events), SHORT_STORY_STEPS - 1) : together(events);
    // Only a witness sees the disks, but the finding knows what they lost last.
    const losses = (!witness && !standstill && end.anomaly.circumstances?.losses) || [];
    return this.withOwnNames([
      ...told.map(sentenceOf),
      [last, witness?.evidenceOf(end) ?? [], this.statementsOf(end, trace), losses].flat().join(' '),
    ]);
  }

  /** The trace knows better than the nodes' status how far behind the node with the wrong answer was. */
  private statementsOf(end: Finding, trace: readonly TraceEvent[]): string[] {
    const { process, invokeUs = Infinity } = wrongOperationOf(end) ?? {};
    const answer = this.operations.find((each) => each.process === process && each.timeUs > invokeUs);
    const isRead = answer?.kind === 'ok' && answer.f === 'read';
    const lag = isRead && describeLag(trace, answer.node, { invokeUs, answerUs: answer.timeUs });
    const { anomaly } = end;
    return nodeStatementsOf(lag ? { ...anomaly, circumstances: { ...anomaly.circumstances, reports: lag } } : anomaly);
  }

  /** One step for all faults that hit a cluster which was stuck already. */
  private laterFaults({ fromUs, faultUs }: Standstill, endUs: Micros): StoryEvent {
    const later = this.faults.filter(
      ({ phase, timeUs, beganUs = timeUs }) => phase === 'inject' && beganUs >= faultUs && beganUs <= endUs,
    );
    const kinds = enumerated([...new Set(later.map(({ fault }) => fault.kind))]);
    const stuck = `the cluster has served no client for ${formatDuration(faultUs - fromUs)} without a fault`;
    const faults = `${count(later.length, 'later fault')} (${kinds}) ${later.length === 1 ? 'is' : 'are'} left out here`;
    return { timeUs: faultUs, text: `${stuck}, so ${faults}` };
  }

  /** Adds a node's own name where the story first mentions it, because its log and its peers use that name. */
  private withOwnNames(story: string[]): string[] {
    for (const [id, name] of this.ownNames) {
      const mention = new RegExp(`(?<![^ ])${id}(?![^ ,.;])`);
      const index = story.findIndex((sentence) => mention.test(sentence));
      if (index >= 0) story[index] = story[index]?.replace(mention, `${id} (${name})`) as string;
    }
    return story;
  }

  /**
   * The leaders to mention. Guessed roles fluctuate during elections, so only the guess at the start of each fault is
   * used: it shows which node the fault hit.
   */
  private leaders(): StoryEvent[] {
    if (!this.guessesRoles) return this.reportedLeaders;
    return this.faults
      .filter(({ phase }) => phase === 'inject')
      .flatMap(
        (fault) => this.reportedLeaders.findLast(({ timeUs }) => timeUs <= (fault.beganUs ?? fault.timeUs)) ?? [],
      )
      .filter(({ text }, index, all) => text !== all[index - 1]?.text);
  }

  private observeStatus({ node, timeUs, status }: StatusEvent): void {
    this.nodes.add(node);
    if (!status.up) return;
    const term = status.term === undefined ? '' : ` of ${this.words.term} ${status.term}`;
    const claim = this.guessesRoles ? 'seems to be' : 'reports that it is';
    const text = status.role === 'leader' ? `${node} ${claim} the ${this.words.leader}${term}` : '';
    if (text !== '' && text !== this.leading.get(node)) this.reportedLeaders.push({ timeUs, text });
    this.leading.set(node, text);
  }

  private operationEvents({ anomaly }: Finding): Invocation[] {
    return anomaly.operations.flatMap((of) => {
      const { process, invokeUs } = of;
      const own = this.operations.filter((event) => event.process === process);
      const index = own.findIndex(({ kind, timeUs }) => kind === 'invoke' && timeUs === invokeUs);
      const [invoked, ended] = [own[index], own[index + 1]];
      if (invoked === undefined || invoked.f === TEST_COMMAND_F || ended?.kind === 'invoke') return [];
      const operation = operationText({
        f: invoked.f,
        key: invoked.key ?? '',
        argument: JSON.stringify(invoked.value) ?? '',
        result: ended?.kind === 'ok' ? (JSON.stringify(ended.value) ?? '') : '',
        outcome: 'ok',
      });
      const text = `process ${process} invokes ${operation}, ${endingOf(ended)}`;
      if (ended?.kind !== 'ok' || !anomaly.title.startsWith(`process ${process} `)) return [{ timeUs: invokeUs, text }];
      const details = `invoked at ${showTime(invokeUs)}${ended.node ? `, answered by ${ended.node}` : ''}`;
      return [{ timeUs: invokeUs, text, invocation: { of, details } }];
    });
  }
}

/** The invocation of an operation. `details` is what the violation's title does not say of it. */
interface Invocation extends StoryEvent {
  readonly invocation?: { readonly of: object; readonly details: string };
}

function sentenceOf({ timeUs, text }: StoryEvent): string {
  return Number.isFinite(timeUs) ? `${showTime(timeUs)}: ${text}.` : `In the end, ${text}.`;
}

function wrongOperationOf({
  anomaly: { operations, violating = operations.length - 1 },
}: Finding): OperationRef | undefined {
  return operations[violating];
}

function endingOf(ended: CompletionEvent | undefined): string {
  if (ended === undefined) return 'which never completes';
  if (ended.kind === 'ok') return `answered ${ended.node ? `by ${ended.node} ` : ''}at ${showTime(ended.timeUs)}`;
  const outcome = ended.kind === 'fail' ? 'which fails' : 'whose outcome is unknown';
  return ended.error ? `${outcome}: ${ended.error}` : outcome;
}

function violationEvent({ anomaly }: Finding): StoryEvent {
  const quoted = quotedRuleOf(anomaly);
  const rule = quoted === undefined ? brokenRuleClause(anomaly) : `, which breaks ${quoted.replace(/\.$/, '')}`;
  return { timeUs: provenAtUs(anomaly), text: titleInStory(anomaly) + rule };
}

/** Joins what happens in the same microsecond, such as an election and the leader's first entry. */
function together(events: readonly StoryEvent[]): StoryEvent[] {
  const joined: StoryEvent[] = [];
  for (const { timeUs, text, topic } of events) {
    const before = joined.at(-1)?.timeUs === timeUs ? joined.pop() : undefined;
    joined.push({ timeUs, topic, text: before ? `${before.text}; ${text}` : text });
  }
  return joined;
}

function withWipe(event: FaultEvent): FaultEvent {
  return event.fault.kind === 'remove-member' ? { ...event, fault: { ...event.fault, wipe: true } } : event;
}
