import { firstIndexWhere } from '../../../../core/kernel/binary-search.js';
import type { EtcdCondition } from '../../../models/etcd-requests.js';
import { Contradiction, describeWitness, type FactSource, isWatchDelivery } from './contradiction.js';
import { type KeyChange, type KeyPresence, witnessSawPhrase } from './facts.js';
import type { HiddenWrite, HistoryKnowledge, RevisionGap } from './gaps.js';
import { deletionOf, type Write } from './writes.js';

// A key's state is packed into one number: version + VERSIONS × revision. The revision is included only if some
// transaction's condition compares against it.
const VERSIONS = 2 ** 26;
const ABSENT = 0;
/** The key exists, but its version is unknown or does not matter. */
const PRESENT = VERSIONS - 1;

/**
 * The minimum and maximum number of writes to a key that the coming gaps can contain, given the later facts about the
 * key.
 */
export interface WriteCountRange {
  readonly least: number;
  readonly most: number;
}

/** The cost of each state of a key. States that contradict the later facts are left out. */
type Costs = ReadonlyMap<number, WriteCountRange>;

/** A gap in which the key may change. */
export interface GapForKey {
  readonly timeline: KeyTimeline;
  readonly gap: RevisionGap;
  readonly change: KeyChange | undefined;
  /** Whether the key is known not to change in this gap. A filler may then delete it only if it does not exist. */
  readonly still: boolean;
  /**
   * The writes that the gap's fillers may make to the key. An `undefined` entry means that the key may stay untouched.
   */
  readonly writes: (HiddenWrite | undefined)[];
  /**
   * The states that the key can have before and after the gap. Their costs cover the gaps up to revision {@link due}.
   */
  before: Costs;
  after: Costs;
  /** The next revision at which the key's state is certain. */
  due: number;
}

interface Step {
  readonly revision: number;
  readonly opening?: GapForKey;
  readonly change?: KeyChange;
  readonly presence?: KeyPresence;
}

/**
 * How far back the key depends on gaps, after the step at `revision`. The search uses it to decide how far to backjump.
 */
interface Roots {
  readonly revision: number;
  /** Gaps before this revision cannot influence the key's packed state. */
  readonly state: number;
  /** Gaps before this revision cannot influence anything about the key, including its revision and its lease. */
  readonly whole: number;
}

/**
 * Tracks the possible states of one key through its facts and gaps, ignoring all other keys. This finds most
 * violations, rules out most fillers, and tells the search which writes the key still needs.
 */
export class KeyTimeline {
  readonly openings: GapForKey[] = [];
  private roots: Roots[] = [];
  private readonly counted: boolean;
  /** Revisions that the fillers' conditions compare against. */
  private readonly expected = new Set<number>();

  constructor(
    readonly key: string,
    private readonly known: HistoryKnowledge,
  ) {
    this.counted = known.facts.of(key).counted;
  }

  /** Adds a gap. Gaps must be added in ascending order. */
  open(gap: RevisionGap): GapForKey {
    const { facts } = this.known;
    const change = facts.of(this.key).byRevision.get(gap.revision);
    const still = change === undefined && facts.isKnown(this.key, gap.revision, gap.revision);
    const opening = { timeline: this, gap, change, still, writes: [], before: NONE, after: NONE, due: gap.revision };
    this.openings.push(opening);
    return opening;
  }

  /** Records the revisions that the conditions of these writes compare against. */
  expect(writes: GapForKey['writes']): void {
    for (const write of writes) if (write?.condition) this.expected.add(write.condition.revision);
  }

  stateOf(held: { readonly version: number; readonly revision: number } | undefined): number {
    if (held === undefined) return ABSENT;
    const { version, revision } = held;
    return (
      (this.counted ? Math.min(version, PRESENT) : PRESENT) + (this.expected.has(revision) ? revision * VERSIONS : 0)
    );
  }

  /**
   * The key's state after a gap that applies `write` (undefined: no write). Returns undefined if that contradicts what
   * is known about the gap.
   */
  next(state: number, write: HiddenWrite | undefined, { gap, change, still }: GapForKey): number | undefined {
    if ((write?.exists && state === ABSENT) || (write?.condition && !holds(write.condition, state))) return undefined;
    if (write === undefined || (state === ABSENT && !write.always)) return change ? undefined : state;
    return still ? undefined : this.written(state, write, gap.revision, change);
  }

