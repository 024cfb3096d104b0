import {
  type Anomaly,
  type Checker,
  type CheckResult,
  type MarkedFinding,
  notChecked,
} from '../../../core/contracts/checker.js';
import { statusProperties } from '../../../core/contracts/judged-properties.js';
import type { MarkReason } from '../../../core/contracts/marks.js';
import type { MemberChanges } from '../../../core/contracts/member-changes.js';
import { LEADER_WORDS, type NodeWords } from '../../../core/contracts/node-words.js';
import { EpochLeaders } from '../../../core/contracts/quorum-facts.js';
import type { System } from '../../../core/contracts/system.js';
import type { DigestEvent, FaultEvent, NodeStatus, RunEvent, StatusEvent } from '../../../core/history/events.js';
import { digestsIn } from '../../../core/history/state-digests.js';
import { count, enumerated, pluralOf } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { formatDuration, type Micros, showTime } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { dedupeMarked } from '../../common/dedupe-marked.js';
import { worthListing } from '../../common/listed-anomalies.js';
import { MembershipComparer } from './configurations.js';
import { DigestComparer } from './digests.js';
import {
  describeSyncs,
  FaultAllowances,
  findingAt,
  type LastMoments,
  type LossyFaultKinds,
  WIPED,
} from './node-faults.js';
import { type CounterDrop, CounterResetDetector } from './restarting-counter.js';
import { type ClusterQuorum, ENTRIES_LOST_RULE, LostEntriesCheck } from './short-logs.js';

/**
 * A term that a node has reported for this many microseconds must be on its disk, unless a fault delayed its writes. A
 * more recent term may not be on disk yet, and may be lost in a crash.
 */
const DURABLE_AFTER_US = 1_000_000;

/**
 * A node counts as the leader of a term only after reporting that role and term for this long, in microseconds. A
 * single report is not enough, because a server may read its role and its term at different moments.
 */
const STEADY_AFTER_US = 2_000_000;

/** How many of a node's earlier terms are kept. */
const KEPT_TERMS = 100;

/** Maximum number of anomalies to list one by one. */
const MAX_LISTED = 20;

const APPLIED_TERM =
  "If the adapter's `term` is the term of the last applied entry, this is not a violation: set `reportedTerm: 'applied'`.";

const NO_INDEX =
  "The logs were not checked, because a node's `lastIndex` fell below its commit index without a restart.";

/** Time during which a node reported that it led in one term, without a pause or restart in between. */
interface Leadership {
  readonly node: NodeId;
  readonly term: number | undefined;
  readonly fromUs: Micros;
  toUs: Micros;
}

/** A decrease in a node's reported term or commit index. */
interface Fall {
  readonly kind: 'commit-index-fell' | 'term-fell';
  readonly node: NodeId;
  readonly timeUs: Micros;
  /** When the lower value was first reported, if it took a second report at `timeUs` to confirm it. */
  readonly firstUs?: Micros;
  readonly story: readonly string[];
  /** Whether a restart of the process would excuse this fall. */
  readonly mayRestart: boolean;
  /**
   * The period in which the node reported the higher term. Set only if the length of this period is the only evidence
   * that the term was on disk.
   */
  readonly reported?: { readonly fromUs: Micros; readonly toUs: Micros; readonly moments: LastMoments };
  /** Whether the process is known to have restarted. */
  restarted?: boolean;
  /** Details of a commit index's fall, used to decide whether it is really a counter that restarts with each term. */
  readonly drop?: CounterDrop | undefined;
  /**
   * Whether the node reported 0 and no leader. An adapter may report 0 as a placeholder when it does not know the
   * value.
   */
  readonly isBlank: boolean;
}

interface ReportedTerm {
  readonly value: number;
  readonly fromUs: Micros;
  toUs: Micros;
  led: boolean;
}

