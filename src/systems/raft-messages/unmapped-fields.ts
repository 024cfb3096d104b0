import type { FieldFinder, Fields } from './fields.js';
import type { MessageKind } from './mapping.js';

/** The normalized names of fields that do not change what a message means. */
const HARMLESS =
  /^(type|msgid|inreplyto|src|dest|from|to|id|(candidate|leader|node|voter|follower|sender)(id)?)$|^sent|time|^trace/;
/** Further harmless fields in an AppendEntries response: conflict hints, and round numbers that confirm a leader. */
const HARMLESS_IN_ACKNOWLEDGEMENT = /conflict|hint|^x(term|index|len)$|round|seq/;
/** Field names that distinguish several Raft instances, whose terms are unrelated. */
const INSTANCE = /^(raft)?(group|shard|partition|range|region|instance|slot|key)(id)?$/;

/** Watches the fields that the mapping does not know, because they may change the meaning of the known fields. */
export class UnmappedFields {
  /** The first unknown field whose value differs between vote requests. It may mark a pre-vote. */
  inVotes: string | undefined;
  /** The first unknown field whose value differs between requests and whose name suggests a Raft instance. */
  ofInstance: string | undefined;
  /**
   * The unknown fields of the first request of each kind. Later requests are compared with these, because constant
   * fields mean nothing: some nodes use one struct for all messages.
   */
  private readonly first = new Map<MessageKind, ReadonlyMap<string, unknown>>();

  constructor(private readonly names: FieldFinder) {}

  noteRequest(fields: Fields, kind: MessageKind): void {
    const others = this.of(fields, kind);
    const first = this.first.get(kind) ?? others;
    this.first.set(kind, first);
    if (first.size + others.size === 0) return;
    const differing = [...first.keys(), ...others.keys()].filter((name) => first.get(name) !== others.get(name));
    this.ofInstance ??= differing.find((name) => INSTANCE.test(name));
    if (kind === 'RequestVote') this.inVotes ??= differing[0];
  }

  /** Whether an unknown field has a value of this type, and so may be a Raft field under another name. */
  hasAny(fields: Fields, kind: MessageKind, type: 'number' | 'object'): boolean {
    return [...this.of(fields, kind).values()].some((value) => typeof value === type);
  }

  /** The unknown fields of a message, except those that are zero, false or empty. */
  private of(fields: Fields, kind: MessageKind): Map<string, unknown> {
    const others = new Map<string, unknown>();
    for (const [name, value] of fields) {
      if (!value || this.names.knows(kind, name) || HARMLESS.test(name)) continue;
      if (kind !== 'AppendEntriesResponse' || !HARMLESS_IN_ACKNOWLEDGEMENT.test(name)) others.set(name, value);
    }
    return others;
  }
}
