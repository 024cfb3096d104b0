import { incompleteTraceResult } from '../../conformance/follow/verdict.js';
import { type Checker, type CheckResult, JUDGED_BY } from '../../core/contracts/checker.js';
import type { RunEvent } from '../../core/history/events.js';
import { Timeline } from '../../core/history/timeline.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { STEPS_FILE_VARIABLE } from '../../core/history/written-steps.js';
import { canonicalJson } from '../../core/kernel/canonical-json.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { wrapChecker } from './wrap-checker.js';

/**
 * What the nodes record: `all` steps of each kind that they record of a built-in protocol, at least those of `writes`,
 * or what only the run can show.
 */
export type ExpectedSteps = 'all' | 'writes' | 'unknown';

interface Watch {
  readonly nodes: readonly NodeId[];
  readonly expectation: ExpectedSteps;
  /** Whether the nodes write their steps to a file, and do not hand them to Assay. */
  readonly isWritten: boolean;
  /** Whether the nodes record only some of the messages that they send. */
  readonly omitsSends?: boolean;
}

/** Operations that change the store if they succeed. */
const WRITES: readonly string[] = ['write', 'cas', 'append', 'add'];

/** Steps of the built-in protocols that some node takes for each write. */
const OF_EACH_WRITE: readonly string[] = ['Append', 'AdvanceCommit', 'Apply', 'Execute', 'ExecuteEntries'];

/** Fewer writes or messages than this prove nothing: a node may have been killed just before it recorded them. */
const LEAST_SIGNS = 5;
/** A trace usually records writes if it has steps during this share of them, and during at least this many. */
const USUAL = { share: 0.8, writes: 3 };
/** How long after its election a leader may first show in a status. */
const STATUS_LAG_US = 2e6;

interface Writer {
  /** The times of its steps. Only the last is kept if nothing is to be learned from them. */
  readonly timesUs: Micros[];
  readonly sent: Set<string>;
  /** Messages that others received from it since its last step, and that it never recorded as sent. */
  unsent: number;
  /** Whether its records of a message equal those of the receiver. Undefined until one was compared. */
  isComparable?: boolean;
}

/** An acknowledged write. It is calm if no fault was in effect. */
interface Write {
  readonly fromUs: Micros;
  readonly toUs: Micros;
  readonly isCalm: boolean;
}

/** What a trace lacks. From `sinceUs` on, the run proves that steps are missing. */
interface Lack {
  readonly sentence: string;
  readonly sinceUs?: Micros | undefined;
}

/** Makes a checker's verdict unknown if the trace ends early or lacks a node. */
export function unknownIfTraceEndsEarly(checker: Checker, watch: Watch): Checker {
  if (watch.expectation === 'all' && !watch.isWritten) return checker;
  const end = new TraceEnd(watch);
  return wrapChecker(checker, {
    observeHistory(event) {
      end.observe(event);
      checker.observeHistory?.(event);
    },
    observe(event) {
      end.observe(event);
      checker.observe(event);
    },
    async conclude(budgetMs) {
      return end.judge(await checker.conclude(budgetMs));
    },
  });
}

/** Notices that nodes have stopped recording their steps, although the run shows that they took more. */
class TraceEnd {
  private readonly writers = new Map<NodeId, Writer>();
  private readonly invokedUs = new Map<unknown, Micros>();
  private readonly writes: Write[] = [];
  private readonly timeline = new Timeline();
  /** Nodes that may be silent, because they crashed or left the cluster. */
  private readonly excused = new Set<NodeId>();
  /** When each leader, with its term, first showed in a status. */
  private readonly leaders = new Map<string, Micros>();
  private recordsWrites = false;

  constructor(private readonly watch: Watch) {}

  /** Takes the events of both the history and the trace. */
  observe(event: RunEvent): void {
    if (event.kind === 'trace') this.observeStep(event);
    else if (event.kind === 'invoke') this.invokedUs.set(event.process, event.timeUs);
    else if (event.kind === 'crash') this.excused.add(event.node);
    else if (event.kind === 'status' && event.status.role === 'leader') {
      const leader = `${event.node} ${event.status.term}`;
      if (!this.leaders.has(leader)) this.leaders.set(leader, event.timeUs);
    } else if (event.kind === 'fault') {
      this.timeline.observe(event);
      if (event.fault.kind === 'remove-member') for (const node of event.fault.nodes) this.excused.add(node);
    } else if (event.kind === 'ok' && WRITES.includes(event.f)) {
      const fromUs = this.invokedUs.get(event.process) ?? 0;
      const { inForce, changedUs = -1 } = this.timeline;
      this.writes.push({ fromUs, toUs: event.timeUs, isCalm: inForce.length === 0 && fromUs > changedUs });
    }
  }