/** The latest reports of one node. */
interface Reports {
  term: ReportedTerm | undefined;
  /** The terms that the same process reported before `term`, in rising order. */
  earlierTerms: readonly ReportedTerm[];
  /**
   * A report of a lower term. It counts only once a second report confirms it, because a server that is starting may
   * not have read its disk yet.
   */
  lower: { readonly value: number; readonly timeUs: Micros; readonly restarted: boolean } | undefined;
  progress: number | undefined;
  leadership: Leadership | undefined;
  /** Whether it led at its last answer. */
  leads: boolean;
  /** Whether it has ever reported a role or a leader. */
  hadRole: boolean;
  /** Whether the process may have restarted since the last report. */
  restarted: boolean;
  /**
   * The latest fall of each kind. It is provisional: a fault that restarted the process may explain it, and that
   * fault's event is recorded later.
   */
  readonly pendingFalls: Map<Fall['kind'], Fall>;
}

/** A term that a node had reported, and that a restart took from it too soon to prove anything. */
interface LostTerm {
  readonly story: readonly string[];
  readonly timeUs: Micros;
  readonly moments: LastMoments;
}

/** What the rules about logs and digests must know of a cluster. */
export interface ReplicationSettings extends ClusterQuorum {
  readonly losses: LossyFaultKinds;
  /** Whether a node may forget its term and its log in a restart, because it then counts as faulty. Default: false. */
  readonly mayForget?: boolean;
  readonly atomicDigests?: System['atomicDigests'];
}

/** The check of the statuses, with what a run can ask it meanwhile. */
export interface StatusJudge extends Checker {
  conclude(budgetMs?: number): CheckResult;
  /** Whether `commitIndex` has turned out to be a counter that restarts with each term. */
  reportsCounter(): boolean;
  /** The nodes that have returned from a restart with a shorter log or a lower term than they had reported. */
  returnedWithLess(): NodeId[];
  hasDigests(): boolean;
  /** See {@link DigestComparer.takeDispute}. */
  takeDispute(): boolean;
  /** Receives a digest of the run's last phase. */
  observeAtRest(event: DigestEvent): void;
  /** Receives each write and sync of a node, from a backend that sees them. */
  observeDisk(timeUs: Micros, node: NodeId, step: string, path: string): void;
}

/**
 * Checks what the nodes report about themselves when the harness asks for their status. This works for every system,
 * also for servers without traces. In any protocol with terms:
 *
 * - the term of a node never falls, not even over a restart: a node that forgets its term can vote twice;
 * - a term has one leader;
 * - the commit index of a process never falls. After a restart it may start again from a lower index;
 * - a restart takes no committed entry from a quorum ({@link LostEntriesCheck});
 * - nodes that have applied the same entries have the same state ({@link DigestComparer}), and the same members
 *   ({@link MembershipComparer}).
 *
 * A node that is removed from the cluster may return empty, without its old term and commit index. So may any node of a
 * Byzantine system that does not promise to be `durable`.
 *
 * Two adapter quirks are warnings, not violations: a `commitIndex` that restarts with each term on all nodes, and 0 in
 * place of a term or commit index while a node has no leader.
 *
 * @param reportedTerm see `reportedTerm` of a system
 */
export function reportedStatusChecker(
  words: NodeWords = LEADER_WORDS,
  reportedTerm: System['reportedTerm'] = 'current',
  memberChanges: () => MemberChanges | undefined = () => undefined,
  replication: ReplicationSettings = { nodes: [], quorum: 0, losses: [] },
): StatusJudge {
  return new StatusChecker(words, reportedTerm === 'current', memberChanges, replication);
}

