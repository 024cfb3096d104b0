import type { NodeId, PartialMessage } from 'assay/plugin';
import { SentEntries } from './entries.js';
import {
  FieldFinder,
  type Fields,
  fieldsOf,
  inspected,
  normalizeName,
  UnreadableMessage,
  wholeNumberIn,
} from './fields.js';
import { IndexConverter } from './indexes.js';
import type { FieldOf, MessageKind, NameMapping } from './mapping.js';
import { isId, OpenRequests, type Request } from './open-requests.js';
import { OtherMessages, type OtherRequest } from './other-messages.js';
import { ServerTypes } from './server-types.js';
import type { Named } from './traffic.js';
import { UnmappedFields } from './unmapped-fields.js';
import { Witnesses } from './witnesses.js';

const ANSWER_TO = { RequestVote: 'RequestVoteResponse', AppendEntries: 'AppendEntriesResponse' } as const;

/** Whether a flag is set. A query string or a header has it as a text. */
function isSet(flag: unknown): boolean {
  return Boolean(flag) && !(typeof flag === 'string' && /^(false|no|0)$/i.test(flag));
}

/**
 * Translates the messages between the nodes of one run into Raft's fields. It claims only what a message says for
 * certain.
 */
export class Translator {
  readonly names: FieldFinder;
  readonly indexes: IndexConverter;
  readonly unmapped: UnmappedFields;
  readonly others: OtherMessages;
  readonly witnesses: Witnesses;
  /** Only for servers. */
  readonly types: ServerTypes | undefined;
  private readonly open = new Map<NodeId, OpenRequests>();
  /** Those of each node's previous process. A server's connection may still pass on an answer that it has written. */
  private readonly former = new Map<NodeId, OpenRequests | undefined>();
  private readonly entries = new Map<NodeId, SentEntries>();
  /**
   * The fields seen in any message so far. Go omits fields that are zero or false, so once a field has been seen, its
   * absence means zero or false.
   */
  private readonly seen = {
    lastLogIndex: false,
    prevLogIndex: false,
    granted: false,
    success: false,
    matchIndex: false,
    acceptedIndex: false,
  };
  /** Whether an envelope's flag is known to be the outcome, because it has been false in an answer with a term. */
  private readonly isInEnvelope = { granted: false, success: false };
  /**
   * How pre-votes have been told apart from votes so far: `marked` by a field, `requests` by their own request type,
   * `answers` by their own response type, `markedAnswers` by a field of the response.
   */
  private readonly preVotes = { marked: false, requests: false, answers: false, markedAnswers: false };
  /** The number of granted votes that may have been pre-votes. */
  unclearVotes = 0;
  /** The index in a server's first entry, less its message's `prevLogIndex`. */
  private indexOffset: number | undefined;

  /** @param ofServers whether the messages are those of servers, and not of Maelstrom nodes */
  constructor(
    private readonly nodes: readonly NodeId[],
    mapping: NameMapping,
    ofServers = false,
  ) {
    this.names = new FieldFinder(mapping, ofServers);
    this.types = ofServers ? new ServerTypes(this.names) : undefined;
    this.indexes = new IndexConverter(mapping);
    this.unmapped = new UnmappedFields(this.names);
    this.others = new OtherMessages(this.names, this.indexes, this.unmapped);
    this.witnesses = new Witnesses(mapping.witnesses);
  }

  started(node: NodeId): void {
    this.former.set(node, this.open.get(node));
    this.open.delete(node);
    this.entries.delete(node);
  }

