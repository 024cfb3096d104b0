import type { Anomaly, MarkedFinding } from '../../../core/contracts/checker.js';
import type { RunEvent } from '../../../core/history/events.js';
import type { StateDigest } from '../../../core/history/state-digests.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { type FaultAllowances, findingAt } from './node-faults.js';
import { RecentUpdates } from './recent-updates.js';

/** How many indexes are remembered, and how many of those with different digests at each end of the run. */
const KEPT = { indexes: 4096, disputed: 64 } as const;

const UNREPEATED =
  'The difference proves nothing, because an index and its digest may have been read at different moments. Assay could not confirm the difference: the nodes were stalled or did not report these digests again. If your server reads both at one instant, set `atomicDigests: true` in the adapter.';

/** The latest digest that one process gave for one index. */
interface Reading {
  readonly node: NodeId;
  /** How often the node had been restarted. */
  readonly restarts: number;
  readonly digest: string;
  readonly firstUs: Micros;
  lastUs: Micros;
  /** Whether the process gave it twice. The first digest was then read between two equal indexes. */
  isRepeated: boolean;
  isAtRest: boolean;
}

/** A server that is in the middle of an update may give the same wrong pair of index and digest for this long. */
const LONGEST_UPDATE_US = 50_000;

/** One index of one scope. */
interface Point {
  readonly index: number;
  readonly scope: string;
  /** The scope, as the adapter gave it. */
  readonly named: StateDigest['scope'];
  readonly readings: Reading[];
  /** How many of the readings are counted as compared. */
  compared: number;
  /** The agreements of its scope when its digests first differed. */
  agreed?: Agreements;
}

/** By {@link pairKey}: the highest index at which two nodes had equal digests. A node by itself must equal all others. */
type Agreements = Map<string, number>;

interface Difference {
  readonly point: Point;
  /** In the order in which they were first given. */
  readonly pair: readonly [Reading, Reading];
}

/** Compares the digests of the nodes' states: equal indexes need equal digests, on every node and after every restart. */
export class DigestComparer {
  /** Whether any node was asked for a digest, or gave one. */
  applies = false;
  private readonly points = new Map<string, Point>();
  private readonly disputed: Point[] = [];
  private readonly versions = new Map<NodeId, string | undefined>();
  private readonly totals = { given: 0, compared: 0, indexes: 0 };
  private readonly comparedNodes = new Set<NodeId>();
  private readonly updates = new RecentUpdates();
  /** By scope, since the first dispute. */
  private readonly agreements = new Map<string, Agreements>();
  /** What nodes gave while a bit of their files was flipped. It proves nothing, so it stays apart. */
  private readonly damaged = new Map<Point, Reading>();
  private newDispute: Point | undefined;
  /** Whether a process has given two digests for one index in quick succession. Its index and its state then do not change together. */
  private hasTornReading = false;

  /** @param areAtomic see `atomicDigests` of a system */
  constructor(
    private readonly nodes: readonly NodeId[],
    private readonly faults: FaultAllowances,
    private readonly areAtomic: boolean,
  ) {}

  /** Most systems give no digests, and so keep no updates. */
  observeOperation(event: RunEvent): void {
    if (this.applies) this.updates.observe(event);
  }

  observeVersion(node: NodeId, version: string | undefined): void {
    if (version !== undefined) this.versions.set(node, version);
  }

