import type { Anomaly, MarkedFinding } from '../../../core/contracts/checker.js';
import type { MarkReason } from '../../../core/contracts/marks.js';
import type { NodeStatus } from '../../../core/history/events.js';
import type { FaultSpan } from '../../../core/history/timeline.js';
import { enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { nodesOf } from '../../../core/ports/faults.js';
import { describeSyncs, type FaultAllowances, findingAt, type LastMoments } from './node-faults.js';

export const ENTRIES_LOST_RULE = 'committed-entries-lost';

/** How many reports of a node's progress, and how many returns with less, are remembered. */
const KEPT = 64;

export interface ClusterQuorum {
  readonly nodes: readonly NodeId[];
  /** Any so many nodes can serve without the others. All nodes, if the system promises no fewer. */
  readonly quorum: number;
  /** Whether `quorum` is only assumed, and holds only if every node has a vote. Default: false. */
  readonly mayHaveNonVoters?: boolean;
}

/** The highest index that a node both had in its log and knew to be committed. */
interface Progress {
  readonly index: number;
  readonly timeUs: Micros;
  readonly restarts: number;
  /** A time at which no log was known to reach this index. */
  readonly unwrittenUs: Micros;
}

interface Log {
  /** Oldest first. */
  readonly rises: Progress[];
  /** When the node last answered, or failed to. What it says next is newer than that. */
  answeredUs: Micros;
  latest: End | undefined;
  /** Its latest return with less, until its log is as long again. */
  open: Setback | undefined;
}

/** Where a node's log ended at some time after `askedUs`. */
interface End {
  readonly node: NodeId;
  readonly lastIndex: number;
  readonly askedUs: Micros;
  readonly timeUs: Micros;
  readonly isSure: boolean;
}

interface Setback {
  readonly had: Progress;
  /** They begin when the node first reported an entry that it has lost. */
  readonly moments: LastMoments;
  readonly end: End;
  /** A quorum of nodes that lacked a committed entry. */
  lacking?: readonly End[];
}

/**
 * Finds the nodes that return from a restart without entries that they had reported as committed.
 *
 * One such node proves nothing: it may know of a commit before its own disk has the entry. But nodes that can serve
 * without the others must have each committed entry among them. That holds however the system counts votes and copies.
 */
export class LostEntriesCheck {
  private readonly logs = new Map<NodeId, Log>();
  private readonly setbacks: Setback[] = [];
  /** The nodes that have led or campaigned, which only voters do. */
  private readonly voters = new Set<NodeId>();
  /** The latest reports that were longer than any before. */
  private readonly longest: End[] = [];
  /** The first fall of `lastIndex` below the commit index without a restart. It then seems to count something else. */
  oddFall: Anomaly | undefined;
  /** Whether both have fallen together without a restart. The rule for the commit index reports that. */
  wasTruncated = false;
  /** Whether a log has reached beyond its node's commit index. Until then, `lastIndex` may be the applied index. */
  private wasAhead = false;

  constructor(
    private readonly cluster: ClusterQuorum,
    private readonly faults: FaultAllowances,
  ) {}

  observe(node: NodeId, status: NodeStatus, timeUs: Micros): void {
    const log = getOrAdd(this.logs, node, () => ({ rises: [], answeredUs: 0, latest: undefined, open: undefined }));
    const askedUs = log.answeredUs;
    log.answeredUs = timeUs;
    const { lastIndex, commitIndex = 0 } = status;
    const voter = status.role === 'leader' || status.role === 'candidate' ? node : status.leader;
    if (voter !== undefined && !this.voters.has(voter) && !this.faults.mayHaveChanged(timeUs)) this.voters.add(voter);
    if (!status.up || typeof lastIndex !== 'number') return;
    this.wasAhead ||= lastIndex > (status.commitIndex ?? lastIndex);
    // A server that is starting may not have read all of its log yet.
    const takesPart = status.leader !== undefined || status.role === 'leader' || status.role === 'candidate';
    const isSteady = lastIndex > 0 && lastIndex === log.latest?.lastIndex;
    // A log that ends before the node's own commit index may be counted in another way.
    const end = { node, lastIndex, askedUs, timeUs, isSure: (takesPart || isSteady) && lastIndex >= commitIndex };
    const restarts = this.faults.restartsOf(node);
    const had = log.rises.at(-1);
    if (had && lastIndex < had.index) {
      const isExcused = this.excuseOf({ had, end }) !== undefined;
      const isRunning = restarts === had.restarts && status.role !== undefined && status.commitIndex === 0;
      if (lastIndex === 0 && !takesPart && !isExcused && !isRunning) return;
      const title = `the log of ${node} ended at index ${lastIndex}, below its commit index ${had.index}, without a restart`;
      if (isExcused || restarts > had.restarts) this.setBack(log, had, end);
      else if (lastIndex < (status.commitIndex ?? Infinity))
        this.oddFall ??= findingAt(ENTRIES_LOST_RULE, node, timeUs, [title]);
      else this.wasTruncated = true;
      log.rises.length = 0;
    }
    if (lastIndex > (this.longest.at(-1)?.lastIndex ?? 0) && this.longest.push(end) > KEPT) this.longest.shift();
    log.latest = end;
    if (log.open && lastIndex >= log.open.had.index) log.open = undefined;
    const index = Math.min(lastIndex, commitIndex);
    const unwrittenUs = this.longest.findLast((each) => each.lastIndex < index)?.askedUs ?? 0;
    if (index > (log.rises.at(-1)?.index ?? 0) && log.rises.push({ index, timeUs, restarts, unwrittenUs }) > KEPT)
      log.rises.shift();
    this.countLacking();
  }

  /** The nodes that have returned with less. */
  nodes(): NodeId[] {
    return this.standing().map(({ end }) => end.node);
  }

  /** One for each loss. The nodes that lacked entries at the same time share it. */
  anomalies(): Anomaly[] {
    const proven = this.standing().filter((each) => this.isProven(each));
    const isNew = ({ had }: Setback, index: number) => had.timeUs >= (proven[index - 1]?.end.timeUs ?? 0);
    return proven.filter(isNew).map((each) => this.anomalyOf(each));
  }

  /** The returns with less that are excused or unproven. */
  marked(): MarkedFinding[] {
    const marked = this.setbacks.flatMap((setback): MarkedFinding[] => {
      const { node, timeUs } = setback.end;
      const excuse = this.excuseOf(setback) ?? (this.oddFall && 'odd-status');
      if (!excuse && this.isProven(setback)) return [];
      const reason = excuse ?? this.faults.reasonForLoss(setback.moments, timeUs);
      const story = [
        returned(setback),
        ...describeSyncs(setback.moments),
        'That is a violation only if the node had acknowledged the missing entries.',
      ];
      return [{ ...findingAt(ENTRIES_LOST_RULE, node, timeUs, story), reason }];
    });
    return this.oddFall ? [{ ...this.oddFall, reason: 'odd-status' }, ...marked] : marked;
  }

  private setBack(log: Log, had: Progress, end: End): void {
    const sinceUs = log.rises.find(({ index }) => index > end.lastIndex)?.timeUs ?? had.timeUs;
    const endedUs = this.faults.endedUs(end.node) ?? end.timeUs;
    log.open = { had, moments: this.faults.lastMoments(end.node, sinceUs, endedUs), end };
    this.setbacks.push(log.open);
    const spare = this.setbacks.findIndex(({ lacking }, index) => index >= KEPT / 2 && !lacking);
    if (this.setbacks.length > KEPT) this.setbacks.splice(spare, 1);
  }

  private countLacking(): void {
    const { nodes, quorum } = this.cluster;
    for (const { open, latest } of this.logs.values()) {
      if (!open || open.lacking || !latest?.isSure) continue;
      const lacking = [...this.logs.values()].flatMap(({ latest: end, rises, open: own }) => {
        // A node that has never had an entry may be no member of this group.
        const counts = end?.isSure && (own || rises.length > 0);
        return counts && end.askedUs >= open.had.timeUs && end.lastIndex < open.had.index ? [end] : [];
      });
      // Some protocols let a node return empty, and get its log from the others before it takes part again.
      const stored = lacking.filter(({ lastIndex }) => lastIndex > 0);
      if (nodes.length > 0 && (stored.length >= quorum || lacking.length === nodes.length)) open.lacking = lacking;
    }
  }

  /** The setbacks that no fault excuses. That is decided late, because a fault is recorded after it has taken effect. */
  private standing(): Setback[] {
    return this.oddFall ? [] : this.setbacks.filter((each) => !this.excuseOf(each));
  }

  private excuseOf({ had, end }: Pick<Setback, 'had' | 'end'>): MarkReason | undefined {
    return this.faults.excuse('loses-data', end.node, had.timeUs, end.timeUs);
  }

  private isProven({ had, lacking }: Setback): boolean {
    if (!lacking || !this.wasAhead) return false;
    // If only the known voters among them have a vote, the other nodes may be a majority.
    const { nodes, mayHaveNonVoters } = this.cluster;
    const voters = lacking.filter(({ node }) => this.voters.has(node));
    if (mayHaveNonVoters && voters.length < nodes.length - lacking.length) return false;
    const untilUs = Math.max(...lacking.map(({ timeUs }) => timeUs));
    const { timeline } = this.faults;
    const mayHaveTakenEntry = ({ fault, toUs }: FaultSpan) =>
      // A node that restarts with damaged files may help to elect a leader that lacks the entry.
      (hasTrait(fault.kind, 'restarts') || lacking.some(({ node }) => nodesOf(fault).includes(node))) &&
      // Dropped pages leave a hole in the log, which only a later power failure shows.
      (toUs >= had.unwrittenUs || ('dropsPages' in fault && fault.dropsPages));
    if (timeline.faults({ trait: 'breaks-disk', toUs: untilUs }).some(mayHaveTakenEntry)) return false;
    return (
      untilUs < timeline.firstTraitorUs && !this.faults.mayHaveChanged(untilUs) && !this.faults.mayHaveLost(untilUs)
    );
  }

  private anomalyOf(setback: Setback): Anomaly {
    const { had, end, moments, lacking = [] } = setback;
    const others = lacking.filter(({ node }) => node !== end.node);
    const too = others.length > 0 ? `, and ${enumerated(others.map(({ node }) => node))} lacked that entry too` : '';
    return {
      kind: ENTRIES_LOST_RULE,
      title: `${returned(setback)}${too}`,
      story: [
        `${showTime(had.timeUs)}: ${end.node} reported that index ${had.index} was committed.`,
        `${showTime(moments.toUs)}: its process was ended.`,
        ...[end, ...others].map(
          ({ node, timeUs, lastIndex }) => `${showTime(timeUs)}: the log of ${node} ended at index ${lastIndex}.`,
        ),
        `Any ${this.cluster.quorum} of the ${this.cluster.nodes.length} nodes can serve on their own, so each such group must include a node that has each committed entry.`,
      ],
      operations: [],
      nodes: [end, ...others].map(({ node }) => node),
      fromUs: end.timeUs,
      toUs: Math.max(end.timeUs, ...lacking.map(({ timeUs }) => timeUs)),
    };
  }
}

function returned({ had, end }: Setback): string {
  return `${end.node} had reported the commit index ${had.index}, and restarted with a log that ended at index ${end.lastIndex}`;
}