  /**
   * Translates a message that a node sent. Undefined if it has nothing to do with Raft, such as a forwarded request.
   *
   * @throws UnreadableMessage
   */
  sent(named: Named, fields = this.names.unwrap(named.body)): PartialMessage | undefined {
    const asked = this.others.askedBy(named);
    const kind = asked !== undefined || this.others.isDeclared(named) ? undefined : this.kindOf(named, fields);
    if (kind === undefined && this.types?.holdsBatch(named.body))
      throw new UnreadableMessage("a message holds a batch of Raft's messages; write a decoder that returns each one");
    if (kind === 'RequestVoteResponse') return this.vote(named, fields);
    if (kind === 'AppendEntriesResponse') return this.acknowledgement(named, fields);
    const author = fields.get(kind === 'RequestVote' ? 'candidateid' : 'leaderid');
    const isRelayed = author !== named.link.from && this.nodes.includes(author as NodeId);
    if (kind === undefined || isRelayed) return this.other(named, fields, asked);
    const request = kind === 'AppendEntries' ? this.appendEntries(named, fields) : this.requestVote(named, fields);
    this.others.noteRequest(named, request);
    return request;
  }

  delivered({ link: { from: writer, to: dest }, asks }: Named, message: PartialMessage): void {
    // A heartbeat of its own type has no number, and its answer acknowledges nothing.
    if ((message.type !== 'RequestVote' && message.type !== 'AppendEntries') || message.rpcNumber === undefined) return;
    const open = this.open.get(dest) ?? new OpenRequests();
    this.open.set(dest, open);
    open.delivered(`${writer} ${message.type}`, message);
    if (isId(asks)) open.delivered(`${writer} #${asks}`, message);
  }

  private kindOf(named: Named, fields: Fields): MessageKind | undefined {
    const { names, types } = this;
    const {
      link: { from: writer, to: dest },
      body,
      answers: id,
    } = named;
    const request = isId(id) ? this.openAt(writer, `${dest} #${id}`)?.peek(`${dest} #${id}`) : undefined;
    const kind = types ? types.kindOf(named, fields, request !== undefined) : names.kindsOf(body.type)[0];
    if (kind === undefined) {
      const answer = request && ANSWER_TO[request.type];
      return answer && body.type !== 'error' && names.get(fields, answer, 'term') !== undefined ? answer : undefined;
    }
    if (kind !== 'RequestVote' && kind !== 'AppendEntries') return kind;
    // Use the fields to decide whether this is really a request. A response may have the same type as its request, and
    // so may a client's request that a follower forwards.
    const isVote = kind === 'RequestVote';
    const outcome = isVote
      ? names.get(fields, 'RequestVoteResponse', 'granted')
      : names.get(fields, 'AppendEntriesResponse', 'success');
    const asks = isVote
      ? fields.has('candidateid') || names.get(fields, kind, 'lastLogIndex') !== undefined
      : (['prevLogIndex', 'prevLogTerm', 'leaderCommit'] as const).some(
          (field) => names.get(fields, kind, field) !== undefined,
        );
    const isReply = isId(id) && id !== 0;
    const mayAsk = asks || (!isVote && names.get(fields, kind, 'entries') !== undefined);
    if (outcome === undefined ? isReply && !mayAsk : isReply || !mayAsk) return ANSWER_TO[kind];
    // A leader's first request may have nothing but zeros, which it omits.
    return isVote || mayAsk || fields.has('leaderid') || this.others.mayLead(named, fields) ? kind : undefined;
  }

  /** Translates a message that is none of Raft's four kinds. A pre-vote explains nothing, and is dropped. */
  private other(named: Named, fields: Fields, asked: OtherRequest | undefined): PartialMessage | undefined {
    const { body, answers } = named;
    if (typeof body.type === 'string' && normalizeName(body.type).includes('prevote')) {
      const isAnswer = answers || this.names.get(fields, 'RequestVoteResponse', 'granted');
      this.preVotes[isAnswer ? 'answers' : 'requests'] = true;
      if (!isAnswer) this.others.asks(named, { type: body.type, isHeartbeat: false, isIgnored: true });
      return undefined;
    }
    // A server's answer to a pre-vote has no type.
    if (this.types && this.preVotes.requests && answers && this.types.kindByFields(fields) === 'RequestVoteResponse')
      return undefined;
    const isRaft = (type: unknown) => (this.types?.read(String(type)) ?? this.names.kindsOf(type)).length > 0;
    return this.others.read(named, fields, asked, body.type !== undefined && !isRaft(body.type));
  }

