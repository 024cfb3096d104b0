import type { NodeId, PartialMessage } from 'assay/plugin';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { digestOfValue } from './entries.js';
import { type FieldFinder, FieldPath, type Fields, normalizeName } from './fields.js';
import type { Written } from './traffic.js';
import { isIdOfNode } from './unmapped-fields.js';

const [MOST_PARTS, MOST_RECENT] = [500, 1000];
/** Two groups may begin with a few equal entries, such as those that add their members. */
const LEAST_SHARED = 8;
/** So many values with one sender each are no groups that were split off, but the ids of their senders. */
const LEAST_PERSONAL = 3;

/** A value as a name. Zero may be omitted, so both are the empty text. */
export function textOf(value: unknown): string {
  if (!value || value === '0') return '';
  return typeof value === 'object' ? String(digestOfValue(value) || '') : String(value).slice(0, 100);
}

/** Reads the field that names a message's Raft group. `port` is the port of its connection. */
export class GroupKey {
  private readonly path: FieldPath;
  private isInAnswers = false;
  private differsInAnswer = false;

  constructor(
    readonly field: string,
    private readonly names: FieldFinder,
  ) {
    this.path = new FieldPath(field);
  }

  /** Whether answers repeat the value of their requests, which they do not with the id of a sender. */
  get isEchoed(): boolean {
    return this.isInAnswers && !this.differsInAnswer;
  }

  of({ port, request }: Written, fields: Fields | undefined): string {
    if (this.field === 'port') return textOf(port);
    const isOfType = this.path.names[0] === 'type';
    const own = fields && !(request && isOfType) ? textOf(this.path.read(fields)) : '';
    if (request?.body === undefined) return own;
    this.isInAnswers ||= own !== '';
    if (this.differsInAnswer) return own;
    const asked = textOf(this.path.read(this.names.unwrap(request.body)));
    this.differsInAnswer = this.isInAnswers && own !== asked;
    return this.isInAnswers ? own : asked;
  }
}

/** What the messages with one value of the field have shown. */
interface Part {
  /** "n1 3" if n1 has campaigned in term 3. */
  readonly campaigns: Set<string>;
  /** The terms in which a node has campaigned or led, and those with a leader. */
  readonly terms: Set<number>;
  readonly led: Set<number>;
  /** "n1 n2" if n1 has sent n2 a request. */
  readonly links: Set<string>;
  /** The index after which its first leader began, and up to which its leaders have sent the log without a gap. */
  start?: number;
  end?: number;
  /** By link: the previous index of a request that has skipped entries of its leader's term. */
  readonly gaps: Map<string, number>;
}

export function newPart(): Part {
  return { campaigns: new Set(), terms: new Set(), led: new Set(), links: new Set(), gaps: new Map() };
}

/**
 * Adds a request to what a part has shown.
 *
 * @param start the index up to which every log may have begun with entries. Default: the request shows it.
 */
export function notePart(part: Part, { from, to }: Written['link'], message: PartialMessage, start?: number): void {
  const { term } = message;
  const link = `${from} ${to}`;
  part.terms.add(term);
  part.links.add(link);
  if (message.type !== 'AppendEntries') return void part.campaigns.add(`${from} ${term}`);
  const { prevLogIndex, prevLogTerm, entries = [], entryCount = entries.length } = message;
  part.led.add(term);
  // Entries whose place is unknown may have continued the log.
  if (prevLogIndex === undefined && entryCount > 0) part.end = (part.end ?? start ?? 0) + entryCount;
  if (prevLogIndex === undefined) return;
  part.start ??= start ?? prevLogIndex;
  const end = part.end ?? part.start;
  if (prevLogTerm === term && prevLogIndex > end) return void part.gaps.set(link, prevLogIndex);
  part.gaps.delete(link);
  part.end = Math.max(end, prevLogIndex + entryCount);
}

/**
 * Finds out whether a field separates complete Raft groups: each has its own elections, its own log, and the answers to its
 * own requests. The id of a sender, a call or a process does not.
 */
export class GroupCandidate {
  isRefuted = false;
  /** Whether two of its groups have had different leaders in a term, or different commands at an index and term. */
  isLikely = false;
  /** The last entries of recent requests, by index and term, and the indexes at which two groups had the same one. */
  private readonly recent = new Map<string, { readonly value: string; readonly digest: number | undefined }>();
  private readonly shared = new Set<number>();
  private readonly leaders = new Map<number, NodeId>();
  private readonly parts = new Map<string, Part>();
  isInEntries = false;
  /** Whether a group has begun with entries of another. It may be split off. */
  private hasForeignLog = false;
  /** For `from` and `to`: the values in each node's requests, the latest last. */
  private readonly ofNode = { from: new Map<NodeId, string[]>(), to: new Map<NodeId, string[]>() };
  /** Whether a request for a vote has had a value, as it must if the field names its group. */
  private isInVotes = false;
  /** Whether a sender has returned to an earlier value. */
  private takesTurns = false;
  /** Whether a group's first leader has campaigned only in another group. It may have been appointed. */
  private hasAppointed = false;

