import type { Anomaly } from '../../../core/contracts/checker.js';
import type { MarkReason } from '../../../core/contracts/marks.js';
import { areMembers, type ReportedMembers } from '../../../core/history/reported-members.js';
import { enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { nodesOf } from '../../../core/ports/faults.js';
import type { FaultAllowances } from './node-faults.js';

/** An index counts once the process has reported the same configuration this much later, because a status is not atomic. */
const CONFIRMED_AFTER_US = 200_000;

/** A server may publish its members later than its index. So a process may take back what it has said this recently. */
const CORRECTED_WITHIN_US = 5_000_000;

/** How many stretches are remembered, and how many readings of each. */
const KEPT = { stretches: 1024, readings: 32 } as const;

interface Reading {
  readonly index: number;
  readonly timeUs: Micros;
}

/** Reports in a row in which one process had one configuration. */
interface Stretch {
  readonly node: NodeId;
  readonly restarts: number;
  /** In words. Equal configurations have equal words. */
  readonly members: string;
  readonly fromIndex: number;
  readings: Reading[];
}

/** A node's confirmed word that the cluster had these members from `fromIndex` to `index`. */
type Claim = Stretch & Reading;

interface Difference {
  readonly finding: Anomaly;
  /** Why it is no violation. */
  readonly reason: MarkReason | undefined;
}

/** Compares the members that the nodes report: a committed index has one configuration, on every node. */
export class MembershipComparer {
  private readonly stretches: Stretch[] = [];
  private readonly latest = new Map<NodeId, Stretch>();
  /** What the forgotten stretches have shown. */
  private earlier: readonly Difference[] = [];
  private hasCompared = false;

  constructor(private readonly faults: FaultAllowances) {}

  observe(node: NodeId, given: unknown, timeUs: Micros): void {
    // A new node has no voters yet, and an adapter may report 0 in place of what it does not know.
    if (!areMembers(given) || given.voters.length === 0 || given.asOfIndex <= 0) return;
    const { readings } = this.stretchOf(node, given, timeUs);
    const { inForce } = this.faults.timeline;
    if (inForce.some(({ fault }) => hasTrait(fault.kind, 'stalls') && nodesOf(fault).includes(node))) return;
    const [oldest] = readings;
    // Excused readings must not displace those that count.
    if (oldest && this.excuseFor({ node, timeUs }) && !this.excuseFor({ node, ...oldest })) return;
    if (readings.push({ index: given.asOfIndex, timeUs }) > KEPT.readings) readings.shift();
  }

  /** The first difference for each reason, and the first without one. */
  differences(): Difference[] {
    const found = [...this.earlier];
    const claims = this.stretches.flatMap((stretch) => this.claimOf(stretch) ?? []);
    let open: Claim[] = [];
    for (const claim of claims.sort((left, right) => left.fromIndex - right.fromIndex)) {
      open = open.filter(({ index }) => index >= claim.fromIndex);
      this.hasCompared ||= open.length > 0;
      for (const other of open.filter(({ members }) => members !== claim.members)) {
        const reason = this.excuseFor(claim) ?? this.excuseFor(other);
        if (found.every((each) => each.reason !== reason)) found.push({ finding: findingOf(other, claim), reason });
      }
      open.push(claim);
    }
    return found;
  }

  /** What was compared, for a valid result. Empty if no node reports its members. */
  notes(): string[] {
    if (this.latest.size === 0 || this.differences().length > 0) return [];
    return this.hasCompared
      ? ['The nodes agreed on the members.']
      : ['The members were not compared: no two nodes confirmed them for the same index.'];
  }

  private stretchOf(node: NodeId, given: ReportedMembers, nowUs: Micros): Stretch {
    const { stretches } = this;
    const members = describeMembers(given);
    const fromIndex = given.sinceIndex ?? given.asOfIndex;
    const restarts = this.faults.restartsOf(node);
    const before = this.latest.get(node);
    if (before?.restarts === restarts) {
      if (before.members === members && before.fromIndex === fromIndex) return before;
      const isCorrected = ({ index, timeUs }: Reading) => index >= fromIndex && nowUs - timeUs < CORRECTED_WITHIN_US;
      if (before.members !== members) before.readings = before.readings.filter((each) => !isCorrected(each));
    }
    if (stretches.length >= KEPT.stretches) this.forgetOlderHalf();
    const stretch = { node, restarts, members, fromIndex, readings: [] };
    this.latest.set(node, stretch);
    stretches.push(stretch);
    return stretch;
  }

  private forgetOlderHalf(): void {
    const { stretches, latest } = this;
    this.earlier = this.differences();
    const older = stretches.splice(0, KEPT.stretches / 2);
    stretches.push(...older.filter((each) => latest.get(each.node) === each));
  }

  /** It is worked out at each call, because a fault's event is recorded only after the fault has taken effect. */
  private claimOf(stretch: Stretch): Claim | undefined {
    const { faults } = this;
    const { node, readings, fromIndex } = stretch;
    const isConfirmed = ({ index, timeUs: fromUs }: Reading): boolean => {
      const toUs = readings.find(({ timeUs }) => timeUs >= fromUs + CONFIRMED_AFTER_US)?.timeUs;
      if (index < fromIndex || toUs === undefined) return false;
      const wasStalled = faults.timeline.had({ trait: 'stalls', node, fromUs, toUs });
      return !wasStalled && faults.longestFreeUs(node, fromUs, toUs) >= CONFIRMED_AFTER_US;
    };
    const confirmed =
      readings.findLast((each) => !this.excuseFor({ node, ...each }) && isConfirmed(each)) ??
      readings.findLast(isConfirmed);
    return confirmed && { ...stretch, ...confirmed };
  }

  private excuseFor({ node, timeUs }: Pick<Claim, 'node' | 'timeUs'>): MarkReason | undefined {
    const { faults } = this;
    return faults.excuse('alters-state', node, timeUs) ?? (faults.mayHaveLost(timeUs) ? 'lossy-design' : undefined);
  }
}

function describeMembers({ voters, oldVoters, learners }: ReportedMembers): string {
  const lists = Object.entries({ voters, 'old voters': oldVoters, learners });
  return enumerated(
    lists.flatMap(([name, ids]) => (ids?.length ? `the ${name} {${ids.map(String).sort().join(', ')}}` : [])),
  );
}

/** @param later begins at the higher index */
function findingOf(earlier: Claim, later: Claim): Anomaly {
  const pair = [earlier, later].sort((left, right) => left.timeUs - right.timeUs);
  const nodes = [...new Set(pair.map(({ node }) => node))].sort();
  const knownUs = Math.max(earlier.timeUs, later.timeUs);
  const told = pair.map(({ node, members, fromIndex, index, timeUs }) => {
    const at = fromIndex === index ? `at index ${index}` : `from index ${fromIndex} to ${index}`;
    return `${showTime(timeUs)}: ${node} had ${members} ${at}, and confirmed that when asked again.`;
  });
  return {
    kind: 'members-differ',
    title: `${enumerated(nodes)} had different members at index ${later.fromIndex}${nodes.length > 1 ? '' : ' at different times'}`,
    story: [
      ...told,
      'The committed entries determine the members. Nodes that disagree on them can form two quorums that share no node.',
    ],
    operations: [],
    nodes,
    fromUs: knownUs,
    toUs: knownUs,
  };
}