  private requestVote({ number: id, link: { from: writer } }: Named, fields: Fields): PartialMessage {
    const { seen, indexes } = this;
    const term = this.term(fields, 'RequestVote');
    const preVote = isSet(this.names.get(fields, 'RequestVote', 'preVote'));
    const given = this.number(fields, 'RequestVote', 'lastLogIndex');
    const lastTerm = this.number(fields, 'RequestVote', 'lastLogTerm');
    this.preVotes.marked ||= preVote;
    seen.lastLogIndex ||= given !== undefined;
    const lastLogIndex = seen.lastLogIndex ? indexes.lastLogIndex(given ?? 0, lastTerm) : undefined;
    const lastLogTerm = this.termAt(lastLogIndex, lastTerm);
    indexes.highest = Math.max(indexes.highest, lastLogIndex ?? 0);
    this.unmapped.note({ fields, writer }, 'RequestVote', { lastLogIndex: given, lastLogTerm: lastTerm });
    return { type: 'RequestVote', term, ...(preVote && { preVote }), lastLogIndex, lastLogTerm, rpcNumber: id };
  }

  private appendEntries({ number: id, link: { from: writer, to: dest } }: Named, fields: Fields): PartialMessage {
    const { indexes, names } = this;
    const term = this.term(fields, 'AppendEntries');
    const given = names.get(fields, 'AppendEntries', 'entries');
    if (given !== undefined && !Array.isArray(given)) throw new UnreadableMessage('its entries are not a list');
    const listed = given?.length && this.types ? this.afterPrevious(given, fields) : given;
    const previousTerm = this.number(fields, 'AppendEntries', 'prevLogTerm');
    const commit = this.number(fields, 'AppendEntries', 'leaderCommit');
    const hasEntries = listed !== undefined && listed.length > 0;
    // Assume a default for a missing index or missing entries only if no unknown field could hold them under another
    // name.
    const mayHide = (fits: (value: unknown) => boolean) => this.unmapped.hasAny(fields, 'AppendEntries', fits);
    const stated = this.number(fields, 'AppendEntries', 'prevLogIndex');
    this.seen.prevLogIndex ||= stated !== undefined;
    const isZero = () =>
      this.seen.prevLogIndex || !mayHide((value) => indexes.highest > 0 && indexes.mayExceed(0, value));
    const previous = stated ?? ((hasEntries || previousTerm) && isZero() ? 0 : undefined);
    const prevLogIndex =
      previous === undefined ? undefined : indexes.prevLogIndex(previous, previousTerm, { term, hasEntries });
    const prevLogTerm = this.termAt(prevLogIndex, previousTerm);
    const end = (prevLogIndex ?? indexes.highest) + (listed?.length ?? 0);
    indexes.highest = Math.max(indexes.highest, end);
    const leaderCommit = indexes.leaderCommit(commit, { term, end, hasEntries, isBare: !hasEntries && !prevLogTerm });
    const found = { prevLogIndex: stated, prevLogTerm: previousTerm, entries: given };
    this.unmapped.note({ fields, writer }, 'AppendEntries', found);
    this.unmapped.note({ fields, writer }, 'AppendEntries', { leaderCommit: commit }, (value) =>
      indexes.keepsUp(value),
    );
    const message = { type: 'AppendEntries', term, prevLogIndex, prevLogTerm, leaderCommit, rpcNumber: id } as const;
    if (!hasEntries) return listed || !mayHide(Array.isArray) ? Object.assign(message, { entries: [] }) : message;
    if (prevLogIndex === undefined) return { ...message, entryCount: listed.length };
    let sent = this.entries.get(writer);
    if (sent?.term !== term) sent = new SentEntries(term, names);
    this.entries.set(writer, sent);
    const news = sent.news(prevLogIndex + 1, listed, (entry, index) => this.witnesses.comparable(dest, entry, index));
    if (news.length === listed.length) return Object.assign(message, { entries: news });
    return Object.assign(message, { entryCount: listed.length }, news.length > 0 && { lastEntries: news });
  }

