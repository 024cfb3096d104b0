import { memoized } from '../../../core/kernel/maps.js';
import { isObject } from '../../maelstrom/lines.js';
import {
  ANSWERS,
  DEFAULT_NAMES,
  type FieldOf,
  type MappedPart,
  MESSAGE_KINDS,
  type MessageKind,
  type NameMapping,
  SERVER_NAMES,
  SNAPSHOT_KINDS,
} from './mapping.js';

/** Normalizes a name, so that `prev_log_index`, `prevLogIndex` and `Prev-Log-Index` are equal. */
export const normalizeName = memoized((name) => name.toLowerCase().replaceAll(/[-_ ]/g, ''));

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

const MOST_ENVELOPES = 3;

const listIn = (value: unknown): readonly string[] => (Array.isArray(value) ? value : []);

function isEnvelope(fields: Fields, inner: Fields): boolean {
  const isFlag = (name: string, value: unknown) => value === true && (inner.has(name) || inner.has('term'));
  // Ignore empty fields: some nodes use one struct for all messages, and leave the unused fields empty.
  return [...fields].every(
    ([name, value]) => !value || WRAPPERS.includes(name) || OF_ENVELOPES.test(name) || isFlag(name, value),
  );
}

/** Lists the flags that only an envelope has. They may say that the call worked, and not what Raft has answered. */
const ENVELOPE = '$envelope';

/** Whether the value fits a path's condition, as in `status=ok`. An omitted value is false or 0. */
function equals(value: unknown, wanted: string): boolean {
  return value ? String(value) === wanted : ['false', '0', ''].includes(wanted);
}

/** Where a message has a field: `last.index`. With `status=ok`, the field is whether that holds. */
export class FieldPath {
  readonly names: readonly string[];
  private readonly wanted: string | undefined;

  constructor(text: string) {
    const [path = '', wanted] = text.split(/=(.*)/s);
    this.names = path.split('.').map(normalizeName);
    this.wanted = wanted;
  }

  read(fields: Fields): unknown {
    const { names, wanted } = this;
    let value = fields.get(names[0] as string);
    for (let depth = 1; depth < names.length; depth++) {
      const isType = depth === 1 && names[0] === 'type' && typeof value === 'string';
      value = fieldsOf(isType ? namesInType(value as string) : value).get(names[depth] as string);
    }
    return wanted === undefined ? value : equals(value, wanted);
  }
}

/** A server's type is a path of names, such as `/tablets/7/append`. */
export const namesInType = memoized((type): readonly string[] => type.split(/[/.:]+/).filter((name) => name !== ''));

/** Whether a mapping's list has the whole type, or one of its names. */
export function isAmong(list: readonly string[] | undefined, type: unknown): boolean {
  if (list === undefined || typeof type !== 'string') return false;
  const names = plainNamesOf(type);
  return list.some((name) => names.includes(normalizeName(name)));
}

const plainNamesOf = memoized((type) => [type, ...namesInType(type)].map(normalizeName));

/** The request of the list after which this type is named, as `pingReply` is after `ping`. */
export function requestOfAnswer(list: readonly string[] | undefined, type: unknown): string | undefined {
  if (list === undefined || typeof type !== 'string') return undefined;
  const stems = stemsOf(type);
  return list.find((name) => stems.includes(normalizeName(name).replace(/(req|request|args)$/, '')));
}

/** The names of the requests that a type may be named after. Empty if it is not named as an answer. */
export const stemsOf = memoized((type) =>
  plainNamesOf(type).flatMap((name) =>
    ANSWERS.map(normalizeName).flatMap((end) => (name.endsWith(end) ? name.slice(0, -end.length) : [])),
  ),
);

/** Finds Raft's types and fields in a node's messages. */
export class FieldFinder {
  /** The fields in the user's mapping that have not occurred in any message so far: "AppendEntries.leaderCommit". */
  readonly unused = new Set<string>();
  private readonly kinds = new Map<string, MessageKind[]>();
  private readonly paths = new Map<MappedPart, Map<string, readonly FieldPath[]>>();
  private readonly termPaths: readonly FieldPath[];
  private readonly known = new Map<MappedPart, ReadonlySet<string>>();

  /** @param ofServers whether the messages are those of servers, and not of Maelstrom nodes */
  constructor(
    readonly mapping: NameMapping,
    readonly ofServers = false,
  ) {
    const ofGroups = (mapping.groups ?? []).map((path) => new FieldPath(path));
    for (const part of [...MESSAGE_KINDS, ...SNAPSHOT_KINDS, 'entry'] as const) {
      const given: Readonly<Record<string, readonly string[] | undefined>> = mapping[part] ?? {};
      const more: Readonly<Record<string, readonly string[]>> = (ofServers && SERVER_NAMES[part]) || {};
      const usual = Object.entries(DEFAULT_NAMES[part]).map(([field, all]) => [field, all.concat(more[field] ?? [])]);
      const { type = [], ...fields } = { ...Object.fromEntries(usual), ...given } as Record<string, readonly string[]>;
      const kind = MESSAGE_KINDS.find((each) => each === part);
      if (kind) for (const name of type) this.kinds.set(normalizeName(name), [...this.kindsOf(name), kind]);
      const paths = Object.entries(fields).map(
        ([field, all]) => [field, all.map((path) => new FieldPath(path))] as const,
      );
      this.paths.set(part, new Map(paths));
      this.known.set(part, new Set([...paths.flatMap(([, all]) => all), ...ofGroups].flatMap(({ names }) => names)));
      // A run may have no snapshot and no pre-vote, so their fields are never reported as unused.
      if (!kind && part !== 'entry') continue;
      for (const field in given) if (field !== 'type' && field !== 'preVote') this.unused.add(`${part}.${field}`);
    }
    this.termPaths = MESSAGE_KINDS.flatMap((kind) => this.paths.get(kind)?.get('term') ?? []);
  }

