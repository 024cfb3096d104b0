import type { NodeId, PartialMessage } from 'assay/plugin';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { isObject } from '../../maelstrom/lines.js';
import {
  type FieldFinder,
  type Fields,
  inspected,
  isAmong,
  namesInType,
  normalizeName,
  requestOfAnswer,
  UnreadableMessage,
  wholeNumberIn,
} from './fields.js';
import type { IndexConverter } from './indexes.js';
import { MESSAGE_KINDS } from './mapping.js';
import { isId, OpenRequests } from './open-requests.js';
import { SnapshotMessages } from './snapshot-messages.js';
import type { Named } from './traffic.js';
import type { UnmappedFields } from './unmapped-fields.js';

const MOST = { types: 50, terms: 1000, text: 64, members: 9 };
const NUMBERS_OF_HEARTBEATS = [
  ['AppendEntries', 'term'],
  ['AppendEntries', 'leaderCommit'],
  ['AppendEntriesResponse', 'matchIndex'],
] as const;

/** A leader's request to campaign at once (thesis §3.10), or the answer to it. */
const TIMEOUT_NOW = /timeoutnow(req|request|rpc|args|msg|message)?$/;
const TIMEOUT_NOW_ANSWER = /timeoutnow(res|resp|response|reply|result|rsp|ack|ok)$/;

/** What is known of a type of message that is none of Raft's four kinds, but has a term. */
export interface OtherType {
  /** Whether only nodes that have campaigned or led in the message's term have sent it. */
  isOfLeaders: boolean;
  /** Whether it may hold entries or a snapshot, or, if a follower sends it, an index. */
  hasContent: boolean;
  /** Whether a leader has sent it with what may be its commit index. */
  hasCommit?: boolean;
  /** Whether the judge was told that it may have carried anything. */
  isOpaque?: boolean;
  /** Set if two nodes have sent it in one term: "n2 in term 3". */
  rival?: string;
}

/** A request of another type. Its answer is of that type too, whatever it is called. */
export interface OtherRequest {
  readonly type: string;
  readonly isHeartbeat: boolean;
  readonly isIgnored?: boolean;
}

/**
 * Translates the messages that are none of Raft's four kinds. A leader's heartbeat is a request without entries. Any other
 * message with a term is kept, because it may explain what its receiver knows.
 */
export class OtherMessages {
  /** The types that the mapping does not explain. */
  readonly types = new Map<string, OtherType>();
  /** The type of the last message, if it may have asked for a snapshot or brought one. The reader resets it. */
  unexplained: string | undefined;
  private readonly open = new OpenRequests<OtherRequest | 'raft'>();
  hasUntypedCommit = false;
  private hasAsked = false;
  private readonly terms = new Map<number, { readonly candidates: Set<NodeId>; leader?: NodeId; sender?: NodeId }>();
  private readonly ledTerms = new Map<NodeId, number>();
  private readonly snapshots: SnapshotMessages;

  constructor(
    private readonly names: FieldFinder,
    private readonly indexes: IndexConverter,
    private readonly unmapped: UnmappedFields,
  ) {
    this.snapshots = new SnapshotMessages(names, indexes);
  }

  noteRequest(named: Named, { type, term }: PartialMessage): void {
    const known = this.termOf(term);
    known.candidates.add(named.link.from);
    // A restarted node reuses its ids, so that of an earlier request of another type no longer says what is answered.
    if (this.hasAsked) this.asks(named, 'raft');
    if (type !== 'AppendEntries') return;
    known.leader ??= named.link.from;
    this.ledTerms.set(named.link.from, term);
  }

  /** The request of another type that the message answers. */
  askedBy({ link: { from: writer, to: dest }, answers }: Named): OtherRequest | undefined {
    const asked = isId(answers) ? this.open.answered(`${dest} ${writer} ${answers}`) : undefined;
    return asked === 'raft' ? undefined : asked;
  }

  /** Whether the writer leads the message's term, or may have just won it, and the message has no content. */
  mayLead({ link: { from: writer } }: Named, fields: Fields): boolean {
    const known = this.terms.get(this.number(fields, 'AppendEntries', 'term') ?? -1);
    const leads = known?.candidates.has(writer) === true && (known.leader ?? writer) === writer;
    return leads && !this.unmapped.hasAny(fields, 'AppendEntries', (value) => isObject(value) && 'key' in value);
  }

