import type { MemberChanges } from '../../../core/contracts/member-changes.js';
import type { TraceFileFacts } from '../../../core/contracts/trace-specification.js';
import type {
  PartialMessage,
  PartialTraceEvent,
  RecordableEvent,
  TraceHeader,
} from '../../../core/history/raft/schema.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { RecordedConfigurations } from './configurations.js';
import { Leaderships } from './leaderships.js';
import { RecordedFields } from './recorded-fields.js';
import { UnrecordedChanges } from './unrecorded-changes.js';

/**
 * The kinds of events that one node records completely. If an event of such a kind is absent, it did not happen. For
 * example, a node that records its received messages has received no others.
 */
export class RecordedEventKinds {
  readonly recorded = new Set<RecordableEvent>();
  /** The terms that the node led, according to its own trace. */
  private readonly led = new Set<number>();
  /** Whether the node may have led terms that its trace does not show. */
  private mayHaveLedMore: boolean | undefined;
  readonly leaderships = new Leaderships();
  /** Whether the node's first event is its start. Undefined if the node has recorded nothing. */
  beginsWithStart: boolean | undefined;
  /**
   * Whether the node only ever had one process: its trace has exactly one start, which is its first event and has term
   * 0 or no term.
   */
  hasOnlyProcess = false;
  startsWithoutTerm = false;
  /**
   * The last index of the log that the node already had in term 0. The node was seeded with these entries, for example
   * from a snapshot when it joined, so their terms may be later than its own term.
   */
  seededTo = 0;
  /** The last index of each snapshot that the node installed. */
  readonly installed = new Set<number | undefined>();

  note(event: PartialTraceEvent): void {
    const { name } = event;
    const kind = KINDS[name];
    if (kind !== undefined) this.recorded.add(kind);
    this.mayHaveLedMore ??= name !== 'InitState';
    if (name === 'InitState') this.hasOnlyProcess = this.beginsWithStart === undefined && !event.term;
    this.beginsWithStart ??= name === 'InitState';
    this.leaderships.note(event);
    this.seededTo = Math.max(this.seededTo, seededBy(event));
    if (name === 'InitState') this.startsWithoutTerm ||= event.term === undefined;
    if (name === 'InstallSnapshot') this.installed.add(event.index);
    if (name !== 'BecomeLeader') return;
    if (event.term === undefined) this.mayHaveLedMore = true;
    else this.led.add(event.term);
  }

  hasLed(term: number): boolean {
    return this.led.has(term);
  }

  /** Whether the node's trace proves that it did not lead `term`. */
  hasNotLed(term: number): boolean {
    return this.has('roles') && this.has('starts') && this.mayHaveLedMore === false && !this.led.has(term);
  }

  has(kind: RecordableEvent): boolean {
    return this.recorded.has(kind);
  }
}

/**
 * If the event shows the node in term 0, the last index of its log; otherwise 0. Infinite if that log has entries but
 * its end is unknown.
 */
function seededBy(event: PartialTraceEvent): number {
  if (event.name === 'State' && event.term === 0) {
    return event.lastIndex ?? (event.lastTerm || event.commitIndex ? Number.POSITIVE_INFINITY : 0);
  }
  if (event.name !== 'InitState' || event.term !== 0) return 0;
  const { snapshotIndex, snapshotTerm, log = [] } = event;
  return (snapshotIndex ?? (snapshotTerm || log.length > 0 ? Number.POSITIVE_INFINITY : 0)) + log.length;
}

const KINDS: Readonly<Partial<Record<PartialTraceEvent['name'], RecordableEvent>>> = {
  InitState: 'starts',
  BecomeFollower: 'roles',
  BecomeCandidate: 'roles',
  BecomeLeader: 'roles',
  Append: 'appends',
  AdvanceCommit: 'commits',
  Send: 'sends',
  Receive: 'receives',
  Durable: 'durability',
};

const TYPES: readonly PartialMessage['type'][] = [
  'RequestVote',
  'RequestVoteResponse',
  'AppendEntries',
  'AppendEntriesResponse',
];

const STEPS_OF_ALL: readonly PartialTraceEvent['name'][] = [
  ...(['InitState', 'UpdateTerm', 'BecomeFollower', 'BecomeCandidate', 'BecomeLeader', 'Vote'] as const),
  ...(['Append', 'Durable', 'AdvanceCommit', 'Apply', 'Send', 'Receive'] as const),
];

/**
 * Names the step of an optional feature that this event implies, if any. For example, a TimeoutNow message implies a
 * `TransferLeadership` step.
 */
function impliedBy(event: PartialTraceEvent): PartialTraceEvent['name'] | false {
  if (event.name === 'ServeRead') return event.how === 'read-index' && 'ReadRequest';
  if (event.name !== 'Send' && event.name !== 'Receive')
    return event.name === 'ResumeLeadership' && 'TransferLeadership';
  const { message } = event;
  if (message.type === 'TimeoutNow') return 'TransferLeadership';
  return message.type === 'RequestVote' && message.preVote === true && 'BecomePreCandidate';
}