  /** The fields of a message's body, with those inside its envelopes. The message's own fields prevail. */
  unwrap(body: Readonly<Record<string, unknown>>): Fields {
    let fields = fieldsOf(body);
    // A snapshot has the term of its last entry in an inner object.
    const mayWrap = (name: string) =>
      WRAPPERS.includes(name) || !(/snap/i.test(String(body.type)) || this.isMappedSnapshot(body.type));
    for (let level = fields, depth = 0; depth < MOST_ENVELOPES; depth++) {
      const inner = this.wrapped(level, mayWrap);
      if (inner === undefined) break;
      const isOwn = (name: string) => !this.hasTerm(level) || this.hasTerm(inner) || inner.has(name);
      const flags = [...fields].flatMap(([name, value]) => (typeof value === 'boolean' && isOwn(name) ? name : []));
      const kept = [...fields].filter(([name, value]) => !inner.has(name) || (value && OF_ENVELOPES.test(name)));
      const outer = [...listIn(fields.get(ENVELOPE)), ...flags].filter((name) => !inner.has(normalizeName(name)));
      fields = new Map([...inner, ...kept, [ENVELOPE, outer]]);
      level = inner;
    }
    return fields;
  }

  /** The fields without the flags of envelopes. */
  withoutEnvelope(fields: Fields): Fields {
    if (!fields.has(ENVELOPE)) return fields;
    const flags = listIn(fields.get(ENVELOPE)).map(normalizeName);
    return new Map([...fields].filter(([name]) => !flags.includes(name)));
  }

  private wrapped(level: Fields, mayWrap: (name: string) => boolean): Fields | undefined {
    const hasTerm = this.hasTerm(level);
    const holdsTerm = (fields: Fields, depth: number): boolean =>
      this.hasTerm(fields) ||
      (depth > 0 && [...fields.values()].some((each) => isObject(each) && holdsTerm(fieldsOf(each), depth - 1)));
    if (hasTerm && !WRAPPERS.some((name) => level.has(name))) return undefined;
    for (const [name, value] of level) {
      if (!isObject(value) || (hasTerm && !WRAPPERS.includes(name)) || !mayWrap(name)) continue;
      const inner = fieldsOf(value);
      // Beside Raft's own fields, an object such as `data` is no wrapper but something else, for example a command.
      if (hasTerm ? isEnvelope(level, inner) : WRAPPERS.includes(name) || holdsTerm(inner, 1)) return inner;
    }
    return undefined;
  }

  private hasTerm(fields: Fields): boolean {
    return fields.has('term') || this.termPaths.some((path) => path.read(fields) !== undefined);
  }

  /** Whether the mapping says that this type is a snapshot. */
  isMappedSnapshot(type: unknown): boolean {
    const { InstallSnapshot: mapped } = this.mapping;
    return mapped !== undefined && (mapped.type ? isAmong(mapped.type, type) : /snap/i.test(String(type)));
  }

  /** The kinds of Raft message that this type may stand for. A request and its response may share a type. */
  kindsOf(type: unknown): readonly MessageKind[] {
    return (typeof type === 'string' && this.kinds.get(normalizeName(type))) || [];
  }

  /** Undefined if the field is missing or null. */
  get<Name extends MappedPart>(fields: Fields, part: Name, field: FieldOf<Name>): unknown {
    for (const path of this.paths.get(part)?.get(field as string) ?? []) {
      const value = path.read(fields);
      if (value === undefined) continue;
      if (this.unused.size > 0) this.unused.delete(`${part}.${field as string}`);
      return value ?? undefined;
    }
    return undefined;
  }

  isPreVoteFlag(name: string): boolean {
    const paths = MESSAGE_KINDS.flatMap((kind) => this.paths.get(kind)?.get('preVote') ?? []);
    return paths.some(({ names }) => names.at(-1) === name);
  }

  /** Whether this normalized name is one of Raft's fields, or a wrapper around them. */
  knows(part: MappedPart, name: string): boolean {
    return this.known.get(part)?.has(name) === true || WRAPPERS.includes(name) || name === ENVELOPE;
  }
}

/** Servers send a number of 64 bits also as a BigInt or as a text. Any other value is returned as it is. */
export function wholeNumberIn(value: unknown): unknown {
  return typeof value === 'bigint' || (typeof value === 'string' && /^-?\d+$/.test(value)) ? Number(value) : value;
}

/** Thrown if a message field has a value that is impossible in Raft. */
export class UnreadableMessage extends Error {}

/** A value as an error shows it. */
export function inspected(value: unknown): string {
  return String(JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? `${each}n` : each))).slice(0, 60);
}
