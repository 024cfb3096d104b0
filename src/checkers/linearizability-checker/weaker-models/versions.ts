import { appendTo } from '../append-to.js';
import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from '../budget/deadline.js';
import type { Model } from '../model.js';
import type { Scalar } from '../models/operations.js';
import type { SessionHistory } from './sessions.js';

/**
 * The versions of one key, as far as the results reveal them. Each version was made by one operation, and each result
 * belongs to one version. Version 0 is the initial one.
 */
export interface Versions {
  readonly count: number;
  /** The operation that made each version; −1 for the initial one. */
  readonly maker: readonly number[];
  /** For each version: the version that must come right before it; −1 if none is forced. */
  readonly previous: readonly number[];
  /** For each version: the version that must come right after it; −1 if none is forced. */
  readonly next: Int32Array;
  /** The version that each operation made or read; or {@link FAILED_CAS}, or {@link UNSEEN_EFFECT}. */
  readonly of: Int32Array;
  /** For a failed compare-and-set: the version that it expected but did not find. */
  readonly not: Int32Array;
}

/** Marks a failed compare-and-set, which cannot be assigned to one particular version. */
export const FAILED_CAS = -1;
/** Marks an operation with an unknown outcome whose effect no result shows. It need not have happened. */
export const UNSEEN_EFFECT = -2;

/** Operations whose results no set of versions can explain, with the reason. */
export interface Contradiction {
  readonly operations: readonly number[];
  readonly because: string;
}

/**
 * An operation, viewed as an access to an object that holds a single value. It is derived from the input's `f`, using
 * the names of the models for registers, key-value stores and lists. Other operations have none (`undefined`).
 */
type Access =
  | { readonly kind: 'read'; readonly value: Scalar | readonly Scalar[] }
  | { readonly kind: 'write'; readonly value: Scalar }
  | { readonly kind: 'cas'; readonly expected: Scalar; readonly value: Scalar }
  | { readonly kind: 'refused'; readonly expected: Scalar }
  | { readonly kind: 'append'; readonly value: Scalar };

interface NamedInput {
  readonly f?: unknown;
  readonly value?: Scalar;
  readonly expected?: Scalar;
}

/** Supported models, by name. */
const OBJECTS: Readonly<Record<string, 'value' | 'list'>> = {
  register: 'value',
  'cas-register': 'value',
  'key-value': 'value',
  'append-list': 'list',
};

/** Whether reads of this model's objects reveal versions, provided that all values are distinct. */
export function hasVersions({ name }: { readonly name: string }): boolean {
  return OBJECTS[name] !== undefined;
}

function accessOf(input: NamedInput, output: unknown, returned: boolean): Access | undefined {
  const { f, value = null, expected = null } = input;
  switch (f) {
    case 'read':
    case 'get':
      return output === undefined ? undefined : { kind: 'read', value: output as Scalar };
    case 'write':
    case 'put':
      return { kind: 'write', value };
    case 'append':
      return { kind: 'append', value };
    case 'cas':
      if (output === false) return { kind: 'refused', expected };
      if (returned && output !== true) return undefined;
      return expected === value && output === true ? { kind: 'read', value } : { kind: 'cas', expected, value };
    case 'delete':
      return typeof output === 'boolean' ? undefined : { kind: 'write', value: null };
    default:
      return undefined;
  }
}

/**
 * Recovers the versions of one key. Returns `undefined` if the results do not reveal them: a value that was read was
 * written more than once, or the object is not a register, key-value store or list.
 */
export function versionsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: SessionHistory<Input, Output>,
  pulse: DeadlineCheck = noDeadline,
): Versions | Contradiction | undefined {
  const object = OBJECTS[model.name];
  if (object === undefined) return undefined;
  const accesses: Access[] = [];
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const access = accessOf(history.inputs[op] as NamedInput, history.outputs[op], history.returned[op] === 1);
    if (access === undefined) return undefined;
    accesses.push(access);
  }
  return object === 'list'
    ? listVersions(history, accesses, pulse)
    : valueVersions(history, accesses, model.init as Scalar, pulse);
}

class Builder {
  readonly maker: number[] = [-1];
  readonly previous: number[] = [-1];
  readonly of: Int32Array;
  readonly not: Int32Array;

  constructor(
    size: number,
    private readonly pulse: DeadlineCheck,
  ) {
    this.of = new Int32Array(size).fill(UNSEEN_EFFECT);
    this.not = new Int32Array(size).fill(-1);
  }

  make(op: number, previous: number): number {
    const version = this.maker.push(op) - 1;
    this.previous.push(previous);
    this.of[op] = version;
    return version;
  }