class StatusChecker implements StatusJudge {
  readonly name = 'reported-status';
  readonly reads = 'history';
  readonly class = 'safety';
  readonly interimCheck = 'same-instance';
  private readonly nodes = new Map<NodeId, Reports>();
  private readonly mayForget: boolean;
  private readonly steadyLeaders = new EpochLeaders<Leadership>();
  /** The terms with several steady leaders, and since when each has led. */
  private readonly rivals = new Map<number, Map<NodeId, Micros>>();
  private readonly terms = new Set<number>();
  private readonly falls: Fall[] = [];
  private readonly faults: FaultAllowances;
  private readonly digests: DigestComparer;
  private readonly configurations: MembershipComparer;
  private readonly logs: LostEntriesCheck;
  private readonly lostTerms: LostTerm[] = [];
  private readonly counter = new CounterResetDetector();
  /** Number of elections seen. It substitutes for the term in a system that reports none. */
  private elections = 0;
  /** For each term, the first node that reported being its leader, however briefly. */
  private readonly firstLeaders = new EpochLeaders<Leadership>();
  /** Fields that a running node without a leader reported as 0, after it had reported a higher value. */
  private readonly blanks = new Set<'term' | 'commitIndex'>();
  /** What the reports have shown, so that the summary claims only what was tested. */
  private readonly seen = { term: false, progress: false, fallAtRestart: false, sharedTerm: false };
  private firstTerm: number | undefined;
  /** Whether the reported term has ever changed. A value that never changes is not treated as a term. */
  private hasTerms = false;
  private reports = 0;
  /** For each number of simultaneous leaders: the longest period with that many, and the nodes. */
  private readonly together = new Map<number, { readonly nodes: readonly NodeId[]; readonly us: Micros }>();

  constructor(
    private readonly words: NodeWords,
    private readonly checksTerms: boolean,
    memberChanges: () => MemberChanges | undefined,
    replication: ReplicationSettings,
  ) {
    this.mayForget = replication.mayForget === true;
    this.faults = new FaultAllowances(replication.losses, memberChanges);
    this.digests = new DigestComparer(replication.nodes, this.faults, replication.atomicDigests === true);
    this.configurations = new MembershipComparer(this.faults);
    this.logs = new LostEntriesCheck(replication, this.faults);
  }

  observe(event: RunEvent): void {
    this.faults.observe(event);
    if (event.kind === 'fault') this.observeFault(event);
    if (event.kind === 'crash') this.reportsOf(event.node).restarted = true;
    if (event.kind === 'status' && !this.faults.timeline.traitors.has(event.node)) this.observeStatus(event);
    if (event.kind === 'digest') this.digests.observe(event.node, digestsIn(event.applied), event.timeUs);
    this.counter.observeOperation(event);
    this.digests.observeOperation(event);
  }

  observeAtRest({ node, applied, timeUs }: DigestEvent): void {
    this.digests.observe(node, digestsIn(applied), timeUs, true);
  }

  observeDisk(timeUs: Micros, node: NodeId, step: string, path: string): void {
    this.faults.syncs.observe(timeUs, node, step, path);
  }

  hasDigests(): boolean {
    return this.digests.applies;
  }

  takeDispute(): boolean {
    return this.digests.takeDispute();
  }

  returnedWithLess(): NodeId[] {
    return [...new Set([...this.logs.nodes(), ...this.lostTerms.map(({ moments }) => moments.node)])];
  }

  reportsCounter(): boolean {
    return this.counterRestarts().size > 0;
  }

  private allFalls(): Fall[] {
    const latest = [...this.nodes.values()].flatMap(({ pendingFalls }) => [...pendingFalls.values()]);
    return [...this.falls, ...latest].sort((left, right) => left.timeUs - right.timeUs);
  }

  /** This is decided only at the end of the run, because a fault is recorded only after its probe. */
  private reasonFor({ node, timeUs, isBlank, reported, restarted }: Fall): MarkReason | undefined {
    const { faults } = this;
    // An older history does not tell when the lies began.
    const lies = faults.timeline.faults({ node, kind: 'byzantine' });
    if (lies.some(({ inject: { beganUs = 0 } }) => beganUs <= timeUs)) return 'traitor';
    if (faults.wasRemoved(node, timeUs)) return 'no-member';
    if (isBlank && this.blanks.has('term')) return 'odd-status';
    if (!restarted || !reported) return undefined;
    const wasDelayed = faults.longestFreeUs(node, reported.fromUs, reported.toUs) < DURABLE_AFTER_US;
    return wasDelayed ? faults.reasonForLoss(reported.moments, timeUs) : undefined;
  }

