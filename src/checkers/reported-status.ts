import type { Anomaly, Checker, CheckResult } from '../contracts/checker.js';
import { LEADER_WORDS, type NodeWords } from '../contracts/node-words.js';
import type { System } from '../contracts/system.js';
import type { FaultEvent, NodeStatus, RunEvent } from '../history/events.js';
import { count, pluralOf } from '../kernel/count.js';
import type { NodeId } from '../kernel/ids.js';
import { formatDuration, type Micros, showTime } from '../kernel/units.js';
import type { FaultKind } from '../ports/faults.js';
import { SlowWrites } from './slow-writes.js';

/**
 * A node may report a term that is not on its disk yet, and lose it in a crash. A term that it reported for this long,
 * in microseconds, must be on its disk, unless a fault delayed its writes.
 */
const DURABLE_AFTER_US = 1_000_000;

/**
 * A server may read its role and its term at different moments. A node leads in a term if it reported both for this long,
 * in microseconds.
 */
const STEADY_AFTER_US = 2_000_000;

/** Maximum number of anomalies to list one by one. */
const MAX_LISTED = 20;

/** Whether the nodes of such a fault restart. */
const RESTARTS: Readonly<Partial<Record<FaultKind, true>>> = {
  kill: true,
  power: true,
  'disk-full': true,
  'disk-unreadable': true,
  'bit-flip': true,
};

/** Time during which a node reported that it led in one term, without a pause or restart in between. */
interface Leadership {
  readonly node: NodeId;
  readonly term: number | undefined;
  readonly fromUs: Micros;
  toUs: Micros;
}

/** What a node reported although it never should. */
interface Fall {
  readonly kind: 'commit-index-fell' | 'term-fell';
  readonly node: NodeId;
  readonly timeUs: Micros;
  readonly story: readonly string[];
  /** Whether it is no violation if the process restarted. */
  readonly mayRestart: boolean;
  /** When the node reported the term, if nothing else shows that the term was on its disk. */
  readonly reported?: { readonly fromUs: Micros; readonly toUs: Micros };
  /** Whether the process is known to have restarted. */
  restarted?: boolean;
}

/** The latest reports of one node. */
interface Reports {
  term: { readonly value: number; readonly fromUs: Micros; toUs: Micros; led: boolean } | undefined;
  /** A report of a lower term. It counts once a second report confirms it: a server may not have read its disk before. */
  lower: { readonly value: number; readonly restarted: boolean } | undefined;
  progress: number | undefined;
  leadership: Leadership | undefined;
  /** Whether the process may be another one than at the last report. */
  restarted: boolean;
  /** Faults in force that end the process. */
  readonly ended: Set<number>;
  /** Faults in force that removed the node from the cluster. */
  readonly removed: Set<number>;
  /** The latest fall of each kind. A fault that has restarted the process may explain it: that event comes afterwards. */
  readonly doubtful: Map<Fall['kind'], Fall>;
}

/**
 * Checks what the nodes report about themselves when the harness asks for their status. This works for every system,
 * also for servers without traces. In any protocol with terms:
 *
 * - the term of a node never falls, not even over a restart: a node that forgets its term can vote twice;
 * - a term has one leader;
 * - the commit index of a process never falls. After a restart it may start again from a lower index.
 *
 * A node that is removed from the cluster may return as a new one, which has neither its term nor its commit index.
 *
 * @param reportedTerm see `reportedTerm` of a system
 */
export function reportedStatus(
  words: NodeWords = LEADER_WORDS,
  reportedTerm: System['reportedTerm'] = 'current',
): Checker {
  return new StatusChecker(words, reportedTerm === 'current');
}

class StatusChecker implements Checker {
  readonly name = 'reported-status';
  readonly reads = 'history';
  private readonly nodes = new Map<NodeId, Reports>();
  /** Traitors report what they like. */
  private readonly traitors = new Set<NodeId>();
  private readonly leaders = new Map<number, Map<NodeId, Micros>>();
  private readonly terms = new Set<number>();
  private readonly falls: Fall[] = [];
  private readonly slowWrites = new SlowWrites();
  private reports = 0;
  /** For each number of nodes that led at the same time, the longest such time. */
  private readonly together = new Map<number, { readonly nodes: readonly NodeId[]; readonly us: Micros }>();

  constructor(
    private readonly words: NodeWords,
    private readonly checksTerms: boolean,
  ) {}

  observe(event: RunEvent): void {
    if (event.kind === 'fault') this.observeFault(event);
    if (event.kind === 'crash') this.reportsOf(event.node).restarted = true;
    if (event.kind === 'status' && !this.traitors.has(event.node)) {
      this.observeStatus(event.node, event.status, event.timeUs);
    }
  }