  finish(): Versions | Contradiction {
    const { pulse } = this;
    const count = this.maker.length;
    const next = new Int32Array(count).fill(-1);
    for (let version = 1; version < count; version++) {
      if ((version & DEADLINE_CHECK_MASK) === 0) pulse();
      const before = this.previous[version] as number;
      if (before < 0) continue;
      const rival = next[before] as number;
      if (rival >= 0) {
        return {
          operations: [this.maker[rival] as number, this.maker[version] as number],
          because: 'both updates replaced the same value, but only one update can have found that value',
        };
      }
      next[before] = version;
    }
    const circle = this.circle(count);
    if (circle)
      return {
        operations: circle,
        because: 'these updates form a cycle: each update needs a value that another update in the cycle wrote',
      };
    return { count, maker: this.maker, previous: this.previous, next, of: this.of, not: this.not };
  }

  /** Finds compare-and-sets that form a cycle, each right after another one. */
  private circle(count: number): number[] | undefined {
    const { pulse } = this;
    const seen = new Int32Array(count);
    for (let start = 1; start < count; start++) {
      if ((start & DEADLINE_CHECK_MASK) === 0) pulse();
      let version = start;
      while (version > 0 && seen[version] === 0) {
        seen[version] = start;
        version = this.previous[version] as number;
      }
      if (version <= 0 || seen[version] !== start) continue;
      const members: number[] = [];
      for (let member = version; members.length === 0 || member !== version; ) {
        members.push(this.maker[member] as number);
        member = this.previous[member] as number;
      }
      return members;
    }
    return undefined;
  }
}

/**
 * Versions of a list. A read shows all earlier appends in order. Appends that no read shows come after the longest
 * read.
 */
function listVersions(
  history: SessionHistory,
  accesses: readonly Access[],
  pulse: DeadlineCheck,
): Versions | Contradiction | undefined {
  const appends = new Map<Scalar, number>();
  const repeated = new Set<Scalar>();
  let longest: readonly Scalar[] = [];
  let longestRead = -1;
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const access = accesses[op] as Access;
    if (access.kind === 'append') {
      if (appends.has(access.value)) repeated.add(access.value);
      else appends.set(access.value, op);
    } else if (access.kind !== 'read' || !Array.isArray(access.value)) return undefined;
    else if (access.value.length > longest.length) {
      longest = access.value as readonly Scalar[];
      longestRead = op;
    }
  }
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const access = accesses[op] as Access;
    const unknown = access.kind === 'read' && (access.value as readonly Scalar[]).find((value) => !appends.has(value));
    if (unknown !== false && unknown !== undefined) return phantom(op, unknown, 'appended');
  }
  if (repeated.size > 0) return undefined;
  const builder = new Builder(history.size, pulse);
  for (const value of longest) {
    const append = appends.get(value);
    if (append === undefined || builder.of[append] !== UNSEEN_EFFECT)
      return {
        operations: [longestRead],
        because: `the list contains ${show(value)} twice, but it was appended only once`,
      };
    builder.make(append, builder.maker.length - 1);
  }
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const access = accesses[op] as Access;
    if (access.kind === 'append') {
      if (builder.of[op] === UNSEEN_EFFECT && history.returned[op] === 1) builder.make(op, -1);
      continue;
    }
    const found = access.kind === 'read' ? (access.value as readonly Scalar[]) : [];
    for (let index = 0; index < found.length; index++) {
      if (found[index] === longest[index]) continue;
      const value = found[index] as Scalar;
      if (found.indexOf(value) < index)
        return { operations: [op], because: `the list contains ${show(value)} twice, but it was appended only once` };
      return {
        operations: [op, longestRead],
        because: 'the two reads disagree: neither list is a prefix of the other',
      };
    }
    builder.of[op] = found.length;
  }
  return builder.finish();
}

/**
 * Versions of a register or of one key. A compare-and-set, and an append that was read, come right after the version
 * that they changed. An append that was never read is followed by a write that hides it, or by nothing.
 */