  /** Some servers also send entries up to `prevLogIndex`, such as their whole log. An entry's own index shows that. */
  private afterPrevious(listed: readonly unknown[], fields: Fields): readonly unknown[] {
    const read = (at: number) => {
      const entry = fieldsOf(listed[at]);
      const index = Number(entry.get('index') ?? entry.get('logindex') ?? entry.get('idx'));
      return { index, term: Number(this.names.get(entry, 'entry', 'term')) };
    };
    const previous = this.number(fields, 'AppendEntries', 'prevLogIndex') ?? 0;
    // An entry of term 0 is a placeholder at the start of a log.
    const first = read(read(0).term === 0 ? 1 : 0);
    if (first.term > 0 && first.index >= 0) this.indexOffset ??= first.index - previous;
    if (this.indexOffset !== 1) return listed;
    const at = previous - read(0).index;
    const { index, term } = read(at);
    const isPrevious = index === previous && term === this.number(fields, 'AppendEntries', 'prevLogTerm');
    return isPrevious ? listed.slice(at + 1) : listed;
  }

  private vote(named: Named, fields: Fields): PartialMessage {
    const type = 'RequestVoteResponse';
    const granted = this.outcome(fields, 'granted');
    const { term, request } = this.answered(named, fields, 'RequestVote', granted);
    const marked = this.names.get(fields, type, 'preVote');
    const preVote = request?.type === 'RequestVote' ? request.preVote : isSet(marked);
    const { preVotes } = this;
    preVotes.markedAnswers ||= marked !== undefined;
    const mayBePreVote =
      (preVotes.marked && request === undefined && !preVotes.markedAnswers) ||
      (preVotes.requests && !preVotes.answers && (request === undefined || !isId(named.answers)));
    this.unmapped.note({ fields, writer: named.link.from }, type, { granted });
    this.unclearVotes += Number(granted === true && mayBePreVote);
    return {
      type,
      term,
      ...(preVote && { preVote }),
      granted: granted && mayBePreVote ? undefined : granted,
      rpcNumber: request?.rpcNumber,
    };
  }

  private acknowledgement(named: Named, fields: Fields): PartialMessage {
    const type = 'AppendEntriesResponse';
    const success = this.outcome(fields, 'success');
    this.unmapped.note({ fields, writer: named.link.from }, type, { success });
    const given = this.number(fields, type, 'matchIndex');
    this.seen.matchIndex ||= Boolean(given) || this.names.mapping[type]?.matchIndex !== undefined;
    const { term, request } = this.answered(named, fields, 'AppendEntries', success);
    const answer = { type, term, success, rpcNumber: request?.rpcNumber } as const;
    const { prevLogIndex, entries, entryCount = entries?.length } = request?.type === 'AppendEntries' ? request : {};
    if (success === false) return { ...answer, prevLogIndex };
    const end = prevLogIndex === undefined || entryCount === undefined ? undefined : prevLogIndex + entryCount;
    // Trust `matchIndex` only once it has been non-zero or is in the mapping: some nodes send the field but never set
    // it.
    const mayExceedEnd = (value: unknown) => this.indexes.mayExceed(end ?? 0, value);
    const isElsewhere = given === undefined && this.unmapped.hasIndex(fields, named.link.from, mayExceedEnd);
    // If the request is known, only an index past its end is news.
    const mayBeMatch = (value: unknown) => (end === undefined ? this.indexes.keepsUp(value) : mayExceedEnd(value));
    this.unmapped.note({ fields, writer: named.link.from }, type, { matchIndex: given }, mayBeMatch);
    if (given !== undefined && this.seen.matchIndex) {
      this.seen.acceptedIndex ||= success === true;
      return Object.assign(answer, { matchIndex: this.indexes.matchIndex(given, entryCount ? end : undefined) });
    }
    // Otherwise derive the match index from the request, unless the leader may take it from a field that the mapping
    // does not know.
    if (end === undefined && this.seen.acceptedIndex && this.indexes.shift <= 0) return { ...answer, matchIndex: 0 };
    return isElsewhere || (given === 0 && !entryCount) ? answer : Object.assign(answer, { matchIndex: end });
  }

