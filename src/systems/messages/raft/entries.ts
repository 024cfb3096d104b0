import { canonicalJson, digestOf, hash53 } from 'assay/plugin';
import { memoized } from '../../../core/kernel/maps.js';
import { isDeeperThan } from '../../maelstrom/lines.js';
import { type FieldFinder, type Fields, fieldsOf, inspected, UnreadableMessage, wholeNumberIn } from './fields.js';

export interface Entry {
  readonly term?: number | undefined;
  readonly digest?: number | undefined;
}

/** Nesting limits: how deep to search an entry for a client's request, and how deeply a command may be nested. */
const [REQUEST_DEPTH, COMMAND_DEPTH] = [4, 100];

/** Beyond this many entries, all are forgotten, and count as new if they are sent again. */
const MOST_KNOWN = 20_000;

/** Reads the entries that one process sends as leader of one term. */
export class SentEntries {
  private readonly known = new Map<number, Entry>();

  constructor(
    readonly term: number,
    private readonly names: FieldFinder,
  ) {}

  /**
   * Returns only the new entries, because leaders resend the same long suffix until it is acknowledged. Leading entries
   * that were sent before are skipped, provided that the first and the last of them are unchanged.
   *
   * @param first index of the first entry
   * @param comparable drops a digest that must not be compared
   */
  news(first: number, entries: readonly unknown[], comparable: (entry: Entry, index: number) => Entry): Entry[] {
    const read = (position: number): Entry => comparable(this.read(entries[position]), first + position);
    let old = 0;
    while (old < entries.length && this.known.has(first + old)) old++;
    const isSame = (position: number) => {
      const before = this.known.get(first + position);
      const now = read(position);
      return before?.term === now.term && before?.digest === now.digest;
    };
    if (old > 0 && !(isSame(0) && isSame(old - 1))) old = 0;
    const news = entries.slice(old).map((_, position) => read(old + position));
    for (const [position, entry] of news.entries()) this.known.set(first + old + position, entry);
    if (this.known.size > MOST_KNOWN) this.known.clear();
    return news;
  }

  private read(entry: unknown): Entry {
    const { names } = this;
    const fields = fieldsOf(entry);
    // An entry may be a list such as [term, command], whose only number is the term.
    const numbers = Array.isArray(entry) ? entry.filter((part) => typeof part === 'number') : [];
    const term = names.get(fields, 'entry', 'term') ?? (numbers.length === 1 ? numbers[0] : undefined);
    if (names.ofServers) return Object.assign(termOf(wholeNumberIn(term)), this.digestOfServer(fields));
    const isNamed = names.mapping.entry?.command !== undefined;
    const command = isNamed ? names.get(fields, 'entry', 'command') : requestIn(fields, REQUEST_DEPTH);
    return {
      ...termOf(wholeNumberIn(term)),
      ...(command !== undefined &&
        !isDeeperThan(COMMAND_DEPTH, command) && {
          digest: hash53((isNamed ? canonicalJson : JSON.stringify)(command)),
        }),
    };
  }

  private digestOfServer(fields: Fields): Entry {
    const isNamed = this.names.mapping.entry?.command !== undefined;
    const parts = isNamed
      ? [['', this.names.get(fields, 'entry', 'command')]]
      : [...fields].filter(([name]) => COMMAND.test(name));
    return parts.some(([, part]) => part !== undefined) ? { digest: digestOfValue(Object.fromEntries(parts)) } : {};
  }
}

/** @throws UnreadableMessage */
function termOf(term: unknown): Entry {
  if (term === undefined) return {};
  if (Number.isSafeInteger(term)) return { term: Math.max(0, term as number) };
  throw new UnreadableMessage(`the term of an entry is not a whole number, but ${inspected(term)}`);
}

/** The normalized names of the fields in which servers keep an entry's command. */
const COMMAND = /^(command|cmd|data|op|operation|payload|key|value)$/;
/** Parts of a command that a server may fill in later. */
const isChanging = memoized((name) => /result|commit|applied|done|status|response|reply|^err/i.test(name));

/**
 * Hashes what a command says. A server that has read an entry from its disk may send it in another form, so the order of
 * fields, the types of numbers and all that is empty make no difference. Nor does what a read has found.
 */
export function digestOfValue(value: unknown, name = '', depth = 0): number {
  if (!value || depth > COMMAND_DEPTH) return 0;
  if (value instanceof Uint8Array) return value.length && digestOf(value);
  if (typeof value !== 'object') return hash53(`${name}:${value}`) >>> 0;
  const isRead = Object.values(value).some((part) => typeof part === 'string' && /^(get|read)$/i.test(part));
  let sum = 0;
  for (const key of Object.keys(value))
    if (!isChanging(key) && !(isRead && /^val/i.test(key)))
      sum += digestOfValue((value as Record<string, unknown>)[key], key.toLowerCase(), depth + 1);
  return sum >>> 0;
}

/**
 * Extracts the `lin-kv` request from an entry, ignoring all other fields. Nodes add fields to an entry and change them
 * later: who is waiting for it, whether it is committed, what a read found. None of that makes it a different command.
 */
function requestIn(fields: Fields, depth: number): unknown[] | undefined {
  if (fields.has('key')) {
    const writes = [...fields.values()].some((value) => typeof value === 'string' && /^write/i.test(value));
    // Treat a missing field as 0, because Go omits fields that are zero.
    return ['key', 'from', 'to', ...(writes ? ['value'] : [])].map((name) => fields.get(name) || 0);
  }
  for (const value of depth > 0 ? fields.values() : []) {
    const found = typeof value === 'object' ? requestIn(fieldsOf(value), depth - 1) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}