  conclude(): CheckResult {
    const latest = [...this.nodes.values()].flatMap(({ doubtful }) => [...doubtful.values()]);
    const falls = [...this.falls, ...latest]
      .filter((fall) => !this.wasStillWriting(fall))
      .sort((left, right) => left.timeUs - right.timeUs);
    const twice = [...this.leaders].filter(([, leaders]) => this.terms.size > 1 && leaders.size > 1);
    const shared = twice.map(([term, leaders]) => this.twoLeaders(term, leaders));
    const anomalies = [...shared, ...falls.map(anomalyOf)].filter(
      ({ nodes = [] }) => !nodes.some((id) => this.traitors.has(id)),
    );
    const pair = this.together.get(2);
    const facts = {
      reports: this.reports,
      terms: this.terms.size,
      ...(pair && { mostLeadersAtOnce: this.together.size + 1, leadersAtOnceMs: Math.round(pair.us / 1000) }),
    };
    const [first] = anomalies;
    if (first) {
      const others = falls.length + shared.length - 1;
      const more = others > 0 ? ` (and ${count(others, 'more violation')} in what the nodes report)` : '';
      const summary = `${first.title}${more}.`;
      return { checker: this.name, verdict: 'invalid', summary, anomalies: anomalies.slice(0, MAX_LISTED), facts };
    }
    return { checker: this.name, verdict: 'valid', summary: this.validSummary(), anomalies: [], facts };
  }

  private validSummary(): string {
    const { term, leader, progress } = this.words;
    // As many leaders as there ever were at the same time.
    const most = this.together.get(this.together.size + 1);
    // Without terms, nothing tells which of several leaders is the old one.
    if (most && this.checksTerms && this.terms.size < 2) {
      const last = most.nodes.at(-1);
      const all = `${most.nodes.slice(0, -1).join(', ')} and ${last} ${most.nodes.length === 2 ? 'both' : 'all'}`;
      return `${all} reported to be ${leader} for ${formatDuration(most.us)}, without ${pluralOf(term)} that order them.`;
    }
    if (this.terms.size === 0)
      return `By the nodes' own reports, no ${progress} fell. They report no ${pluralOf(term)} to check.`;
    return `By the nodes' own reports, no ${term} or ${progress} fell, and no ${term} had two ${pluralOf(leader)}.`;
  }

  private observeFault(event: FaultEvent): void {
    const { id, phase, fault } = event;
    this.slowWrites.observe(event);
    if (fault.kind === 'byzantine') for (const node of fault.nodes) this.traitors.add(node);
    if (fault.kind === 'remove-member') this.observeRemoval(fault.nodes, id, phase);
    if (fault.kind === 'upgrade') for (const node of fault.nodes) this.explainFalls(this.reportsOf(node));
    if (!RESTARTS[fault.kind] || !('nodes' in fault)) return;
    for (const node of fault.nodes) {
      const reports = this.reportsOf(node);
      reports.restarted = true;
      reports.leadership = undefined;
      if (phase === 'inject') reports.ended.add(id);
      else reports.ended.delete(id);
    }
  }

  private observeRemoval(nodes: readonly NodeId[], id: number, phase: FaultEvent['phase']): void {
    for (const node of nodes) {
      const reports = this.reportsOf(node);
      reports.term = undefined;
      reports.lower = undefined;
      reports.progress = undefined;
      if (phase === 'inject') reports.removed.add(id);
      else reports.removed.delete(id);
    }
  }

  /** Forgets the falls that a restart explains. */
  private explainFalls(reports: Reports): void {
    for (const [kind, fall] of reports.doubtful) {
      fall.restarted = true;
      if (fall.mayRestart) reports.doubtful.delete(kind);
    }
    reports.restarted = true;
    reports.leadership = undefined;
  }

  private observeStatus(node: NodeId, status: NodeStatus, timeUs: Micros): void {
    const reports = this.reportsOf(node);
    if (!status.up) {
      reports.leadership = undefined;
      return;
    }
    this.reports++;
    const { term, commitIndex } = status;
    const isMember = reports.removed.size === 0;
    if (term !== undefined && this.checksTerms && isMember) {
      this.observeTerm(node, reports, term, status.role === 'leader', timeUs);
    }
    if (commitIndex !== undefined && isMember) {
      const before = reports.progress;
      if (before !== undefined && commitIndex < before && !reports.restarted) {
        const story = [
          `${node} fell back from ${this.words.progress} ${before} to ${commitIndex}`,
          `${node} reported ${before} before, and its process did not restart in between.`,
          `What is committed stays committed, so the ${this.words.progress} of a process never falls.`,
        ];
        this.doubt(reports, { kind: 'commit-index-fell', node, timeUs, story, mayRestart: true });
      }
      reports.progress = commitIndex;
    }
    this.observeLeadership(node, reports, status, timeUs);
    // A report of the old process can still arrive while a fault keeps the node down.
    if (reports.ended.size === 0) reports.restarted = false;
  }