  judge(result: CheckResult): CheckResult {
    if (this.writers.size === 0 || result.verdict === 'unknown') return result;
    const lack = this.earlyEnd() ?? this.silentNodes();
    if (lack === undefined) return result.verdict === 'valid' ? this.withWarning(result) : result;
    const advice = this.watch.isWritten
      ? ` Write each line to ${STEPS_FILE_VARIABLE} without buffering, and keep writing after a restart.`
      : '';
    const sentence = `${lack.sentence}${advice}`;
    const facts = {
      ...result.facts,
      [JUDGED_BY]: 'Only part of the run was checked against the specification, because the trace lacks steps.',
    };
    if (result.verdict === 'valid') {
      const { caveat: _, ...plain } = result;
      const reason = lack.sinceUs === undefined && this.timeline.spans.length > 0 ? 'thin-evidence' : 'undecided';
      return { ...plain, verdict: 'unknown', reason, summary: sentence, lacks: sentence, facts };
    }
    const { sinceUs = Number.POSITIVE_INFINITY } = lack;
    const isLater = result.anomalies.every(({ fromUs = 0 }) => fromUs >= sinceUs);
    return isLater ? incompleteTraceResult({ ...result, facts }, sentence) : result;
  }

  private earlyEnd(): Lack | undefined {
    const lack = (what: string, sinceUs: Micros) => ({ sentence: `The trace ends early: ${what}.`, sinceUs });
    const { expectation } = this.watch;
    const { lastNode, endUs, later } = this.end();
    const isKnown = expectation !== 'unknown' && this.recordsWrites;
    const isLikely = () => this.isUsual(endUs) || (this.missesMostWrites() && !this.mayBeOfElections(endUs));
    if (later >= LEAST_SIGNS && (isKnown || (expectation !== 'all' && isLikely()))) {
      return lack(
        `its last step (on ${lastNode}) is at ${showTime(endUs)}, but ${count(later, 'later write')} succeeded`,
        endUs,
      );
    }
    for (const [node, { timesUs, unsent, isComparable }] of this.writers) {
      const lastUs = timesUs.at(-1) as Micros;
      const last = `the last step of ${node} is at ${showTime(lastUs)}`;
      if (isComparable && unsent >= LEAST_SIGNS)
        return lack(`${last}, but it sent ${count(unsent, 'more message')}`, lastUs);
      const missed = expectation === 'all' || this.excused.has(node) ? 0 : this.missedBy(node, lastUs);
      if (missed > 0)
        return lack(
          `${last}, but the other nodes recorded ${count(missed, 'later write')} while no fault was active`,
          lastUs,
        );
    }
    return undefined;
  }

  private silentNodes(): Lack | undefined {
    const silent = this.watch.nodes.filter((node) => !this.writers.has(node));
    if (this.watch.expectation === 'all' || silent.length === 0) return undefined;
    const sentence = `The trace lacks ${enumerated(silent)}, which recorded no step before the trace ended at ${showTime(this.end().endUs)}.`;
    return { sentence, sinceUs: silent.some((node) => this.missedBy(node, -1) > 0) ? 0 : undefined };
  }

  /** Writes after the last step prove nothing if the specification may be only about elections. */
  private withWarning(result: CheckResult): CheckResult {
    const { lastNode, endUs, later } = this.end();
    if (this.watch.expectation === 'all' || !this.missesMostWrites()) return result;
    const warning = `The last step (on ${lastNode}) is at ${showTime(endUs)}, and ${count(later, 'later write')} succeeded. If your nodes should record a step for each write, the end of the trace is missing.`;
    return { ...result, caveat: 'warning', summary: `${result.summary} ${warning}` };
  }