  isDeclared({ body }: Named): boolean {
    const { heartbeat, heartbeatResponse, ignore } = this.names.mapping;
    return [heartbeat, heartbeatResponse, ignore].some((list) => isAmong(list, body.type));
  }

  /** @param hasOwnName whether a mapping can name its type, without taking any of Raft's messages for it */
  read(
    named: Named,
    fields: Fields,
    paired: OtherRequest | undefined,
    hasOwnName: boolean,
  ): PartialMessage | undefined {
    const { names, indexes } = this;
    const {
      link: { from: writer, to: dest },
      body,
      answers,
    } = named;
    const asked = paired ?? this.askedByName(body.type);
    const type = asked?.type ?? String(body.type ?? 'no type');
    const isDeclared = isAmong(names.mapping.heartbeat, type) || isAmong(names.mapping.heartbeatResponse, body.type);
    const ignores =
      asked?.isIgnored ||
      isAmong(names.mapping.ignore, body.type) ||
      this.isFailure(body.type, fields) ||
      (!isDeclared && isNamedLike(type, TIMEOUT_NOW_ANSWER));
    if (isDeclared && !ignores) this.requireNumbers(fields);
    const isSnapshotAnswer = isAmong(names.mapping.InstallSnapshotResponse?.type, body.type);
    const isMappedSnapshot = !isDeclared && (isSnapshotAnswer || names.isMappedSnapshot(type));
    const isSnapshot = isMappedSnapshot || (names.ofServers && /snap/i.test(type));
    const given =
      (isMappedSnapshot ? this.snapshots.term(fields) : undefined) ??
      MESSAGE_KINDS.map((kind) => this.number(fields, kind, 'term')).find((each) => each !== undefined);
    // A server may send a snapshot as plain bytes.
    const term = given ?? (isSnapshot && !asked ? this.ledTerms.get(writer) : undefined);
    if (!ignores && !isDeclared && isTimeoutNow(type)) {
      this.asks(named, { type, isHeartbeat: false, isIgnored: true });
      return term === undefined || term < 0 || answers ? undefined : { type: 'TimeoutNow', term };
    }
    if (ignores || term === undefined || term < 0) {
      if (ignores) this.asks(named, { type, isHeartbeat: false, isIgnored: true });
      else if (!isDeclared) this.unexplained = type;
      return undefined;
    }
    const known = this.termOf(term);
    const isAnswer = asked !== undefined || Boolean(answers);
    if (isMappedSnapshot) {
      // If a request and its answer may have the same type, only the writer tells them apart.
      const { InstallSnapshot, InstallSnapshotResponse } = names.mapping;
      const hasOwnType = InstallSnapshot?.type && InstallSnapshotResponse?.type && !isSnapshotAnswer;
      const isRequest =
        !isAnswer && names.isMappedSnapshot(type) && (hasOwnType || (known.leader ?? writer) === writer);
      if (isRequest) this.asks(named, { type, isHeartbeat: false });
      return isRequest ? this.snapshots.request(fields, term) : this.snapshots.response(fields, term);
    }
    const isLeader = !isAnswer && (isDeclared || known.leader === writer);
    const commit = this.number(fields, 'AppendEntries', 'leaderCommit');
    const hasData = /snap/i.test(type) || this.unmapped.hasAny(fields, 'RequestVote', holdsData);
    const isNamed = isDeclared || asked?.isHeartbeat === true || (!hasData && /heart_?beat/i.test(type));
    const isHeartbeat = isLeader && isNamed;
    const hasIndex = !isLeader && this.unmapped.hasAny(fields, 'AppendEntriesResponse', (n) => indexes.mayExceed(0, n));
    this.hasUntypedCommit ||= isLeader && body.type === undefined && commit !== undefined;
    if (!isDeclared && hasOwnName && this.types.size < MOST.types) {
      const other = getOrAdd(this.types, type, () => ({ isOfLeaders: true, hasContent: false }));
      if (!asked) other.hasContent ||= hasData || (hasIndex && !known.candidates.has(writer));
      if (isLeader && !isNamed && commit !== undefined)
        other[indexes.mayExceed(-2, commit) ? 'hasCommit' : 'hasContent'] = true;
      if (!asked) other.isOfLeaders &&= !isAnswer && known.candidates.has(writer);
      if (!asked && !/snap/i.test(type) && other.isOfLeaders && (known.leader ?? known.sender ?? writer) !== writer)
        other.rival ??= `${writer} in term ${term}`;
      if (!asked && other.isOfLeaders) known.sender ??= writer;
    }
    if (!isAnswer) this.asks(named, { type, isHeartbeat: isNamed });
    if (isHeartbeat) {
      known.leader ??= writer;
      return { type: 'AppendEntries', term, entries: [], leaderCommit: indexes.leaderCommit(commit, { term }) };
    }
    const match =
      isNamed && known.leader === dest ? this.number(fields, 'AppendEntriesResponse', 'matchIndex') : undefined;
    const outcome =
      names.get(names.withoutEnvelope(fields), 'AppendEntriesResponse', 'success') ?? (isDeclared || undefined);
    if (match && (outcome ?? true)) {
      const matchIndex = indexes.matchIndex(match, undefined);
      return { type: 'AppendEntriesResponse', term, ...(outcome === true && { success: true }), matchIndex };
    }
    if (isNamed && (isDeclared || !hasIndex)) return undefined;
    this.unexplained = type;
    const other = this.types.get(type);
    if (other) other.isOpaque = true;
    const snapshot = isSnapshot && !isAnswer ? this.snapshots.request(fields, term) : undefined;
    return snapshot?.lastIncludedIndex === undefined ? { type: 'Other', term } : snapshot;
  }