  /**
   * Computes the costs of all openings.
   *
   * @param partial whether writes that are missing from the history may have changed the key in any gap
   * @throws Contradiction if no choice of writes in the gaps satisfies all facts about the key
   */
  follow(partial: boolean): void {
    const steps = this.steps();
    const { facts, order, pulse } = this.known;
    /** The states before each step, and after the last. */
    const reached: ReadonlySet<number>[] = [new Set([ABSENT])];
    for (const [index, step] of steps.entries()) {
      if (step.opening) pulse();
      const from = steps[index - 1]?.revision ?? 1;
      const to = step.change ? step.revision - 1 : step.revision;
      const lost = partial && to > from && order.gapsIn(from, to) > 0 && !facts.isKnown(this.key, from + 1, to);
      const before = lost ? [ABSENT, PRESENT] : (reached[index] as ReadonlySet<number>);
      const after = new Set<number>();
      for (const state of before) this.eachNext(state, step, (next) => after.add(next));
      if (after.size === 0) throw this.contradiction(steps, index, before);
      reached.push(after);
    }
    if (this.openings.length > 0) this.addCosts(steps, reached);
  }

  /**
   * The gaps up to `revision` whose fillers can influence the key's state. With `whole`, also those that can influence
   * its revision or its lease.
   */
  influences(revision: number, whole: boolean): RevisionGap[] {
    const { roots, openings } = this;
    const root = roots[firstIndexWhere(roots, (each) => each.revision > revision) - 1];
    const from = root === undefined ? 0 : whole ? root.whole : root.state;
    const first = firstIndexWhere(openings, ({ gap }) => gap.revision >= from);
    const end = firstIndexWhere(openings, ({ gap }) => gap.revision > revision);
    return openings.slice(first, end).map(({ gap }) => gap);
  }

  private steps(): Step[] {
    const { facts } = this.known;
    const { changes, presences } = facts.of(this.key);
    const open = new Set(this.openings.map(({ gap }) => gap.revision));
    const writes: Step[] = [
      ...this.openings.map((opening) => ({ revision: opening.gap.revision, opening })),
      ...changes.filter(({ revision }) => !open.has(revision)).map((change) => ({ revision: change.revision, change })),
    ].sort((left, right) => left.revision - right.revision);
    const missing = writes.flatMap(({ revision, change }, index) => {
      if (change?.put === false) return [];
      const until = (writes[index + 1]?.revision ?? Number.POSITIVE_INFINITY) - 1;
      return facts.missingFromList(this.key, Math.max(revision, change?.seen.at ?? 0), until) ?? [];
    });
    const looks = [...presences, ...missing].map((presence) => ({ revision: presence.revision, presence }));
    // The sort is stable, so a revision's write stays before the reads of that revision.
    return [...writes, ...looks].sort((left, right) => left.revision - right.revision);
  }

  private eachNext(state: number, step: Step, visit: (next: number, cost: number) => void): void {
    const { opening, change, presence } = step;
    if (opening) {
      for (const write of opening.writes) {
        const next = this.next(state, write, opening);
        if (next !== undefined) visit(next, write === undefined ? 0 : 1);
      }
    } else if (change) {
      const next = this.written(state, change.write ?? (change.put ? SOME_PUT : SOME_DELETE), step.revision, change);
      if (next !== undefined) visit(next, 0);
    } else if (presence?.exists === (state !== ABSENT)) {
      const next = withVersion(state, presence.version);
      if (next !== undefined) visit(next, 0);
    }
  }

  private written(
    state: number,
    { deletes, puts }: Write,
    revision: number,
    change: KeyChange | undefined,
  ): number | undefined {
    if (change !== undefined && change.put !== puts > 0) return undefined;
    if (puts === 0) return ABSENT;
    const version = (deletes ? 0 : state % VERSIONS) + puts;
    return withVersion(this.stateOf({ version, revision }), change?.version?.is);
  }