  private observeTerm(node: NodeId, reports: Reports, value: number, leads: boolean, timeUs: Micros): void {
    this.terms.add(value);
    const { term, lower } = reports;
    reports.lower = undefined;
    if (term && value === term.value) {
      term.toUs = timeUs;
      term.led ||= leads;
      return;
    }
    if (term && value < term.value) {
      const restarted = reports.restarted || lower?.restarted === true;
      if (!lower) {
        reports.lower = { value, restarted };
        return;
      }
      // A leader has counted its own vote in this term, so the term was on its disk.
      const wasDurable = term.led || term.toUs - term.fromUs >= DURABLE_AFTER_US;
      if (!restarted || wasDurable) {
        const name = this.words.term;
        const when = restarted ? ' after a restart' : '';
        const story = [
          `${node} fell back from ${name} ${term.value} to ${lower.value}${when}`,
          `From ${showTime(term.fromUs)} to ${showTime(term.toUs)}, ${node} reported ${name} ${term.value}.`,
          `A node keeps its ${name} on disk, because a node that forgets it can vote twice in one ${name}.`,
        ];
        this.doubt(reports, {
          kind: 'term-fell',
          node,
          timeUs,
          story,
          mayRestart: !wasDurable,
          restarted,
          ...(!term.led && { reported: term }),
        });
      }
    }
    reports.term = { value, fromUs: timeUs, toUs: timeUs, led: leads };
  }

  private observeLeadership(node: NodeId, reports: Reports, { role, term }: NodeStatus, timeUs: Micros): void {
    if (role !== 'leader') {
      reports.leadership = undefined;
      return;
    }
    if (reports.leadership?.term !== term) reports.leadership = undefined;
    reports.leadership ??= { node, term, fromUs: timeUs, toUs: timeUs };
    const { leadership } = reports;
    leadership.toUs = timeUs;
    if (term !== undefined && this.checksTerms && timeUs - leadership.fromUs >= STEADY_AFTER_US) {
      const leaders = this.leaders.get(term) ?? new Map<NodeId, Micros>();
      this.leaders.set(term, leaders);
      if (!leaders.has(node)) leaders.set(node, leadership.fromUs);
    }
    this.observeTogether(leadership);
  }

  /** Notes how long this node has led at the same time as one other, as two others, and so on. */
  private observeTogether(leadership: Leadership): void {
    const others = [...this.nodes.values()].flatMap(({ leadership: other }) =>
      other && other.node !== leadership.node && other.toUs > leadership.fromUs ? [other] : [],
    );
    if (others.length === 0) return;
    // The nodes that have led for the longest time also lead together for the longest time.
    const leading = [leadership];
    for (const other of others.sort((left, right) => left.fromUs - right.fromUs)) {
      leading.push(other);
      const us = Math.min(...leading.map(({ toUs }) => toUs)) - Math.max(...leading.map(({ fromUs }) => fromUs));
      if (us <= (this.together.get(leading.length)?.us ?? 0)) continue;
      this.together.set(leading.length, { nodes: leading.map(({ node }) => node).sort(), us });
    }
  }

  /** Keeps a fall until the next one of its kind: a restart causes one of each kind at most. */
  private doubt({ doubtful }: Reports, fall: Fall): void {
    const earlier = doubtful.get(fall.kind);
    if (earlier) this.falls.push(earlier);
    doubtful.set(fall.kind, fall);
  }

  /** Known only at the end: the event of a slow disk comes after its probe, which is slow too. */
  private wasStillWriting({ node, reported, restarted }: Fall): boolean {
    if (!restarted || !reported) return false;
    return this.slowWrites.longestFreeUs(node, reported.fromUs, reported.toUs) < DURABLE_AFTER_US;
  }

  private twoLeaders(term: number, leaders: ReadonlyMap<NodeId, Micros>): Anomaly {
    const { leader, term: name } = this.words;
    const times = [...leaders.values()];
    return {
      kind: 'two-leaders',
      title: `${[...leaders.keys()].join(' and ')} were both ${leader} in ${name} ${term}`,
      story: [
        ...[...leaders].map(
          ([node, timeUs]) => `${showTime(timeUs)}: ${node} reported to be ${leader} in ${name} ${term}.`,
        ),
        `A majority elects each ${leader}, and a node votes once in a ${name}, so that a ${name} has one ${leader}.`,
      ],
      operations: [],
      nodes: [...leaders.keys()],
      fromUs: Math.min(...times),
      toUs: Math.max(...times),
    };
  }

  private reportsOf(node: NodeId): Reports {
    let reports = this.nodes.get(node);
    if (!reports) {
      reports = {
        term: undefined,
        lower: undefined,
        progress: undefined,
        leadership: undefined,
        restarted: false,
        ended: new Set(),
        removed: new Set(),
        doubtful: new Map(),
      };
      this.nodes.set(node, reports);
    }
    return reports;
  }
}

function anomalyOf({ kind, node, timeUs, story: [title = '', ...story] }: Fall): Anomaly {
  const at = `${title} at ${showTime(timeUs)}`;
  return { kind, title: at, story, operations: [], nodes: [node], fromUs: timeUs, toUs: timeUs };
}