  /** @param isAtRest whether the faults are healed, the load has ended, and the cluster has converged */
  observe(node: NodeId, digests: readonly StateDigest[], timeUs: Micros, isAtRest = false): void {
    this.applies = true;
    const excuse = this.faults.excuse('alters-state', node, timeUs);
    if ((excuse && excuse !== 'bad-disk') || this.faults.wasUpgrading(node, timeUs)) return;
    const restarts = this.faults.restartsOf(node);
    for (const given of digests) {
      // An adapter may report 0 in place of what it does not know.
      if (given.index <= 0) continue;
      const point = this.pointOf(node, given);
      const digest = String(given.digest);
      const reading = { node, restarts, digest, firstUs: timeUs, lastUs: timeUs, isRepeated: false, isAtRest };
      if (excuse && this.damaged.size < KEPT.indexes) this.damaged.set(point, reading);
      if (excuse) continue;
      const own = point.readings.find((each) => each.node === node && each.restarts === restarts);
      if (own?.digest === digest) {
        own.isRepeated ||= timeUs > own.firstUs;
        own.isAtRest ||= isAtRest;
        own.lastUs = timeUs;
        continue;
      }
      // A snapshot at this very index may repair the state, but must not erase the proof.
      if (own && this.areAtomic && this.occurrences().some(({ pair }) => pair.includes(own))) continue;
      this.hasTornReading ||= own !== undefined && timeUs - own.lastUs < LONGEST_UPDATE_US;
      if (own) point.readings.splice(point.readings.indexOf(own), 1);
      else this.totals.given++;
      point.readings.push(reading);
      this.compare(point, reading);
    }
  }

  /** Whether digests have differed since the last call, so that asking the nodes again could prove a violation. */
  takeDispute(): boolean {
    const { newDispute } = this;
    this.newDispute = undefined;
    if (!newDispute) return false;
    // Atomic digests are asked for again too, so that a stored schedule keeps its requests.
    const told = this.occurrences({ trustsOneReading: false, trustsQuickRepeat: true });
    return told.length === 0 || this.differences([newDispute]).some((each) => !followsFrom(told, each));
  }

  get facts(): Record<string, number> {
    return this.applies ? { digests: this.totals.given, digestsCompared: this.totals.compared } : {};
  }

  anomalies(): Anomaly[] {
    return this.occurrences().map((each) => this.anomalyOf(each));
  }

  /** The differences that are excused or unproven. */
  marked(): MarkedFinding[] {
    const told = this.occurrences();
    const ofDamage = [...this.damaged].flatMap(([point, reading]) =>
      pairsIn(point, [...point.readings, reading]).filter(({ pair }) => pair[1] === reading),
    );
    const all = [...this.disputed.flatMap((point) => pairsIn(point, point.readings)), ...ofDamage];
    return all.flatMap((each): MarkedFinding[] => {
      const { node, firstUs } = each.pair[1];
      if (followsFrom(told, each) || each.pair.some((own) => this.faults.wasUpgrading(own.node, own.firstUs)))
        return [];
      const [excuse] = each.pair.flatMap((own) => this.faults.excuse('alters-state', own.node, own.firstUs) ?? []);
      const reason = excuse ?? (this.isByDesign(each) ? 'lossy-design' : 'unrepeated-digest');
      const story = reason === 'unrepeated-digest' ? [UNREPEATED] : [];
      return [{ ...findingAt('replicas-differ', node, firstUs, [titleOf(each), ...story]), reason }];
    });
  }

  get hasCompared(): boolean {
    return this.totals.compared > 0;
  }

  /** What was compared, for a valid result. */
  get held(): string {
    const { given, compared, indexes } = this.totals;
    if (given === 0) return 'No node reported a digest of its state, so no states were compared.';
    if (compared === 0)
      return `No states were compared: no two of ${count(given, 'digest')} had the same index and scope.`;
    const left = this.nodes.filter((node) => !this.comparedNodes.has(node) && !this.faults.timeline.isTraitor(node));
    return [
      `${count(compared, 'digest')} of their states were compared, at ${count(indexes, 'index', 'indexes')}`,
      this.marked().length === 0
        ? ', and were equal.'
        : ". Some differed, but a fault or the system's consistency model allows those differences.",
      left.length > 0 ? ` No digest from ${enumerated(left)} was compared.` : '',
    ].join('');
  }

