import { isObject } from '../maelstrom/lines.js';
import { digestOfValue } from './entries.js';
import { type FieldFinder, type Fields, fieldsOf } from './fields.js';
import type { MessageKind } from './mapping.js';

/** The normalized names of fields that do not change what a message means. */
const HARMLESS =
  /^(type|msgid|inreplyto|src|dest|from|to|id|(candidate|leader|node|voter|follower|sender)(id)?)$|^sent|time|^trace/;
/** Further harmless fields of servers: who sends a message to whom, and in which call. */
const HARMLESS_OF_SERVERS =
  /^(candidate|leader|follower|voter|node|peer|server|replica|sender|source|src|dst|dest|target|receiver|responder|from|to|req|request|rpc|call|correlation|)(node|peer|server)?(id|name|addr|address|url|host|port)?$/;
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
    const others = this.names.ofServers ? this.flat(fields, kind) : this.of(fields, kind);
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

  /** The unknown fields in a form that can be compared, with those of a nested header. */
  private flat(fields: Fields, kind: MessageKind): Map<string, unknown> {
    const all = [...this.of(fields, kind)].flatMap(([name, value]) =>
      isObject(value) && !ArrayBuffer.isView(value) ? [...this.of(fieldsOf(value), kind)] : [[name, value] as const],
    );
    return new Map(all.map(([name, value]) => [name, digestOfValue(value)]));
  }

  /** The unknown fields of a message, except those that are zero, false or empty. */
  private of(fields: Fields, kind: MessageKind): Map<string, unknown> {
    const others = new Map<string, unknown>();
    for (const [name, value] of fields) {
      if (!value || this.names.knows(kind, name) || HARMLESS.test(name)) continue;
      if (this.names.ofServers && HARMLESS_OF_SERVERS.test(name)) continue;
      if (kind !== 'AppendEntriesResponse' || !HARMLESS_IN_ACKNOWLEDGEMENT.test(name)) others.set(name, value);
    }
    return others;
  }
}