  /**
   * @param all what all messages have shown, up to the first one with this field
   * @param snapshots the links that have carried a snapshot, which explains a gap
   */
  constructor(
    readonly key: GroupKey,
    private readonly all: Part,
    private readonly snapshots: ReadonlySet<string>,
  ) {
    if (all.terms.size > 0) this.parts.set('', structuredClone(all));
  }

  get fits(): boolean {
    const { parts, ofNode, key } = this;
    if (this.isRefuted || !this.isInEntries || parts.size < 2) return false;
    // One log under two values: a replaced node has another port, for example.
    if (!this.isLikely && this.shared.size >= LEAST_SHARED) return false;
    if (this.hasForeignLog && !this.takesTurns && !this.mayHaveSilentParent) return false;
    const withEntries = [...parts.values()].filter(({ start = 0, end = 0 }) => end > start);
    if (this.hasAppointed && (withEntries.length < 2 || !withEntries.some(({ campaigns }) => campaigns.size > 0)))
      return false;
    const isConstant = (end: 'from' | 'to'): boolean => [...ofNode[end].values()].every(({ length }) => length === 1);
    // If each node is always addressed by one value and a sender uses several, that value is the node's address.
    if (!isConstant('from')) return !isConstant('to');
    const name = normalizeName(key.field.split('.').at(-1) as string);
    const namesSender = !/^(id|name|port)$/.test(name) && isIdOfNode(name);
    const isSender = [...ofNode.from].every(([node, [value]]) => new RegExp(`(^|/)${node}\\b`).test(value as string));
    return !namesSender && !isSender && [...parts.values()].filter(({ led }) => led.size > 0).length > 1;
  }

  /**
   * Whether a group may have been split off from one that has sent nothing since. A value that stands for a node or a
   * process looks alike, until several such values have each had a single sender.
   */
  private get mayHaveSilentParent(): boolean {
    const used = [...this.ofNode.from.values()].flat();
    const isPersonal = used.length >= LEAST_PERSONAL && new Set(used).size === used.length;
    return this.isInVotes && (!isPersonal || this.key.isEchoed);
  }

  observe(written: Written, fields: Fields | undefined, message: PartialMessage): void {
    const { link } = written;
    const value = this.key.of(written, fields);
    const part = getOrAdd(this.parts, value, newPart);
    if (message.type !== 'RequestVote' && message.type !== 'AppendEntries') {
      const asked = `${link.to} ${link.from}`;
      const { success, matchIndex = -1 } = message.type === 'AppendEntriesResponse' ? message : {};
      if (success === false) part.gaps.delete(asked);
      const isPastGap = success === true && matchIndex >= (part.gaps.get(asked) ?? Number.POSITIVE_INFINITY);
      const hasOtherEntries = isPastGap && !this.snapshots.has(asked);
      this.isRefuted ||= hasOtherEntries || (value !== '' && !part.links.has(asked));
      return;
    }
    const { all } = this;
    const { term } = message;
    const logTerm = (message.type === 'RequestVote' ? message.lastLogTerm : message.prevLogTerm) || term;
    const isNewLeader = message.type === 'AppendEntries' && !part.led.has(term);
    const campaign = isNewLeader ? `${link.from} ${term}` : '';
    const wonElsewhere = isNewLeader && !part.campaigns.has(campaign) && all.campaigns.has(campaign);
    this.hasAppointed ||= wonElsewhere;
    this.isRefuted ||= (wonElsewhere && part.terms.size > 0) || this.parts.size > MOST_PARTS;
    this.hasForeignLog ||= logTerm < term && !part.terms.has(logTerm) && all.led.has(logTerm);
    this.isLikely ||= isNewLeader && getOrAdd(this.leaders, term, () => link.from) !== link.from;
    if (message.type === 'AppendEntries' && !this.isLikely) this.compare(value, message);
    this.isInEntries ||= message.type === 'AppendEntries' && value !== '';
    this.isInVotes ||= message.type === 'RequestVote' && value !== '';
    notePart(part, link, message, all.start);
    for (const end of ['from', 'to'] as const) {
      const values = getOrAdd(this.ofNode[end], link[end], (): string[] => []);
      if (values.at(-1) === value) continue;
      const at = values.indexOf(value);
      this.takesTurns ||= at >= 0 && end === 'from';
      values.push(...(at < 0 ? [value] : values.splice(at, 1)));
    }
  }

  private compare(value: string, message: Extract<PartialMessage, { readonly type: 'AppendEntries' }>): void {
    const { term, prevLogIndex, entries, lastEntries = entries, entryCount = entries?.length } = message;
    if (prevLogIndex === undefined || !entryCount || this.shared.size > MOST_RECENT) return;
    // A request lists no entry that its sender has sent before.
    const [index, digest] = [prevLogIndex + entryCount, lastEntries?.at(-1)?.digest];
    if (this.recent.size > MOST_RECENT) this.recent.clear();
    const other = getOrAdd(this.recent, `${index} ${term}`, () => ({ value, digest }));
    if (other.value === value) return;
    if (digest && other.digest && digest !== other.digest) this.isLikely = true;
    else this.shared.add(index);
  }
}