  private missesMostWrites(): boolean {
    const { later } = this.end();
    return later >= LEAST_SIGNS && later > USUAL.share * this.writes.length;
  }

  /** Whether the cluster has leaders, and the trace has not missed a change of them. */
  private mayBeOfElections(endUs: Micros): boolean {
    const [first, ...later] = this.leaders.values();
    return first !== undefined && later.every((timeUs) => timeUs <= endUs + STATUS_LAG_US);
  }

  /** The last step of the trace, and the number of acknowledged writes that began after it. */
  private end(): { lastNode: NodeId; endUs: Micros; later: number } {
    const ends = [...this.writers].map(([node, { timesUs }]) => [node, timesUs.at(-1) as Micros] as const);
    const [lastNode, endUs] = ends.reduce((latest, each) => (each[1] > latest[1] ? each : latest));
    return { lastNode, endUs, later: this.writes.filter(({ fromUs }) => fromUs > endUs).length };
  }

  /** Whether, up to the trace's end, some node usually recorded a step for a write. */
  private isUsual(endUs: Micros): boolean {
    const rounds = this.rounds(this.writes).filter(({ fromUs }) => fromUs <= endUs);
    return isMost(rounds, ({ nodes }) => nodes.length > 0);
  }

  /**
   * The number of calm writes after a node's last step, if the node should have taken part: either it usually did, and
   * not alone as a leader may, or all the other nodes do. Otherwise 0.
   */
  private missedBy(node: NodeId, lastUs: Micros): number {
    const rounds = this.rounds(this.writes.filter(({ isCalm }) => isCalm));
    const earlier = rounds.filter(({ fromUs }) => fromUs <= lastUs);
    const later = rounds.slice(earlier.length);
    const others = Math.max(this.watch.nodes.length - 1, 2);
    const tookPart = isMost(earlier, ({ nodes }) => nodes.includes(node) && nodes.length > 1);
    const isMissed = isMost(later, ({ nodes }) => nodes.length >= (tookPart ? 1 : others));
    return isMissed && later.length >= 2 * LEAST_SIGNS ? later.length : 0;
  }

  /** Writes that do not overlap, each with the nodes that recorded a step from its start to that of the next. */
  private rounds(writes: readonly Write[]): { fromUs: Micros; nodes: NodeId[] }[] {
    const rounds: { fromUs: Micros; nodes: NodeId[] }[] = [];
    let freeUs = -1;
    for (const { fromUs, toUs } of writes) {
      if (fromUs <= freeUs) continue;
      rounds.push({ fromUs, nodes: [] });
      freeUs = toUs;
    }
    for (const [node, { timesUs }] of this.writers) {
      let index = -1;
      for (const timeUs of timesUs) {
        while (timeUs >= (rounds[index + 1]?.fromUs ?? Number.POSITIVE_INFINITY)) index++;
        const nodes = rounds[index]?.nodes;
        if (nodes && nodes.at(-1) !== node) nodes.push(node);
      }
    }
    return rounds;
  }

  private observeStep(event: TraceEvent): void {
    const own = getOrAdd(this.writers, event.node, () => ({ timesUs: [], sent: new Set<string>(), unsent: 0 }));
    this.recordsWrites ||= OF_EACH_WRITE.includes(event.name);
    if (this.watch.expectation === 'all' || own.timesUs.at(-1) === event.timeUs) own.timesUs.pop();
    own.timesUs.push(event.timeUs);
    if (this.watch.isWritten && !this.watch.omitsSends && !('action' in event)) this.observeMessage(event, own);
  }

  private observeMessage(event: TraceEvent, own: Writer): void {
    // The node still records, so a message without its Send is one that the two nodes record differently.
    if (own.unsent > 0) own.isComparable = false;
    if (event.name === 'Send') own.sent.add(canonicalJson([event.to, event.message] as never));
    if (event.name !== 'Receive') return;
    const sender = this.writers.get(event.from);
    if (sender === undefined || sender.isComparable === false) return;
    if (sender.sent.has(canonicalJson([event.node, event.message] as never))) sender.isComparable ??= true;
    else sender.unsent++;
  }
}

function isMost<Item>(items: readonly Item[], holds: (item: Item) => boolean): boolean {
  return items.filter(holds).length >= Math.max(USUAL.writes, USUAL.share * items.length);
}