/** The fields that messages and their entries must have for a trace to be complete. */
const IN_WHOLE_MESSAGES = ['Send', 'Receive'].flatMap((name): [string, string[]][] => [
  [`${name} RequestVote`, ['lastLogIndex', 'lastLogTerm']],
  [`${name} RequestVoteResponse`, ['granted']],
  [`${name} AppendEntries`, ['prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit']],
  [`${name} AppendEntriesResponse`, ['success', 'matchIndex', 'prevLogIndex']],
  [`${name} InstallSnapshot`, ['lastIncludedIndex', 'lastIncludedTerm']],
  [`${name} InstallSnapshotResponse`, ['lastIncludedIndex', 'installed']],
  ['entry', ['term', 'digest']],
]);

/** Steps and fields that only the checkers of complete traces read. */
const ONLY_IF_COMPLETE = ['ReadRequest', 'ServeRead', 'stateHash'];

/**
 * Describes which kinds of events and fields a trace records. A first pass over the trace collects this, and the check
 * itself is a second pass.
 */
export class TraceContents {
  readonly nodes = new Map<string, RecordedEventKinds>();
  /** All nodes that the trace mentions. */
  readonly named = new Set<string>();
  /** Types and fields of received messages. */
  private readonly inMessages = new Set<string>();
  /** Names and fields of all events. */
  private readonly seen = new Set<string>();
  /**
   * The steps that this trace must have to count as complete: those that every Raft cluster takes, and those of the
   * optional features that the trace uses.
   */
  private readonly needed = new Set(STEPS_OF_ALL);
  readonly fields = new RecordedFields();
  /** Whether the trace records the voters. */
  tellsVoters = false;
  readonly configurations = new RecordedConfigurations();
  /** Whether the trace's header lists what is recorded completely. */
  private declared = false;
  private nodesOfHeader: readonly string[] | undefined;
  /** Types of sent messages. */
  private readonly sentTypes = new Set<string>();
  /** Whether nodes exchange messages that the trace omits, such as pre-votes or transfers of leadership. */
  otherMessages = false;
  /** Whether the events' times are on the run's clock. */
  inRunTime = false;
  /** What a run knows of the events that would excuse a step. */
  causes: Pick<TraceFileFacts, 'mayForget' | 'mostRestarts'> = {};
  /** Present if the network recorded the trace, and not the nodes. */
  network: TraceHeader['network'];
  unrecorded = new UnrecordedChanges();

  note(event: PartialTraceEvent): void {
    this.of(event.node).note(event);
    this.named.add(event.node);
    this.seen.add(event.name);
    this.needed.add(impliedBy(event) || event.name);
    this.configurations.note(event);
    this.fields.note(event);
    for (const [field, value] of Object.entries(event)) if (value !== undefined) this.seen.add(field);
    if (event.name === 'Send') {
      this.named.add(event.to);
      this.sentTypes.add(event.message.type);
    } else if (event.name === 'Receive') {
      this.named.add(event.from);
      this.inMessages.add(event.message.type);
      for (const [field, value] of Object.entries(event.message)) if (value !== undefined) this.inMessages.add(field);
    } else if (event.name === 'State') {
      this.tellsVoters ||= event.voters !== undefined;
      for (const list of event.voters ?? []) for (const voter of list) this.named.add(voter);
    }
  }

  /**
   * Called after the last event. Decides which kinds of events are recorded completely: from the header, or else from
   * the events that occur.
   */
  finish(header: TraceHeader | undefined, changes?: MemberChanges): void {
    const voters = this.tellsVoters || this.configurations.changes;
    this.unrecorded = new UnrecordedChanges(changes, { voters, wipes: this.tells('joinedIndex') });
    this.nodesOfHeader = header?.nodes;
    this.network = header?.network;
    for (const voter of this.configurations.named()) this.named.add(voter);
    const recorded = header?.recorded;
    if (recorded === undefined) {
      // Treat roles as completely recorded only if all three role changes occur somewhere. If one never occurs, the
      // nodes may not record it.
      const roles = ['BecomeFollower', 'BecomeCandidate', 'BecomeLeader'].every((name) => this.seen.has(name));
      const snapshots = this.inMessages.has('InstallSnapshot') || this.sentTypes.has('InstallSnapshot');
      const appends = !snapshots || this.seen.has('InstallSnapshot');
      for (const observed of this.nodes.values()) {
        if (!roles) observed.recorded.delete('roles');
        if (!appends) observed.recorded.delete('appends');
      }
      return;
    }
    this.declared = true;
    for (const observed of this.nodes.values()) {
      observed.recorded.clear();
      for (const kind of recorded) observed.recorded.add(kind);
    }
  }

  /** Nodes of the cluster: those that the header lists, or else all that the trace mentions. */
  get members(): string[] {
    return [...(this.nodesOfHeader ?? this.named)].sort();
  }

  /** Whether sent messages of this type are recorded. */
  sends(type: string): boolean {
    return this.declared || this.sentTypes.has(type);
  }