  /** @param restarts see {@link counterRestarts} */
  private findings(restarts: ReadonlySet<Fall>): Pick<CheckResult, 'anomalies' | 'marked'> {
    const { faults, logs, digests } = this;
    const anomalies: Anomaly[] = [];
    const marked: MarkedFinding[] = [];
    const add = (finding: Anomaly, reason?: MarkReason) =>
      reason ? marked.push({ ...finding, reason }) : anomalies.push(finding);
    const addLoss = (loss: Anomaly, reason?: MarkReason) => {
      const isWiped = reason === 'no-member' && loss.nodes?.every((node) => faults.wasWiped(node, loss.toUs ?? 0));
      return isWiped ? marked.push({ ...loss, reason, message: WIPED }) : add(loss, reason);
    };
    for (const [term, leaders] of this.rivals) {
      const hasTraitor = [...leaders].some(([node, fromUs]) =>
        faults.timeline.isTraitor(node, fromUs + STEADY_AFTER_US),
      );
      if (this.terms.size > 1) add(this.twoLeaders(term, leaders), hasTraitor ? 'traitor' : undefined);
    }
    for (const fall of this.allFalls()) {
      const { kind, node, timeUs, firstUs = timeUs, story } = fall;
      addLoss(findingAt(kind, node, firstUs, story), restarts.has(fall) ? 'odd-status' : this.reasonFor(fall));
    }
    // A counter that restarts says nothing about committed entries.
    const ofCounter = restarts.size > 0 ? 'odd-status' : undefined;
    for (const loss of logs.anomalies()) add(loss, ofCounter);
    for (const loss of logs.marked()) addLoss(loss, ofCounter ?? loss.reason);
    for (const { story, timeUs, moments } of this.lostTerms) {
      const excuse = faults.excuse('loses-data', moments.node, moments.fromUs, timeUs);
      const reason = excuse ?? faults.reasonForLoss(moments, timeUs);
      addLoss(findingAt('term-fell', moments.node, timeUs, story), reason);
    }
    for (const { finding, reason } of this.configurations.differences()) add(finding, reason);
    return { anomalies: [...anomalies, ...digests.anomalies()], ...dedupeMarked([...marked, ...digests.marked()]) };
  }

  conclude(): CheckResult {
    const restarts = this.counterRestarts();
    const { anomalies, marked = [] } = this.findings(restarts);
    const pair = this.together.get(2);
    const facts = {
      reports: this.reports,
      terms: this.terms.size,
      ...(pair && { mostLeadersAtOnce: this.together.size + 1, leadersAtOnceMs: Math.round(pair.us / 1000) }),
      ...(restarts.size > 0 && { counterRestarts: restarts.size }),
      ...this.digests.facts,
    };
    const base = {
      checker: this.name,
      facts,
      properties: statusProperties(facts, this.words),
      anomalies: worthListing(anomalies, MAX_LISTED),
      ...(marked.length > 0 && { marked }),
    };
    const warnings = this.warnings(restarts.size);
    const [first] = anomalies;
    if (first) {
      const more = anomalies.length > 1 ? ` (and ${count(anomalies.length - 1, 'more violation')})` : '';
      const summary = [`${first.title}${more}, according to the nodes' status.`, ...warnings].join(' ');
      return { ...base, verdict: 'invalid', summary };
    }
    const unproven = marked.filter(({ reason }) => reason === 'unacknowledged' || reason === 'unrepeated-digest');
    const difference = unproven.find(({ reason }) => reason === 'unrepeated-digest');
    const notes = [
      ...(this.digests.applies && !difference ? [this.digests.held] : []),
      ...this.configurations.notes(),
      ...(this.logs.oddFall ? [NO_INDEX] : []),
      ...this.traitorNotes(),
    ];
    if (warnings.length + unproven.length > 0) {
      const said = unproven.map(
        ({ title, fromUs = 0, story }) => `${title}, at ${showTime(fromUs)}. ${story.join(' ')}`,
      );
      const summary = [...said, ...warnings, ...notes].join(' ');
      return {
        ...base,
        verdict: 'valid',
        caveat: 'warning',
        summary,
        ...(unproven[0] && { suspect: suspectOf(unproven[0]) }),
      };
    }
    const { caveat, summary, lacks } = this.whatHeld();
    if (this.logs.oddFall)
      return {
        ...base,
        verdict: 'valid',
        caveat: 'not-judged',
        isPartial: true,
        lacks: NO_INDEX,
        summary: [summary, ...notes].join(' '),
      };
    if (caveat && this.digests.hasCompared) {
      const rest = summary.replace('Not checked: the nodes', 'They');
      return {
        ...base,
        verdict: 'valid',
        summary: `By the nodes' own reports, ${this.digests.held} ${[rest, ...this.traitorNotes()].join(' ')}`,
      };
    }
    return { ...base, verdict: 'valid', ...(caveat && { caveat, lacks }), summary: [summary, ...notes].join(' ') };
  }