  /** The term of a response, and its request if that is unambiguous. */
  private answered(
    { link: { from: writer, to: dest }, answers }: Named,
    fields: Fields,
    type: Request['type'],
    agrees: boolean | undefined,
  ): { term: number; request?: Request } {
    const open = this.open.get(writer);
    const given = this.number(fields, ANSWER_TO[type], 'term');
    const only = open?.answered(`${dest} ${type}`);
    const key = `${dest} #${answers}`;
    const request = isId(answers) ? this.openAt(writer, key)?.answered(key) : undefined;
    if (request?.type === type) {
      // Use the request's term if it is higher and the response agrees: a node may fill in its response before it
      // adopts that term.
      const term = agrees === false ? (given ?? request.term) : Math.max(given ?? 0, request.term);
      return { term: Math.max(0, term), request };
    }
    const term = this.term(fields, ANSWER_TO[type]);
    // Pair the response with the only open request, but only if the node responds to every request. A node whose
    // responses carry a match index need not.
    const mayHaveIndex = () =>
      this.seen.matchIndex ||
      this.unmapped.hasAny(fields, ANSWER_TO[type], (value) => this.indexes.mayExceed(0, value));
    const answersEach = !isId(answers) && (type === 'RequestVote' || !mayHaveIndex());
    return answersEach && only?.term === term ? { term, request: only } : { term };
  }

  private openAt(node: NodeId, key: string): OpenRequests | undefined {
    const open = this.open.get(node);
    return !this.types || open?.has(key) ? open : this.former.get(node);
  }

  /** Reads `granted` or `success` from a response. Undefined if the response does not say. */
  private outcome(fields: Fields, field: 'granted' | 'success'): boolean | undefined {
    const { names, isInEnvelope } = this;
    const type = field === 'granted' ? 'RequestVoteResponse' : 'AppendEntriesResponse';
    const read = (from: Fields) => names.get(from, type, field as never);
    let value = read(names.withoutEnvelope(fields));
    if (value === undefined && this.seen[field] && !isInEnvelope[field]) return false;
    if (value === undefined) {
      value = read(fields);
      const isNamed = Object.hasOwn(names.mapping[type] ?? {}, field);
      isInEnvelope[field] ||= value === false ? Boolean(this.numeric(fields, type, 'term')) : isNamed && value === true;
      if (value && !isInEnvelope[field]) return undefined;
    }
    if (value === undefined) return this.seen[field] ? false : undefined;
    if (value === 'true' || value === 'false') value = value === 'true';
    if (typeof value !== 'boolean' && value !== 0 && value !== 1) {
      const [name] = Object(names.mapping[type])[field] ?? [];
      if (name === undefined) return undefined;
      throw new UnreadableMessage(
        `its \`${name}\` is ${inspected(value)}, not true or false; name the value that agrees, as in '${name}=ok'`,
      );
    }
    this.seen[field] ||= Boolean(value);
    return Boolean(value);
  }

  /** Normalizes the term of a log's last entry. For an empty log, nodes send 0, -1 or nothing; Assay uses 0. */
  private termAt(index: number | undefined, term: number | undefined): number | undefined {
    if (index !== undefined && index <= this.indexes.empty) return 0;
    return term === undefined ? undefined : Math.max(0, term);
  }

  private term(fields: Fields, kind: MessageKind): number {
    const term = this.number(fields, kind, 'term');
    if (term === undefined || term < 0)
      throw new UnreadableMessage(term === undefined ? 'it has no term' : 'its term is negative');
    return term;
  }

  private number<Name extends MessageKind>(fields: Fields, kind: Name, field: FieldOf<Name>): number | undefined {
    const value = this.numeric(fields, kind, field);
    if (value === undefined || Number.isSafeInteger(value)) return value as number | undefined;
    throw new UnreadableMessage(`its ${field as string} is not a whole number, but ${inspected(value)}`);
  }

  private numeric<Name extends MessageKind>(fields: Fields, kind: Name, field: FieldOf<Name>): unknown {
    const value = this.names.get(fields, kind, field);
    return this.types ? wholeNumberIn(value) : value;
  }
}