  private pointOf(node: NodeId, { index, scope: named }: StateDigest): Point {
    // Another version may hash differently.
    const upgrades = this.faults.timeline.inForce.flatMap(({ fault }) =>
      fault.kind === 'upgrade' && fault.nodes.includes(node) ? JSON.stringify(fault.options) : [],
    );
    const scope = [named, this.versions.get(node), ...upgrades].join('\n');
    if (this.points.size > KEPT.indexes) this.points.delete(this.points.keys().next().value as string);
    return getOrAdd(this.points, `${index}\n${scope}`, () => ({ index, scope, named, readings: [], compared: 0 }));
  }

  private compare(point: Point, latest: Reading): void {
    const { readings } = point;
    if (readings.length < 2) return;
    if (point.compared === 0) this.totals.indexes++;
    this.totals.compared += readings.length - point.compared;
    point.compared = readings.length;
    for (const { node } of readings) this.comparedNodes.add(node);
    const isEqual = readings.every(({ digest }) => digest === latest.digest);
    if (!isEqual) this.dispute(point);
    const agreed = this.agreements.get(point.scope);
    if (!agreed) return;
    const last = new Map(readings.map((each) => [each.node, each]));
    for (const one of last.values()) {
      for (const other of last.values()) {
        const key = pairKey([one, other]);
        const agrees = one === other ? isEqual : one.digest === other.digest;
        const before = agreed.get(key) ?? 0;
        if (before <= point.index) agreed.set(key, agrees ? point.index : before < point.index ? before : 0);
      }
    }
  }

  private dispute(point: Point): void {
    this.newDispute = point;
    if (this.disputed.includes(point)) return;
    point.agreed = new Map(getOrAdd(this.agreements, point.scope, () => new Map()));
    if (this.disputed.push(point) <= 2 * KEPT.disputed) return;
    const told = this.occurrences().map((each) => each.point);
    const spare = this.disputed.findIndex((each, index) => index >= KEPT.disputed && !told.includes(each));
    this.disputed.splice(spare < 0 ? KEPT.disputed : spare, 1);
  }

  /** They are worked out at each call, because a fault's event is recorded only after the fault has taken effect. */
  private differences(points: readonly Point[]): Difference[] {
    return points.flatMap((point) => pairsIn(point, this.trusted(point)));
  }

  /** The first proven difference of each separate occurrence of damage. */
  private occurrences({
    trustsOneReading = this.areAtomic,
    trustsQuickRepeat = !this.hasTornReading,
  } = {}): Difference[] {
    const isSure = ({ node, isRepeated, firstUs, lastUs, isAtRest }: Reading) =>
      trustsOneReading ||
      (isRepeated &&
        (isAtRest || trustsQuickRepeat || lastUs - firstUs >= LONGEST_UPDATE_US) &&
        !this.faults.timeline.had({ trait: 'stalls', node, fromUs: lastUs, toUs: lastUs }));
    const told: Difference[] = [];
    for (const point of this.disputed) {
      const proven = this.differences([point]).filter(
        (each) => each.pair.every(isSure) && !this.isByDesign(each) && !followsFrom(told, each),
      );
      // A node that contradicts itself shows where to look.
      const first = proven.find(({ pair: [earlier, later] }) => earlier.node === later.node) ?? proven[0];
      if (first) told.push(first);
    }
    return told;
  }

  private trusted({ readings }: Point): Reading[] {
    return readings.filter(
      ({ node, firstUs }) =>
        !this.faults.excuse('alters-state', node, firstUs) && !this.faults.wasUpgrading(node, firstUs),
    );
  }

  /** A system that may lose what it has applied uses an index twice. Its replicas must agree only in the end. */
  private isByDesign({ pair }: Difference): boolean {
    return this.faults.mayHaveLost(pair[1].firstUs) && !pair.every(({ isAtRest }) => isAtRest);
  }