function valueVersions(
  history: SessionHistory,
  accesses: readonly Access[],
  initial: Scalar,
  pulse: DeadlineCheck,
): Versions | Contradiction | undefined {
  const makers = new Map<Scalar, number[]>();
  const appends = new Map<string, number[]>();
  const lengths = new Set<number>();
  let refusals = false;
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const access = accesses[op] as Access;
    if (access.kind === 'write' || access.kind === 'cas') appendTo(makers, access.value, op);
    else if (access.kind === 'append') {
      if (typeof access.value !== 'string' || access.value === '') return undefined;
      appendTo(appends, access.value, op);
      lengths.add(access.value.length);
    } else if (access.kind === 'refused') refusals = true;
  }
  const builder = new Builder(history.size, pulse);
  /**
   * Collect the texts of all non-string values. An append converts such a value to text, so the prefix "5" of a string
   * may stand for the number 5.
   */
  const textsOfOthers = new Set<string>();
  if (appends.size > 0) {
    for (const value of [initial, ...makers.keys()]) {
      if (typeof value !== 'string' && value !== null) textsOfOthers.add(String(value));
    }
  }
  const known = new Map<Scalar, number>([[initial, 0]]);

  /**
   * The operations that can have produced this value; −1 stands for the initial value. A long list may be truncated,
   * because callers only need to know whether there are none, one or several.
   */
  const candidates = (value: Scalar): number[] => {
    const found = (makers.get(value) ?? []).slice(0, 2);
    if (value === initial) found.push(-1);
    if (typeof value === 'string') {
      for (const length of lengths) {
        if (length <= value.length) found.push(...(appends.get(value.slice(-length)) ?? []).slice(0, 2));
      }
    }
    return found;
  };

  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const access = accesses[op] as Access;
    if (access.kind === 'read' && candidates(access.value as Scalar).length === 0) {
      return phantom(op, access.value as Scalar, 'wrote');
    }
  }
  // Give up: an append that was never read may have produced the value that a failed compare-and-set expected.
  if (refusals && appends.size > 0) return undefined;

  /**
   * Returns the version with the observed value, or a contradiction if there is none. Returns `undefined` if it may be
   * one of several versions.
   */
  const resolve = (observer: number, observed: Scalar): number | Contradiction | undefined => {
    // Walk back from the observed value through appends and compare-and-sets, until a known version or a write. Then
    // create the versions in forward order.
    const chain: { readonly value: Scalar; readonly op: number }[] = [];
    let value = observed;
    let watcher = observer;
    let version = -1;
    const onTheWay = new Set<Scalar>();
    while (version < 0) {
      const makersOfIt = candidates(value);
      if (makersOfIt.length > 1) return undefined;
      const op = makersOfIt[0];
      if (op === undefined) return phantom(watcher, value, 'wrote');
      const position = known.get(value);
      if (position !== undefined) {
        version = position;
        break;
      }
      const access = accesses[op] as Access;
      chain.push({ value, op });
      if (access.kind === 'write') break;
      if (onTheWay.has(value)) {
        return {
          operations: [...new Set(chain.map((link) => link.op))],
          because: 'these updates form a cycle: each update needs a value that another update in the cycle wrote',
        };
      }
      onTheWay.add(value);
      watcher = op;
      if (access.kind === 'cas') value = access.expected;
      else if (access.kind === 'append') {
        const text = value as string;
        const before = text.slice(0, text.length - (access.value as string).length);
        // If nothing precedes the appended text, the previous value was either the empty string or a missing key
        // (null). Give up if that cannot be decided.
        if (before === '') {
          if (initial === null && candidates('').length === 0 && (makers.get(null) ?? []).length === 0) version = 0;
          else if (candidates(null).length > 0) return undefined;
          else value = before;
        } else {
          if (textsOfOthers.has(before)) return undefined;
          value = before;
        }
      }
    }
    for (const { value: made, op } of chain.reverse()) {
      const elsewhere = builder.of[op] as number;
      if (elsewhere !== UNSEEN_EFFECT) {
        return {
          operations: [op, observer],
          because: 'these results are possible only if the same update took effect twice',
        };
      }
      version = builder.make(op, version);
      known.set(made, version);
    }
    return version;
  };

  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const access = accesses[op] as Access;
    if (history.returned[op] === 0) continue;
    let observed: Scalar;
    if (access.kind === 'read') observed = access.value as Scalar;
    else if (access.kind === 'cas') observed = access.value;
    else continue;
    const version = resolve(op, observed);
    if (typeof version !== 'number') return version;
    builder.of[op] = version;
  }
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const access = accesses[op] as Access;
    if (access.kind === 'refused') {
      builder.of[op] = FAILED_CAS;
      const unwanted = candidates(access.expected);
      if (unwanted.length > 1) return undefined;
      const maker = unwanted[0];
      if (maker === undefined) continue;
      // Ignore the expected value if its writer has an unknown outcome and was never observed. That write need not have
      // happened, so it cannot conflict with the failed compare-and-set.
      if (maker >= 0 && builder.of[maker] === UNSEEN_EFFECT && history.returned[maker] === 0) continue;
      builder.not[op] = maker < 0 ? 0 : (builder.of[maker] as number);
      if (builder.not[op] === UNSEEN_EFFECT) builder.not[op] = builder.make(maker, -1);
    } else if (history.returned[op] === 1 && builder.of[op] === UNSEEN_EFFECT) builder.make(op, -1);
  }
  return builder.finish();
}

function phantom(op: number, value: Scalar, verb: 'wrote' | 'appended'): Contradiction {
  return { operations: [op], because: `no client successfully ${verb} ${show(value)}` };
}

function show(value: Scalar): string {
  return JSON.stringify(value) ?? 'nothing';
}
