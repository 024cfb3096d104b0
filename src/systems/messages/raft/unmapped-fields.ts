import type { NodeId } from 'assay/plugin';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { type FieldFinder, type Fields, wholeNumberIn } from './fields.js';
import type { MessageKind } from './mapping.js';

/** The normalized names of fields that do not change what a message means. */
const HARMLESS =
  /^(type|msgid|inreplyto|src|dest|from|to|id|(candidate|leader|node|voter|follower|sender)(id)?)$|^sent|time|^trace/;
/** Further harmless fields of servers: who sends a message to whom, and in which call. */
const HARMLESS_OF_SERVERS =
  /^(candidate|leader|follower|voter|node|peer|server|replica|sender|source|src|dst|dest|target|receiver|responder|from|to|req|request|rpc|call|correlation|)(node|peer|server)?(id|name|addr|address|url|host|port)?$/;
/** Further harmless fields in an AppendEntries response: conflict hints, and round numbers that confirm a leader. */
const HARMLESS_IN_ACKNOWLEDGEMENT = /conflict|hint|^x(term|index|len)$|round|seq/;

/** How many candidates are kept for a missing field, and in how many messages they are looked for. */
const MOST = { names: 50, absences: 2000 };

/** Whether a field's normalized name says that it identifies a node or a call. */
export function isIdOfNode(name: string): boolean {
  return HARMLESS_OF_SERVERS.test(name);
}

/** A field of Raft that no message had, with the unknown fields that may be it, the likeliest first. */
export interface MissingField {
  readonly kind: MessageKind;
  readonly field: string;
  readonly candidates: readonly string[];
}

/** Many encodings omit zeros, such as the empty log in a run's only election. But every run has commits. */
export function mayBeOmittedZero({ field, candidates }: MissingField): boolean {
  return candidates.length === 0 && field !== 'leaderCommit';
}

/** In how many messages a field of Raft was absent, how well each unknown field fits it, and each node's last message. */
interface Absence {
  times: number;
  readonly scores: Map<string, number>;
  readonly last: Map<NodeId, Fields>;
}

/** Watches the fields that the mapping does not know, because one of them may be Raft's under another name. */
export class UnmappedFields {
  /** By kind: the fields that a message has had. */
  private readonly found = new Map<string, Set<string>>();
  private readonly lastAnswers = new Map<NodeId, Fields>();
  private readonly changing = new Set<string>();
  /** By `KIND.FIELD`. */
  private readonly absent = new Map<string, Absence>();

  constructor(private readonly names: FieldFinder) {}

  /**
   * @param values what was read from the message for some of Raft's fields
   * @param fits whether an unknown field's value is one that they could have
   */
  note(
    { fields, writer }: { readonly fields: Fields; readonly writer: NodeId },
    kind: MessageKind,
    values: Readonly<Record<string, unknown>>,
    fits?: (value: unknown) => boolean,
  ): void {
    const found = getOrAdd(this.found, kind, () => new Set());
    for (const field in values) {
      if (found.has(field)) continue;
      if (values[field] !== undefined) found.add(field);
      const key = `${kind}.${field}`;
      const absent = getOrAdd(this.absent, key, (): Absence => ({ times: 0, scores: new Map(), last: new Map() }));
      if (++absent.times > MOST.absences) continue;
      const last = absent.last.get(writer);
      absent.last.set(writer, fields);
      const own = this.names.withoutEnvelope(fields);
      for (const [name, value] of this.of(fields, kind, field === 'granted' || field === 'success')) {
        const candidate = candidateFor(field, name, value);
        // An index or a term changes, unlike the id of its sender.
        const isSame = typeof value === 'number' && (last === undefined || last.get(name) === fields.get(name));
        if (candidate === undefined || isSame || absent.scores.size >= MOST.names) continue;
        // A flag of the message itself is likelier than one of its envelope.
        const weight = fits?.(value) === false ? -1 : own.has(name) ? 1 : 0.1;
        absent.scores.set(candidate, (absent.scores.get(candidate) ?? 0) + weight);
      }
    }
  }

  has(kind: string, field: string): boolean {
    return this.found.get(kind)?.has(field) === true;
  }

  missing(): MissingField[] {
    return [...this.absent].flatMap(([key, { scores }]) => {
      const [kind, field] = key.split('.') as [MessageKind, string];
      const sorted = [...scores].sort(([, one], [, other]) => other - one);
      const likely = sorted.flatMap(([name, score]) => (2 * score > (sorted[0]?.[1] ?? 0) && score > 0 ? name : []));
      // Of the values of one field, the commonest is the one that agrees.
      const first = likely.filter((name, at) => likely.findIndex((each) => stem(each) === stem(name)) === at);
      return this.has(kind, field) ? [] : { kind, field, candidates: first.length > 1 ? first.map(stem) : first };
    });
  }

  /** Like {@link hasAny} for an acknowledgement, but without the fields that never change, such as its sender's id. */
  hasIndex(fields: Fields, writer: NodeId, fits: (value: unknown) => boolean): boolean {
    const last = this.lastAnswers.get(writer);
    this.lastAnswers.set(writer, fields);
    const all = this.of(fields, 'AppendEntriesResponse');
    for (const [name] of last ? all : []) if (last?.get(name) !== fields.get(name)) this.changing.add(name);
    return all.some(([name, value]) => fits(value) && (last === undefined || this.changing.has(name)));
  }

  /** Whether an unknown field has such a value, and so may be a Raft field under another name. */
  hasAny(fields: Fields, kind: MessageKind, fits: (value: unknown) => boolean): boolean {
    return this.of(fields, kind).some(([, value]) => fits(value));
  }

  /**
   * The unknown fields of a message, except those that are zero, false or empty.
   *
   * @param withFlags whether all flags count, also false ones and those of an envelope
   */
  private of(fields: Fields, kind: MessageKind, withFlags = false): [string, unknown][] {
    const others: [string, unknown][] = [];
    for (const [name, value] of fields) {
      if (withFlags && typeof value === 'boolean' && !this.names.isPreVoteFlag(name)) others.push([name, value]);
      else if (
        !value ||
        this.names.knows(kind, name) ||
        HARMLESS.test(name) ||
        (this.names.ofServers && isIdOfNode(name))
      )
        continue;
      else if (kind !== 'AppendEntriesResponse' || !HARMLESS_IN_ACKNOWLEDGEMENT.test(name))
        others.push([name, this.names.ofServers ? wholeNumberIn(value) : value]);
    }
    return others;
  }
}

const stem = (candidate: string): string => candidate.replace(/=.*/, '');

/** What a mapping would say if this unknown field were Raft's `field`. */
function candidateFor(field: string, name: string, value: unknown): string | undefined {
  if (field === 'entries') return Array.isArray(value) ? name : undefined;
  if (field !== 'granted' && field !== 'success') return typeof value === 'number' ? name : undefined;
  if (typeof value === 'boolean') return /rej|refus|den|fail|err/.test(name) ? `${name}=false` : name;
  // A text with a number is rather the name of a node.
  return typeof value === 'string' && /^[a-z_]{1,20}$/i.test(value) ? `${name}=${value}` : undefined;
}