  /**
   * Whether every step with this name is known to be recorded. That is assumed if one occurs, unless the trace's header
   * lists what is complete.
   */
  hasEach(name: string): boolean {
    return !this.declared && this.seen.has(name);
  }

  /** Called for a node with unreadable lines. None of its kinds of events then counts as completely recorded. */
  distrust(node: string): void {
    this.of(node).recorded.clear();
  }

  /** The cluster member that led `term`, according to its own trace. */
  leaderOf(term: number): string | undefined {
    const isMember = (node: string) => this.nodesOfHeader?.includes(node) ?? true;
    for (const [node, observed] of this.nodes) if (observed.hasLed(term) && isMember(node)) return node;
    return undefined;
  }

  of(node: string): RecordedEventKinds {
    return getOrAdd(this.nodes, node, () => new RecordedEventKinds());
  }

  /** Whether `isTrue` holds for every node that has recorded at least one event. */
  everyNode(isTrue: (node: RecordedEventKinds) => boolean): boolean {
    return [...this.nodes.values()].every((node) => node.beginsWithStart === undefined || isTrue(node));
  }

  /** Whether the trace mentions nodes that are not in the cluster. */
  private get namesStrangers(): boolean {
    const members = new Set(this.members);
    return [...this.named].some((id) => !members.has(id));
  }

  /** Whether the trace reveals who the voters are, so that majorities can be counted. */
  get knowsVoters(): boolean {
    if (this.tellsVoters) return true;
    if (this.unrecorded.fewestVoters !== undefined) return false;
    if (!this.configurations.any) return !this.namesStrangers;
    return this.configurations.areKnown && this.everyNode((node) => node.has('appends'));
  }

  /** Whether the trace would show it if the node installed a snapshot. */
  showsInstalledSnapshots(node: RecordedEventKinds): boolean {
    const receivesEntries =
      node.has('receives') && (this.messagesTell('AppendEntries') || this.messagesTell('InstallSnapshot'));
    return this.tells('InstallSnapshot') || node.has('appends') || receivesEntries;
  }

  /** Whether a step or a field with this name occurs. */
  tells(what: string): boolean {
    return this.seen.has(what);
  }

  /** Whether a type or a field with this name occurs in received messages. */
  messagesTell(what: string): boolean {
    return this.inMessages.has(what);
  }

  /** Whether all types of messages that have a term are recorded. */
  get allMessages(): boolean {
    return !this.otherMessages && TYPES.every((type) => this.inMessages.has(type));
  }

  /**
   * What this trace lacks to be complete. A complete trace has each node's start, the steps that every cluster takes,
   * the steps of the features that it shows, and all fields of messages.
   */
  lacking(): string[] {
    const steps = [...this.needed].filter((name) => !this.seen.has(name));
    const lacksStarts = this.seen.has('InitState') && !this.everyNode((node) => node.beginsWithStart === true);
    const fields = IN_WHOLE_MESSAGES.flatMap(([part, all]) =>
      all.filter((field) => this.fields.lacks(part, field)).map((field) => `${part.replace(/^\w+ /, '')}.${field}`),
    );
    return [
      ...new Set([
        ...steps,
        ...(lacksStarts ? ['InitState as the first step'] : []),
        ...fields,
        ...this.fields.unsent(),
        ...this.unrecorded.lacking(),
      ]),
    ];
  }

  /** The parts of this trace that go unchecked, because only the check of a complete trace covers them. */
  unread(): string[] {
    const features = {
      'the rules of pre-votes': this.needed.has('BecomePreCandidate'),
      'the rules of transfers': this.needed.has('TransferLeadership'),
      'the rules of membership changes': this.configurations.changes,
    };
    return [
      ...ONLY_IF_COMPLETE.filter((what) => this.seen.has(what)),
      ...Object.entries(features).flatMap(([rules, occurs]) => (occurs ? rules : [])),
    ];
  }

  /** What the trace does not record, for the summary. */
  missing(): string[] {
    const has = (kind: RecordableEvent) => [...this.nodes.values()].some((observed) => observed.has(kind));
    const only = (['votes', 'acknowledgements'] as const).filter(has);
    const lacking: [string, boolean][] = [
      ['starts', !has('starts')],
      ['roles', !has('roles') && !this.seen.has('role')],
      ['terms', !this.seen.has('term')],
      ['votes', !this.seen.has('candidate') && !this.seen.has('votedFor') && !this.inMessages.has('granted')],
      ["the log's length", !has('appends') && !this.seen.has('lastIndex')],
      ['commit indexes', !this.seen.has('commitIndex')],
      ['sent messages', !has('sends')],
      [`received messages${only.length > 0 ? ` other than ${only.join(' and ')}` : ''}`, !has('receives')],
      ['some kinds of messages', has('receives') && !this.allMessages],
      ['completed syncs', !has('durability')],
      ['applied entries', !this.seen.has('Apply') && !this.seen.has('applied')],
    ];
    return lacking.filter(([, lacks]) => lacks).map(([what]) => what);
  }
}
