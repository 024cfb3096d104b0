import { memoized } from '../../../core/kernel/maps.js';
import { type FieldFinder, type Fields, fieldsOf, namesInType, normalizeName } from './fields.js';
import type { MessageKind } from './mapping.js';
import type { Named } from './traffic.js';

/** What servers put around the name of a message, as in `HandleAppendEntries`. */
const AFFIXES =
  /^(handle|stream|on|process|send|receive|recv|rpc|msg|raft)+|(handler|msg|message|rpc|stream|pipeline)$/g;

/** Recognizes the types of a server's messages. A type is a path of names, such as `Raft.Step/MsgVote`, or is missing. */
export class ServerTypes {
  /** Whether a vote has had a field for its outcome that no acknowledgement has. */
  private votesDiffer = false;

  constructor(private readonly names: FieldFinder) {}

  /** @param answersRaft whether the message is known to answer one of Raft's requests */
  kindOf({ body, answers }: Named, fields: Fields, answersRaft: boolean): MessageKind | undefined {
    const kinds = this.read(String(body.type ?? ''));
    const isOpen =
      body.type === undefined ? !answers : kinds.includes('RequestVote') && kinds.includes('AppendEntries');
    let kind = isOpen ? this.kindByFields(fields) : kinds[0];
    if (kind === 'RequestVote' && kinds.includes('RequestVoteResponse') && !fields.has('candidateid'))
      if (this.names.get(fields, kind, 'lastLogIndex') === undefined) kind = 'RequestVoteResponse';
    // Without a term, it is something else with such a name: a client's `Append` that a follower passes on.
    return kind && (answersRaft || this.names.get(fields, kind, 'term') !== undefined) ? kind : undefined;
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

  /** The kinds that a type may stand for. */
  readonly read = memoized((type) => this.parse(type));

  private parse(type: string): readonly MessageKind[] {
    const whole = this.names.kindsOf(type);
    if (whole.length > 0 || normalizeName(type).includes('prevote')) return whole;
    const parts = namesInType(type).flatMap((part) => [normalizeName(part).replace(AFFIXES, ''), part]);
    return parts.map((part) => this.names.kindsOf(part)).findLast((kinds) => kinds.length > 0) ?? [];
  }
}