  /** The falls that only show that the adapter's `commitIndex` is a counter that restarts with each term. */
  private counterRestarts(): Set<Fall> {
    const falls = this.allFalls().filter((fall) => !this.reasonFor(fall));
    if (
      !this.counter.explains(
        falls.flatMap(({ drop }) => drop ?? []),
        this.logs.wasTruncated,
      )
    )
      return new Set();
    // Excuse the drops that came with a new term. If the system reports no terms, excuse all drops, because an election
    // between two reports may go unseen.
    return new Set(falls.filter(({ drop }) => drop && (drop.withTerm || !this.hasTerms)));
  }

  private warnings(counterRestarts: number): string[] {
    const { term, leader, progress } = this.words;
    const warnings: string[] = [];
    // The entry for the largest number of simultaneous leaders.
    const most = this.together.get(this.together.size + 1);
    // Warn about simultaneous leaders if the reports have no terms: there is then no way to tell which leader is the
    // deposed one.
    if (most && this.checksTerms && this.terms.size < 2) {
      const all = `${enumerated(most.nodes)} ${most.nodes.length === 2 ? 'both' : 'all'}`;
      warnings.push(
        `${all} claimed to be ${leader} for ${formatDuration(most.us)}, and the nodes report no ${pluralOf(term)} that would show which claim is newer.`,
      );
    }
    if (counterRestarts > 0) {
      warnings.push(
        `The adapter's \`commitIndex\` seems to be a counter that restarts with each ${this.hasTerms ? term : leader}: it decreased at such a change ${count(counterRestarts, 'time')}. Such a counter cannot show a loss of committed entries. Report a ${progress} that never decreases, or omit \`commitIndex\`. If it is your server's real ${progress}, these decreases are a bug of the server.`,
      );
    }
    if (this.blanks.size > 0) {
      const fields = enumerated([...this.blanks].sort().map((field) => `\`${field}\``));
      warnings.push(
        `The adapter reports 0 as ${fields} while a node has no ${leader}. These reports were not checked. Omit a field from the status while its value is unknown.`,
      );
    }
    return warnings;
  }

  private traitorNotes(): string[] {
    return [...this.faults.timeline.copied].map((node) => `${node} was checked only until it became a traitor.`);
  }

