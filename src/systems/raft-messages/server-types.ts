import type { TrackedMessage } from '../maelstrom/message.js';
import { type FieldFinder, type Fields, fieldsOf, normalizeName } from './fields.js';
import type { MessageKind } from './mapping.js';
import type { UnmappedFields } from './unmapped-fields.js';

/** What servers put around the name of a message, as in `HandleAppendEntries`. */
const AFFIXES =
  /^(handle|stream|on|process|send|receive|recv|rpc|msg|raft)+|(handler|msg|message|rpc|stream|pipeline)$/g;
const MOST_TYPES = 1000;

interface ReadType {
  readonly kinds: readonly MessageKind[];
  /** The names that Assay does not know, which may name a Raft group or a pre-vote. */
  readonly rest: string;
}

/** Recognizes the types of a server's messages. A type is a path of names, such as `Raft.Step/MsgVote`, or is missing. */
export class ServerTypes {
  private readonly types = new Map<string, ReadType>();
  /** By link and kind: the `rest` of the first message. */
  private readonly rests = new Map<string, string>();
  /** Whether a vote has had a field for its outcome that no acknowledgement has. */
  private votesDiffer = false;

  constructor(
    private readonly names: FieldFinder,
    private readonly others: UnmappedFields,
  ) {}

  /** @param answersRaft whether the message is known to answer one of Raft's requests */
  kindOf({ writer, dest, body }: TrackedMessage, fields: Fields, answersRaft: boolean): MessageKind | undefined {
    const { kinds, rest } = this.read(String(body.type ?? ''));
    const isOpen =
      body.type === undefined ? !body.in_reply_to : kinds.includes('RequestVote') && kinds.includes('AppendEntries');
    let kind = isOpen ? this.kindByFields(fields) : kinds[0];
    if (kind === 'RequestVote' && kinds.includes('RequestVoteResponse') && !fields.has('candidateid'))
      if (this.names.get(fields, kind, 'lastLogIndex') === undefined) kind = 'RequestVoteResponse';
    // Without a term, it is something else with such a name: a client's `Append` that a follower passes on.
    if (kind === undefined || (!answersRaft && this.names.get(fields, kind, 'term') === undefined)) return undefined;
    const key = `${writer} ${dest} ${kind}`;
    if (!this.rests.has(key)) this.rests.set(key, rest);
    else if (this.rests.get(key) !== rest) this.others.ofInstance ??= 'type';
    return kind;
  }

  /** The only kind that has these fields. */
  kindByFields(fields: Fields): MessageKind | undefined {
    const { names } = this;
    const votes = names.get(fields, 'RequestVoteResponse', 'granted') !== undefined;
    const acknowledges = names.get(fields, 'AppendEntriesResponse', 'success') !== undefined;
    const campaigns = names.get(fields, 'RequestVote', 'lastLogTerm') !== undefined;
    const appends = names.get(fields, 'AppendEntries', 'prevLogTerm') !== undefined;
    if (!votes && !acknowledges) return appends === campaigns ? undefined : appends ? 'AppendEntries' : 'RequestVote';
    if (appends) return undefined;
    this.votesDiffer ||= !acknowledges;
    if (!acknowledges) return 'RequestVoteResponse';
    const isBoth = votes && ['votegranted', 'granted'].some((name) => fields.has(name));
    const matches = names.get(fields, 'AppendEntriesResponse', 'matchIndex') !== undefined;
    return !isBoth && (matches || this.votesDiffer) ? 'AppendEntriesResponse' : undefined;
  }

  /** Whether a list somewhere in the value has a message of Raft. */
  holdsBatch(value: unknown, inList = false, levels = 6): boolean {
    if (levels === 0 || typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false;
    if (inList && this.isMessage(fieldsOf(value))) return true;
    return Object.values(value).some((each) => this.holdsBatch(each, inList || Array.isArray(value), levels - 1));
  }

  /** Only the fields count: an entry has a term too, and its type may be a client's `append`. */
  private isMessage(fields: Fields): boolean {
    const acknowledges = this.names.get(fields, 'AppendEntriesResponse', 'success') !== undefined;
    const kind = this.kindByFields(fields) ?? (acknowledges ? 'AppendEntriesResponse' : undefined);
    if (kind === undefined) return fields.has('candidateid') && fields.has('term');
    return fields.has('matchindex') || this.names.get(fields, kind, 'term') !== undefined;
  }

  private read(type: string): ReadType {
    const known = this.types.get(type) ?? this.parse(type);
    if (this.types.size < MOST_TYPES) this.types.set(type, known);
    return known;
  }

  private parse(type: string): ReadType {
    const whole = this.names.kindsOf(type);
    if (whole.length > 0 || normalizeName(type).includes('prevote')) return { kinds: whole, rest: '' };
    const parts = type.split(/[/.:]+/).map((part) => {
      const kinds = this.names.kindsOf(part);
      return { part, kinds: kinds.length > 0 ? kinds : this.names.kindsOf(normalizeName(part).replace(AFFIXES, '')) };
    });
    const unknown = parts.filter(({ part, kinds }) => kinds.length === 0 && !/heartbeat/i.test(part));
    const kinds = parts.findLast((each) => each.kinds.length > 0)?.kinds ?? [];
    return { kinds, rest: unknown.map(({ part }) => part).join() };
  }
}
