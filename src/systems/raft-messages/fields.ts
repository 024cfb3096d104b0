import { isObject } from '../maelstrom/lines.js';
import {
  DEFAULT_NAMES,
  type FieldOf,
  type MappedPart,
  MESSAGE_KINDS,
  type MessageKind,
  type NameMapping,
  SERVER_NAMES,
} from './mapping.js';

/** The size of the cache of normalized names. */
const MOST_NAMES = 1000;
const plainNames = new Map<string, string>();

/** Normalizes a name, so that `prev_log_index`, `prevLogIndex` and `Prev-Log-Index` are equal. */
export function normalizeName(name: string): string {
  let found = plainNames.get(name);
  if (found === undefined) {
    found = name.toLowerCase().replaceAll(/[-_ ]/g, '');
    if (plainNames.size < MOST_NAMES && name.length < 100) plainNames.set(name, found);
  }
  return found;
}

/** The fields of an object or a list, by their normalized names. */
export type Fields = ReadonlyMap<string, unknown>;

export function fieldsOf(value: unknown): Fields {
  const fields = new Map<string, unknown>();
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return fields;
  for (const name in value) fields.set(normalizeName(name), (value as Record<string, unknown>)[name]);
  return fields;
}

/** Fields in which nodes wrap their arguments. */
const WRAPPERS = ['payload', 'args', 'data', 'params'];

/** The normalized names of fields that an envelope may have beside the wrapper. */
const OF_ENVELOPES = /^(type|term|msgid|inreplyto|src|dest|from|to|id|(candidate|leader|node|sender)(id)?)$|time/;

function isEnvelope(fields: Fields): boolean {
  // Ignore empty fields: some nodes use one struct for all messages, and leave the unused fields empty.
  return [...fields].every(([name, value]) => !value || WRAPPERS.includes(name) || OF_ENVELOPES.test(name));
}

/** The fields of a message's body, including those inside a wrapper such as `payload`. */
export function unwrappedFields(body: unknown): Fields {
  const fields = fieldsOf(body);
  // If Raft's own fields are at the top level, an object such as `data` is not a wrapper but something else, for
  // example a command.
  const wraps = (inner: unknown) => isObject(inner) && (!fields.has('term') || isEnvelope(fields));
  const wrapper = WRAPPERS.find((name) => wraps(fields.get(name)));
  return wrapper === undefined ? fields : new Map([...fieldsOf(fields.get(wrapper)), ...fields]);
}

/** Finds Raft's types and fields in a node's messages. */
export class FieldFinder {
  /** The fields in the user's mapping that have not occurred in any message so far: "AppendEntries.leaderCommit". */
  readonly unused = new Set<string>();
  private readonly kinds = new Map<string, MessageKind[]>();
  private readonly paths = new Map<MappedPart, Map<string, readonly (readonly string[])[]>>();
  private readonly known = new Map<MappedPart, ReadonlySet<string>>();

  /** @param ofServers whether the messages are those of servers, and not of Maelstrom nodes */
  constructor(
    readonly mapping: NameMapping,
    readonly ofServers = false,
  ) {
    for (const part of [...MESSAGE_KINDS, 'entry'] as const) {
      const given: Readonly<Record<string, readonly string[] | undefined>> = mapping[part] ?? {};
      const more: Readonly<Record<string, readonly string[]>> = (ofServers && SERVER_NAMES[part]) || {};
      const usual = Object.entries(DEFAULT_NAMES[part]).map(([field, all]) => [field, all.concat(more[field] ?? [])]);
      const { type = [], ...fields } = { ...Object.fromEntries(usual), ...given } as Record<string, readonly string[]>;
      if (part !== 'entry') for (const name of type) this.kinds.set(normalizeName(name), [...this.kindsOf(name), part]);
      const paths = Object.entries(fields).map(
        ([field, all]) => [field, all.map((path) => path.split('.').map(normalizeName))] as const,
      );
      this.paths.set(part, new Map(paths));
      this.known.set(part, new Set(paths.flatMap(([, all]) => all.flat())));
      // `preVote` is never reported as unused, because a run may have no pre-vote.
      for (const field in given) if (field !== 'type' && field !== 'preVote') this.unused.add(`${part}.${field}`);
    }
  }

  /** The kinds of Raft message that this type may stand for. A request and its response may share a type. */
  kindsOf(type: unknown): readonly MessageKind[] {
    return (typeof type === 'string' && this.kinds.get(normalizeName(type))) || [];
  }

  /** Undefined if the field is missing or null. */
  get<Name extends MappedPart>(fields: Fields, part: Name, field: FieldOf<Name>): unknown {
    for (const path of this.paths.get(part)?.get(field as string) ?? []) {
      let value = fields.get(path[0] as string);
      for (let depth = 1; depth < path.length; depth++) value = fieldsOf(value).get(path[depth] as string);
      if (value === undefined) continue;
      if (this.unused.size > 0) this.unused.delete(`${part}.${field as string}`);
      return value ?? undefined;
    }
    return undefined;
  }

  /** Whether this normalized name is one of Raft's fields, or a wrapper around them. */
  knows(part: MappedPart, name: string): boolean {
    return this.known.get(part)?.has(name) === true || WRAPPERS.includes(name);
  }
}

/** Servers send a number of 64 bits also as a BigInt or as a text. Any other value is returned as it is. */
export function wholeNumberIn(value: unknown): unknown {
  return typeof value === 'bigint' || (typeof value === 'string' && /^-?\d+$/.test(value)) ? Number(value) : value;
}