  /** The summary of a valid result. It names only the rules that the reports actually tested. */
  private whatHeld(): Pick<CheckResult, 'summary' | 'caveat' | 'lacks'> {
    const { term, leader, progress } = this.words;
    const { seen } = this;
    // A word such as "executed" is not a noun, so it becomes "executed index".
    const index = progress.endsWith('ed') ? `${progress} index` : progress;
    const steady = [...(seen.term ? [term] : []), ...(seen.progress ? [index] : [])];
    const lacking = [
      ...(seen.term ? [] : [this.checksTerms ? pluralOf(term) : `current ${pluralOf(term)}`]),
      ...(seen.progress ? [] : [`rising ${index}`]),
    ].join(' and no ');
    if (steady.length === 0) return notChecked(`the nodes report no ${lacking}`);
    const except = seen.fallAtRestart ? ' except as a restart allows' : '';
    const led = seen.term && this.firstLeaders.size > 0 && !seen.sharedTerm;
    const leaders = led ? `, and no ${term} had two ${pluralOf(leader)}` : '';
    const unchecked = lacking === '' ? '' : ` They report no ${lacking} to check.`;
    return {
      summary: `By the nodes' own reports, no ${steady.join(' or ')} decreased${except}${leaders}.${unchecked}`,
    };
  }

  private observeFault({ fault }: FaultEvent): void {
    const isCrash = hasTrait(fault.kind, 'may-crash');
    for (const node of 'nodes' in fault ? fault.nodes : []) {
      const reports = this.reportsOf(node);
      if (fault.kind === 'upgrade') this.explainFalls(reports);
      if (fault.kind === 'remove-member')
        Object.assign(reports, { term: undefined, lower: undefined, progress: undefined });
      if (isCrash) Object.assign(reports, { restarted: true, leadership: undefined, leads: false });
    }
  }

  /** Forgets the falls that a restart explains. */
  private explainFalls(reports: Reports): void {
    for (const [kind, fall] of reports.pendingFalls) {
      fall.restarted = true;
      this.seen.fallAtRestart = true;
      if (fall.mayRestart) reports.pendingFalls.delete(kind);
    }
    reports.restarted = true;
    reports.leadership = undefined;
  }

  private observeStatus({ node, status, timeUs }: StatusEvent): void {
    const reports = this.reportsOf(node);
    if (!this.mayForget) this.logs.observe(node, status, timeUs);
    if (!status.up) {
      reports.leadership = undefined;
      return;
    }
    this.reports++;
    this.digests.observeVersion(node, status.version);
    const digests = digestsIn(status.applied);
    if (digests.length > 0) this.digests.observe(node, digests, timeUs);
    this.configurations.observe(node, status.members, timeUs);
    this.observeElections(node, reports, status);
    const { term, commitIndex } = this.withoutBlanks(reports, status);
    const own = this.faults.timeline.inForce.filter(({ fault }) => 'nodes' in fault && fault.nodes.includes(node));
    const isMember = !own.some(({ fault }) => fault.kind === 'remove-member');
    if (term !== undefined && this.checksTerms && isMember) this.observeTerm(node, reports, term, status, timeUs);
    if (commitIndex !== undefined && isMember) this.observeProgress(node, reports, commitIndex, term, timeUs);
    reports.hadRole ||= status.role !== undefined || status.leader !== undefined;
    this.observeLeadership(node, reports, status, timeUs);
    // Clear `restarted` only once no fault keeps the node down, because a report of the old process can still arrive
    // until then. Also wait for a complete report: a new process may not know all its fields at once.
    const isWhole =
      (term !== undefined || !reports.term) && (commitIndex !== undefined || reports.progress === undefined);
    if (isWhole && !own.some(({ fault }) => hasTrait(fault.kind, 'may-crash'))) reports.restarted = false;
  }

  private observeElections(node: NodeId, reports: Reports, { term, role, leader }: NodeStatus): void {
    this.firstTerm ??= term;
    this.hasTerms ||= term !== undefined && term !== this.firstTerm;
    const leads = role === 'leader' || leader === node;
    if (!this.hasTerms && leads && !reports.leads) this.elections++;
    reports.leads = leads;
  }

  /**
   * Returns the term and commit index, treating a 0 that only means "unknown" as absent. A restarted node that reports
   * a role may really be at 0, so its 0 is kept.
   */
  private withoutBlanks(reports: Reports, status: NodeStatus): Record<'term' | 'commitIndex', number | undefined> {
    const mayBeBlank = lacksLeader(reports, status) && (!reports.restarted || status.role === undefined);
    const known = (field: 'term' | 'commitIndex', before = 0) => {
      if (!mayBeBlank || status[field] !== 0 || before === 0) return status[field];
      this.blanks.add(field);
      return undefined;
    };
    // If the term fell at a restart, keep the next report even if it is 0, so that it can confirm the fall.
    const term = reports.lower?.restarted ? status.term : known('term', reports.term?.value);
    return { term, commitIndex: known('commitIndex', reports.progress) };
  }

