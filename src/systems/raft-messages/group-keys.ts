import type { NodeId, PartialMessage } from 'assay/plugin';
import { getOrAdd } from '../../core/kernel/maps.js';
import { digestOfValue } from './entries.js';
import { type FieldFinder, FieldPath, type Fields, normalizeName } from './fields.js';
import type { Written } from './traffic.js';
import { isIdOfNode } from './unmapped-fields.js';

const MOST_PARTS = 500;

/** A value as a name. Zero may be omitted, so both are the empty text. */
export function textOf(value: unknown): string {
  if (!value || value === '0') return '';
  return typeof value === 'object' ? String(digestOfValue(value) || '') : String(value).slice(0, 100);
}

/** Reads the field that names a message's Raft group. `port` is the port of its connection. */
export class GroupKey {
  private readonly path: FieldPath;
  private isInAnswers = false;

  constructor(
    readonly field: string,
    private readonly names: FieldFinder,
  ) {
    this.path = new FieldPath(field);
  }

  of({ port, request }: Written, fields: Fields | undefined): string {
    if (this.field === 'port') return textOf(port);
    const isOfType = this.path.names[0] === 'type';
    const own = fields && !(request && isOfType) ? textOf(this.path.read(fields)) : '';
    if (request?.envelope === undefined) return own;
    this.isInAnswers ||= own !== '';
    return this.isInAnswers ? own : textOf(this.path.read(this.names.unwrap(request.envelope.body)));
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
}

export const newPart = (): Part => ({ campaigns: new Set(), terms: new Set(), led: new Set(), links: new Set() });

/** Adds a request to what a part has shown. */
export function notePart(part: Part, { from, to }: Written['link'], { type, term }: PartialMessage): void {
  part.terms.add(term);
  part.links.add(`${from} ${to}`);
  if (type === 'RequestVote') part.campaigns.add(`${from} ${term}`);
  else part.led.add(term);
}

/**
 * Finds out whether a field separates complete Raft groups: each has its own elections, its own log, and the answers to its
 * own requests. The id of a sender, a call or a process does not.
 */
export class GroupCandidate {
  isRefuted = false;
  /** Whether two of its groups have had a leader in the same term. */
  isLikely = false;
  private readonly parts = new Map<string, Part>();
  private isInEntries = false;
  /** For `from` and `to`: the value in each node's requests, until some node has had two. */
  private readonly ofNode: Record<'from' | 'to', Map<NodeId, string> | undefined> = { from: new Map(), to: new Map() };

  /** @param all what all messages have shown, up to the first one with this field */
  constructor(
    readonly key: GroupKey,
    private readonly all: Part,
  ) {
    if (all.terms.size > 0) this.parts.set('', structuredClone(all));
  }

  get fits(): boolean {
    const { from, to } = this.ofNode;
    const name = this.key.field.split('.').at(-1) as string;
    const namesSender =
      from && (isIdOfNode(normalizeName(name)) || [...from].every(([node, value]) => value.includes(node)));
    // If each node is always addressed by one value and a sender uses several, that value is the node's address.
    const isAddress = to && !from;
    return (
      !this.isRefuted && this.isInEntries && this.parts.size > 1 && !isAddress && (name === 'port' || !namesSender)
    );
  }

  observe(written: Written, fields: Fields | undefined, message: PartialMessage): void {
    const { link } = written;
    const value = this.key.of(written, fields);
    const part = getOrAdd(this.parts, value, newPart);
    if (message.type !== 'RequestVote' && message.type !== 'AppendEntries') {
      this.isRefuted ||= value !== '' && !part.links.has(`${link.to} ${link.from}`);
      return;
    }
    const { all } = this;
    const { term } = message;
    const logTerm = (message.type === 'RequestVote' ? message.lastLogTerm : message.prevLogTerm) || term;
    const isNewLeader = message.type === 'AppendEntries' && !part.led.has(term);
    const campaign = isNewLeader ? `${link.from} ${term}` : '';
    const wonElsewhere = isNewLeader && !part.campaigns.has(campaign) && all.campaigns.has(campaign);
    const hasForeignLog = logTerm < term && !part.terms.has(logTerm) && all.led.has(logTerm);
    this.isRefuted ||= wonElsewhere || hasForeignLog || this.parts.size > MOST_PARTS;
    this.isLikely ||= isNewLeader && all.led.has(term);
    this.isInEntries ||= message.type === 'AppendEntries' && value !== '';
    notePart(part, link, message);
    for (const end of ['from', 'to'] as const) {
      const values = this.ofNode[end];
      if (values && getOrAdd(values, link[end], () => value) !== value) this.ofNode[end] = undefined;
    }
  }
}