  private anomalyOf(proven: Difference): Anomaly {
    const { point, pair } = proven;
    const nodes = [...new Set(pair.map(({ node }) => node))];
    const isOf = ({ node, restarts }: Reading, wanted: Reading) =>
      node === wanted.node && (nodes.length > 1 || restarts === wanted.restarts);
    const isAlike = ({ scope, index }: Point) => scope === point.scope && index < point.index;
    const hasAgreed = ({ readings }: Point) => {
      const [left, right] = pair.map((wanted) => readings.find((each) => isOf(each, wanted))?.digest);
      return left !== undefined && left === right;
    };
    const [lastAgreed] = [...this.points.values()]
      .filter((each) => isAlike(each) && hasAgreed(each))
      .sort((left, right) => right.index - left.index);
    const forgotten = nodes.length > 1 ? (point.agreed?.get(pairKey(pair)) ?? 0) : 0;
    const agreed = lastAgreed?.index ?? (forgotten < point.index ? forgotten : 0);
    const [first = proven] = this.differences(this.disputed.filter((each) => isAlike(each) && each.index > agreed))
      .filter((each) => pair.every((wanted) => each.pair.some((reading) => isOf(reading, wanted))))
      .sort((left, right) => left.point.index - right.point.index);
    const told = (at: Point) =>
      this.trusted(at).map(({ node, digest, firstUs, restarts }) => {
        const after = restarts > 0 ? `, after ${count(restarts, 'restart')}` : '';
        return `${showTime(firstUs)}: ${node} had the digest ${digest} at index ${at.index}${after}.`;
      });
    return {
      kind: 'replicas-differ',
      title: titleOf(first),
      story: [
        describeBounds(agreed, first.point.index),
        ...(lastAgreed ? this.updates.tell(reachedUs(lastAgreed), reachedUs(first.point)) : []),
        ...(first === proven ? [] : told(first.point)),
        ...told(point),
        this.areAtomic
          ? 'The adapter sets `atomicDigests`, so each digest was read at the same instant as its index.'
          : `${enumerated(nodes)} gave the same ${nodes.length > 1 ? 'answers' : 'answer each time'} when asked again.`,
        "Nodes that have applied the same entries have the same state. If the adapter's digest also depends on something other than those entries, include that in the digest's `scope`.",
      ],
      operations: [],
      nodes,
      fromUs: first.pair[1].firstUs,
      toUs: pair[1].firstUs,
    };
  }
}

function pairsIn(point: Point, readings: readonly Reading[]): Difference[] {
  return readings.flatMap((later, index) =>
    readings
      .slice(0, index)
      .filter(({ digest }) => digest !== later.digest)
      .map((earlier): Difference => ({ point, pair: [earlier, later] })),
  );
}

function pairKey([one, other]: Difference['pair']): string {
  return `${one.node} ${other.node}`;
}

/** Whether a difference only continues one of those that are told: neither's nodes have agreed since. */
function followsFrom(told: readonly Difference[], { point, pair }: Difference): boolean {
  const agreed = (nodes: Difference['pair']) => point.agreed?.get(pairKey(nodes)) ?? 0;
  return told.some(
    (first) =>
      first.point === point ||
      (first.point.scope === point.scope && Math.max(agreed(pair), agreed(first.pair)) < first.point.index),
  );
}

/** When a node first reported the index. */
function reachedUs({ readings }: Point): Micros {
  return Math.min(...readings.map(({ firstUs }) => firstUs));
}

/** @param agreed the last index at which the digests were equal, or 0 */
function describeBounds(agreed: number, differing: number): string {
  if (agreed === 0)
    return `The states first differ at index ${differing} or before: no earlier digests were seen to be equal.`;
  const where = differing === agreed + 1 ? `index ${differing}` : `one of the indexes ${agreed + 1} to ${differing}`;
  return `The states first differ at ${where}: the digests were still equal at index ${agreed}.`;
}

function titleOf({ point: { index, named }, pair: [earlier, later] }: Difference): string {
  const at = `at index ${index}${named === undefined ? '' : ` (${named})`}`;
  return earlier.node === later.node
    ? `${later.node} had a different digest ${at} after its restart than before`
    : `${enumerated([earlier.node, later.node].sort())} had different digests ${at}`;
}