  private observeProgress(
    node: NodeId,
    reports: Reports,
    value: number,
    term: number | undefined,
    timeUs: Micros,
  ): void {
    const { progress: before, restarted } = reports;
    reports.progress = value;
    const epoch = (term ?? 0) + this.elections;
    const drop = this.counter.observe(node, value, epoch, timeUs, restarted || before === undefined);
    if (reports.leads && this.hasTerms) this.counter.observeLeader(node);
    if (before === undefined || value === before) return;
    this.seen.progress = true;
    if (value > before) return;
    if (restarted) {
      this.seen.fallAtRestart = true;
      return;
    }
    const story = [
      `${node} went back from ${this.words.progress} ${before} to ${value} at ${showTime(timeUs)}`,
      `${node} reported ${before} before, and its process did not restart in between.`,
      `What is committed stays committed, so the ${this.words.progress} of a process never decreases.`,
    ];
    this.noteFall(reports, { kind: 'commit-index-fell', node, timeUs, story, mayRestart: true, drop, isBlank: false });
  }

  private observeTerm(node: NodeId, reports: Reports, value: number, status: NodeStatus, timeUs: Micros): void {
    this.terms.add(value);
    const leads = status.role === 'leader';
    const { term, lower } = reports;
    if (term) this.seen.term = true;
    reports.lower = undefined;
    if (term && value === term.value) {
      term.toUs = timeUs;
      term.led ||= leads;
      return;
    }
    if (term && value < term.value) {
      const restarted = reports.restarted || lower?.restarted === true;
      if (restarted) this.seen.fallAtRestart = true;
      if (!lower) {
        reports.lower = { value, timeUs, restarted };
        return;
      }
      // The term was on disk if the node led in it, because a leader has counted its own vote. It was also on disk if
      // the node reported it for long enough. That the latest term was too new does not excuse the loss of earlier ones.
      const forgotten = [...reports.earlierTerms.filter((each) => each.value > value), term];
      const [first = term] = forgotten;
      const led = forgotten.some((each) => each.led);
      const wasDurable = !this.mayForget && (led || term.toUs - first.fromUs >= DURABLE_AFTER_US);
      const moments = this.faults.lastMoments(node, first.fromUs, Math.max(term.toUs, this.faults.endedUs(node) ?? 0));
      if (!restarted || wasDurable) {
        const name = this.words.term;
        const when = restarted ? ', after a restart' : '';
        const story = [
          `${node} went back from ${name} ${term.value} to ${lower.value} at ${showTime(lower.timeUs)}${when}`,
          `From ${showTime(first.fromUs)} to ${showTime(term.toUs)}, ${node} reported ${name} ${first.value}${first === term ? '' : ' or later'}.`,
          `A node keeps its ${name} on disk, because a node that forgets it can vote twice in one ${name}.`,
          ...(restarted ? [APPLIED_TERM] : []),
        ];
        this.noteFall(reports, {
          kind: 'term-fell',
          node,
          timeUs,
          story,
          firstUs: lower.timeUs,
          mayRestart: !wasDurable,
          restarted,
          isBlank: value === 0 && lacksLeader(reports, status),
          ...(!led && { reported: { fromUs: first.fromUs, toUs: term.toUs, moments } }),
        });
      } else if (!this.mayForget && (value > 0 || !lacksLeader(reports, status))) {
        const name = this.words.term;
        const story = [
          `${node} had reported ${name} ${term.value}, and restarted in ${name} ${lower.value}`,
          ...describeSyncs(moments),
          `That is a violation only if the node had voted or answered in that ${name}.`,
        ];
        const lost = { story, moments, timeUs: lower.timeUs };
        if (this.lostTerms.push(lost) > 2 * MAX_LISTED) this.lostTerms.splice(MAX_LISTED, 1);
      }
    }
    const hasRisen = term !== undefined && value > term.value && !reports.restarted;
    reports.earlierTerms = hasRisen ? [...reports.earlierTerms, term].slice(-KEPT_TERMS) : [];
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
    if (term !== undefined && this.firstLeaders.rivalOf(term, leadership)) this.seen.sharedTerm = true;
    if (term !== undefined && this.checksTerms && timeUs - leadership.fromUs >= STEADY_AFTER_US) {
      const first = this.steadyLeaders.rivalOf(term, leadership);
      const leaders = first && getOrAdd(this.rivals, term, () => new Map([[first.node, first.fromUs]]));
      if (leaders && !leaders.has(node)) leaders.set(node, leadership.fromUs);
    }
    this.observeTogether(leadership);
  }