  private addCosts(steps: readonly Step[], reached: readonly ReadonlySet<number>[]): void {
    let costs: Costs = new Map([...(reached.at(-1) ?? [])].map((state) => [state, FREE]));
    let due = Number.POSITIVE_INFINITY;
    /** For each step, the key's state after it, if there is only one. */
    const certain: (number | undefined)[] = [];
    for (let index = steps.length - 1; index >= 0; index--) {
      const step = steps[index] as Step;
      if (step.opening) this.known.pulse();
      if (costs.size === 1) {
        const [state = ABSENT] = costs.keys();
        certain[index] = state;
        costs = new Map([[state, FREE]]);
        due = step.revision;
      }
      const after = costs;
      const before = new Map<number, WriteCountRange>();
      for (const state of reached[index] as ReadonlySet<number>) {
        this.eachNext(state, step, (next, cost) => {
          const rest = after.get(next);
          if (rest === undefined) return;
          const { least = Number.POSITIVE_INFINITY, most = 0 } = before.get(state) ?? {};
          before.set(state, { least: Math.min(least, rest.least + cost), most: Math.max(most, rest.most + cost) });
        });
      }
      if (step.opening) Object.assign(step.opening, { before, after, due });
      costs = before;
    }
    let lastChange = 0;
    let root = { state: 0, whole: 0 };
    this.roots = steps.map(({ revision, change, opening }, index) => {
      if (change ?? opening?.change) lastChange = revision;
      const state = certain[index];
      if (state !== undefined) {
        root = { state: revision + 1, whole: state === ABSENT ? revision + 1 : Math.max(root.whole, lastChange) };
      }
      return { revision, ...root };
    });
  }

  private contradiction(steps: readonly Step[], index: number, states: Iterable<number>): Contradiction {
    const { key } = this;
    const step = steps[index] as Step;
    const { revision, presence } = step;
    const change = step.change ?? step.opening?.change;
    const earlier = steps.slice(0, index);
    const last = earlier.findLast((each) => witnessOf(each) !== undefined);
    const lastChange = earlier.findLast((each) => each.change ?? each.opening?.change);
    const version = presence?.version ?? change?.version?.is;
    const by = (version !== undefined && change?.version?.by) || witnessOf(step);
    if (by === undefined) {
      const title = `every request that could have created revision ${revision} contradicts what is known about ${key}`;
      return new Contradiction(title, [last && witnessOf(last), this.known.order.reachedBy(revision)], { key });
    }
    const exists = [...states].some((state) => state !== ABSENT);
    const from = last?.revision === revision ? lastChange : last;
    const since = from === undefined ? '' : ` since revision ${from.revision}`;
    const title =
      version !== undefined && (exists || change)
        ? `${witnessSawPhrase(by)} version ${version} of ${key} at revision ${revision}, but the puts of that key imply a different version`
        : presence?.exists === false
          ? `according to ${describeWitness(by)}, ${key} did not exist at revision ${revision}, but nothing could have deleted it${since}`
          : presence
            ? `according to ${describeWitness(by)}, ${key} existed at revision ${revision}, but nothing could have put it${since}`
            : `${witnessSawPhrase(by)} a change of ${key} at revision ${revision} that no request could have made`;
    const witnesses = [lastChange && witnessOf(lastChange), last && witnessOf(last), by];
    return new Contradiction(title, witnesses, {
      key,
      ...(presence && isWatchDelivery(by) && { kind: 'watch-is-create' }),
    });
  }
}

const FREE: WriteCountRange = { least: 0, most: 0 };
const NONE: Costs = new Map();
const SOME_DELETE = deletionOf('');
const SOME_PUT: Write = { ...SOME_DELETE, deletes: false, puts: 1, always: true };

function withVersion(state: number, version: number | undefined): number | undefined {
  if (version === undefined) return state;
  return state === PRESENT ? Math.min(version, PRESENT) : state % VERSIONS === version ? state : undefined;
}

function holds({ revision, version }: EtcdCondition, state: number): boolean {
  if (version !== 0) return state % VERSIONS === version;
  return revision === 0 ? state === ABSENT : Math.floor(state / VERSIONS) === revision;
}

function witnessOf({ change, opening, presence }: Step): FactSource | undefined {
  return (change ?? opening?.change ?? presence)?.by;
}