  /** The request that the mapping or the name of this type says that it answers. Not every format pairs the two. */
  private askedByName(type: unknown): OtherRequest | undefined {
    const { heartbeat, heartbeatResponse, ignore, InstallSnapshot } = this.names.mapping;
    const beat = isAmong(heartbeatResponse, type) ? String(type) : requestOfAnswer(heartbeat, type);
    if (beat !== undefined) return { type: beat, isHeartbeat: true };
    const ignored = requestOfAnswer(ignore, type);
    const other = ignored ?? requestOfAnswer(InstallSnapshot?.type, type);
    return other === undefined ? undefined : { type: other, isHeartbeat: false, isIgnored: ignored !== undefined };
  }

  asks({ link: { from: writer, to: dest }, asks }: Named, request: OtherRequest | 'raft'): void {
    this.hasAsked = true;
    if (isId(asks)) this.open.delivered(`${writer} ${dest} ${asks}`, request);
  }

  /** Whether the message only says that a call has failed. It then neither carries nor acknowledges entries. */
  private isFailure(type: unknown, fields: Fields): boolean {
    return type === 'error' && !this.names.get(fields, 'AppendEntriesResponse', 'success');
  }

  /** @throws UnreadableMessage */
  private requireNumbers(fields: Fields): void {
    for (const [kind, field] of NUMBERS_OF_HEARTBEATS) {
      const value = this.names.get(fields, kind, field as never);
      if (value !== undefined && this.number(fields, kind, field) === undefined)
        throw new UnreadableMessage(`its ${field} is not a whole number, but ${inspected(value)}`);
    }
  }

  private termOf(term: number) {
    if (this.terms.size > MOST.terms) this.terms.delete(this.terms.keys().next().value as number);
    return getOrAdd(this.terms, term, () => ({ candidates: new Set<NodeId>() }));
  }

  private number(fields: Fields, kind: (typeof MESSAGE_KINDS)[number], field: string): number | undefined {
    const value = this.names.get(fields, kind, field as never);
    const number = this.names.ofServers ? wholeNumberIn(value) : value;
    return Number.isSafeInteger(number) ? (number as number) : undefined;
  }
}

function isNamedLike(type: string, name: RegExp): boolean {
  return namesInType(type).some((each) => name.test(normalizeName(each)));
}

export function isTimeoutNow(type: string): boolean {
  return /timeout/i.test(type) && isNamedLike(type, TIMEOUT_NOW);
}

function holdsData(value: unknown): boolean {
  if (typeof value === 'string') return value.length > MOST.text;
  if (ArrayBuffer.isView(value)) return value.byteLength > 0;
  // A list of members has only their names or numbers.
  const isMember = (item: unknown) => typeof item === 'number' || (typeof item === 'string' && /\bn\d/.test(item));
  if (Array.isArray(value)) return value.length > MOST.members || !value.every(isMember);
  return isObject(value) && Object.values(value).some(holdsData);
}