  /** Records how long this node has been the leader together with one other node, with two others, and so on. */
  private observeTogether(leadership: Leadership): void {
    const others = [...this.nodes.values()].flatMap(({ leadership: other }) =>
      other && other.node !== leadership.node && other.toUs > leadership.fromUs ? [other] : [],
    );
    if (others.length === 0) return;
    // Add the longest-serving leaders first, because they overlap with this node for the longest time.
    const leading = [leadership];
    for (const other of others.sort((left, right) => left.fromUs - right.fromUs)) {
      leading.push(other);
      const us = Math.min(...leading.map(({ toUs }) => toUs)) - Math.max(...leading.map(({ fromUs }) => fromUs));
      if (us <= (this.together.get(leading.length)?.us ?? 0)) continue;
      this.together.set(leading.length, { nodes: leading.map(({ node }) => node).sort(), us });
    }
  }

  /**
   * Stores a fall as provisional, because a restart may still explain it. The previous fall of the same kind becomes
   * final: one restart explains at most one fall of each kind.
   */
  private noteFall({ pendingFalls }: Reports, fall: Fall): void {
    const earlier = pendingFalls.get(fall.kind);
    if (earlier) this.falls.push(earlier);
    pendingFalls.set(fall.kind, fall);
  }

  private twoLeaders(term: number, leaders: ReadonlyMap<NodeId, Micros>): Anomaly {
    const { leader, term: name } = this.words;
    const times = [...leaders.values()];
    return {
      kind: 'two-leaders',
      title: `${enumerated([...leaders.keys()])} were ${leaders.size === 2 ? 'both' : 'all'} ${leader} in ${name} ${term}`,
      story: [
        ...[...leaders].map(
          ([node, timeUs]) => `${showTime(timeUs)}: ${node} claimed to be ${leader} in ${name} ${term}.`,
        ),
        `A majority elects each ${leader}, and a node votes only once per ${name}, so each ${name} has at most one ${leader}.`,
        APPLIED_TERM,
      ],
      operations: [],
      nodes: [...leaders.keys()],
      fromUs: Math.min(...times),
      toUs: Math.max(...times),
    };
  }

  private reportsOf(node: NodeId): Reports {
    const reports = getOrAdd(this.nodes, node, () => ({
      term: undefined,
      earlierTerms: [],
      lower: undefined,
      progress: undefined,
      leadership: undefined,
      leads: false,
      hadRole: false,
      restarted: false,
      pendingFalls: new Map(),
    }));
    return reports;
  }
}

function lacksLeader({ hadRole }: Reports, { role, leader }: NodeStatus): boolean {
  return leader === undefined && (role === 'candidate' || (role === undefined && hadRole));
}

function suspectOf({ kind, nodes: [node] = [], fromUs: timeUs = 0 }: Anomaly): NonNullable<CheckResult['suspect']> {
  return { timeUs, ...(node && { node }), ...(kind === ENTRIES_LOST_RULE && { lacksEntries: true }) };
}
