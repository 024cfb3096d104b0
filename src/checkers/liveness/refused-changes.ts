import type { Anomaly, CheckResult, Period } from '../../core/contracts/checker.js';
import { beganUsOf, type FaultEvent, type RunEvent } from '../../core/history/events.js';
import type { FaultSpan } from '../../core/history/timeline.js';
import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { nodesOf } from '../../core/ports/faults.js';
import { HEALTHY_REFUSAL_MS, LONGEST_REFUSAL_MS } from '../../core/ports/membership.js';
import type { FinalRefusal, RefusalPeriod } from '../../core/ports/probe.js';
import { type HealthTracker, LONGEST_AFTERMATH_US } from './health.js';
import { MEMBERSHIP_CHECK } from './membership-changes.js';
import type { QuorumRule } from './quorum.js';

/** A node lags if it lacks a commit that a leader reported at least this long ago. */
const LAG_US = usFromMs(2000);

/**
 * Finds the changes of members that a leader kept refusing without a reason. A system's policy may be strict, so it judges
 * only the refusals that the adapter has marked:
 *
 * - with `needsOnlyQuorum`, while nodes were down, although a quorum ran even without the changed node;
 * - with that or `needsHealthyMembers`, until the harness gave up, although all members were healthy.
 */
export class RefusedMemberChanges {
  /** The statuses of nodes that were down, knew no leader, or waited for TCP. */
  private readonly troubles: { readonly node: NodeId; readonly timeUs: Micros }[] = [];
  /** The statuses of nodes that lagged. A leader may count such a node as unhealthy. */
  private readonly lags: { readonly node: NodeId; readonly timeUs: Micros }[] = [];
  /** The commit index that a leader reported at `timeUs`, and the one at least {@link LAG_US} before. */
  private commits = { timeUs: 0, index: 0, earlier: 0 };
  /** From this time on, a node may be unhealthy without a fault. */
  private unhealthyUs: Micros = Number.POSITIVE_INFINITY;

  /** @param virtualTime in real time, only the refusals of a wholly healthy cluster are judged */
  constructor(
    private readonly health: HealthTracker,
    private readonly cluster: QuorumRule,
    private readonly virtualTime: boolean,
  ) {}

  observe(event: RunEvent): void {
    const { whyUnhealthy, traitors, forgetful, tcp } = this.health;
    if (whyUnhealthy || traitors.size + forgetful.size > 0) this.unhealthyUs = Math.min(this.unhealthyUs, event.timeUs);
    if (event.kind !== 'status') return;
    const { node, status, timeUs } = event;
    const isLed = status.up && (status.role === 'leader' || status.leader !== undefined);
    if (!isLed || tcp.untilUs > timeUs) this.troubles.push({ node, timeUs });
    const { commitIndex: index } = status;
    if (index === undefined) return;
    if (index < this.commits.earlier) this.lags.push({ node, timeUs });
    if (status.role === 'leader' && timeUs >= this.commits.timeUs + LAG_US)
      this.commits = { timeUs, index, earlier: this.commits.index };
  }

  get anomalies(): Anomaly[] {
    return this.health.timeline.faults({ kind: 'remove-member' }).flatMap((change) => {
      const events = change.heal ? [change.inject, change.heal] : [change.inject];
      const whileDown = (this.virtualTime ? events : [])
        .flatMap(({ probe }) => probe.refusals ?? [])
        .flatMap((refusals) => this.partsOf(refusals).flatMap((part) => this.judge(change, { ...refusals, ...part })));
      // The heal repeats a refused removal, which is no second violation.
      const whileHealthy = events.flatMap((event) =>
        (event.probe.finalRefusals ?? []).flatMap((refusal) => this.judgeFinal(change, event, refusal)),
      );
      return [...whileDown, ...whileHealthy.slice(0, 1)];
    });
  }

  /** Adds the findings to the result of `membership`, which a run without a limit for changes lacks. */
  addTo(checks: readonly CheckResult[]): readonly CheckResult[] {
    const { anomalies } = this;
    if (anomalies.length === 0) return checks;
    const own = checks.find(({ checker }) => checker === MEMBERSHIP_CHECK);
    const all = [...(own?.anomalies ?? []), ...anomalies];
    const result: CheckResult = {
      checker: MEMBERSHIP_CHECK,
      verdict: 'invalid',
      summary: `${all[0]?.title}.`,
      anomalies: all,
      facts: own?.facts ?? {},
      ...(own?.properties && { properties: own.properties }),
    };
    return own ? checks.with(checks.indexOf(own), result) : [...checks, result];
  }

  /** The long parts of a period in which no injection or heal began or ended. */
  private partsOf({ fromUs, toUs }: Period): Period[] {
    const inner = this.health.timeline.spans
      .flatMap(({ inject, heal = inject }) => [inject, heal].flatMap((event) => [beganUsOf(event), event.timeUs]))
      .filter((timeUs) => fromUs < timeUs && timeUs < toUs)
      .sort((left, right) => left - right);
    return [fromUs, ...inner]
      .map((timeUs, index) => ({ fromUs: timeUs + 1, toUs: (inner[index] ?? toUs) - 1 }))
      .filter((part) => part.toUs - part.fromUs >= usFromMs(LONGEST_REFUSAL_MS) && part.toUs < this.unhealthyUs);
  }

  private judge(change: FaultSpan, { leader, fromUs, toUs, detail }: RefusalPeriod): Anomaly[] {
    const { nodes, quorum } = this.cluster;
    const others = this.health.timeline.faults({ fromUs, toUs }).filter((span) => span !== change);
    const changed = nodesOf(change.fault);
    const down = others.flatMap(({ fault }) => nodesOf(fault));
    const areOnlyDown =
      others.every(({ fault }) => hasTrait(fault.kind, 'kills')) && down.every((node) => nodes.includes(node));
    if (down.length === 0 || !areOnlyDown || changed.length > 1) return [];
    const troubled = this.troubles.filter(({ timeUs }) => fromUs <= timeUs && timeUs <= toUs).map(({ node }) => node);
    const unhealthy = new Set([...down, ...troubled]);
    const healthy = nodes.filter((node) => !unhealthy.has(node) && !changed.includes(node));
    if (healthy.length < quorum || unhealthy.has(leader)) return [];
    const wereDown = `${enumerated(down)} ${down.length === 1 ? 'was' : 'were'} down`;
    return [
      {
        kind: 'change-refused',
        title: `${leader} refused to change the membership of ${changed[0]} while ${wereDown}, although a quorum would have remained`,
        story: [
          `From ${showTime(fromUs)} on, ${wereDown}, and no other fault was active. ${enumerated(healthy)} were healthy, which is a quorum with or without ${changed[0]}.`,
          `${leader} refused every request for ${formatDuration(toUs - fromUs)} (${detail}).`,
        ],
        operations: [],
        nodes: [...new Set([leader, ...changed, ...down])],
        fromUs,
        toUs: fromUs,
        waited: { fromUs, toUs },
      },
    ];
  }

  private judgeFinal(change: FaultSpan, event: FaultEvent, refusal: FinalRefusal): Anomaly[] {
    const { health } = this;
    const { leader, node, detail } = refusal;
    const outsiders = outsidersDuring(event, refusal);
    const members = this.cluster.nodes.filter((each) => !outsiders.includes(each));
    const disturbances: Period[] = [
      ...health.timeline.spans.filter((span) => span !== change).map(withAftermath),
      ...[...this.troubles, ...this.lags]
        .filter((trouble) => members.includes(trouble.node))
        .map(({ timeUs }) => ({ fromUs: timeUs, toUs: timeUs })),
      { fromUs: this.unhealthyUs, toUs: Number.POSITIVE_INFINITY },
    ];
    const calm = gapsIn(refusal, disturbances).find(
      (gap) => health.usableUs(gap.fromUs, gap.toUs) >= usFromMs(HEALTHY_REFUSAL_MS),
    );
    if (!calm) return [];
    const { fromUs, toUs } = calm;
    return [
      {
        kind: 'refused-while-healthy',
        title: `${leader} kept refusing to ${refusal.change} ${node}, although all members were healthy`,
        story: [
          `From ${showTime(fromUs)} on, no other fault was active, and ${enumerated(members)} ran, knew their leader and kept up with it.`,
          `${leader} refused every request for ${formatDuration(toUs - fromUs)} (${detail}).`,
          `${showTime(event.timeUs)}: Assay gave the change up.`,
        ],
        circumstances: { reports: `The last attempt ended at ${showTime(refusal.toUs)} (${detail}).` },
        operations: [],
        nodes: [...new Set([leader, node])],
        fromUs,
        toUs: fromUs,
        waited: calm,
      },
    ];
  }
}

/** The changed nodes that were no members throughout a refusal, and so may be down. */
function outsidersDuring({ phase, fault, probe }: FaultEvent, { fromUs, toUs }: Period): readonly NodeId[] {
  const refused = (probe.finalRefusals ?? []).filter((each) => each.fromUs < toUs && fromUs < each.toUs);
  const onlyRemoves = phase === 'inject' && fault.kind === 'remove-member' && !fault.staysAt;
  return nodesOf(fault).filter((node) => {
    const own = refused.find((each) => each.node === node);
    return own ? own.change === 'add' : onlyRemoves;
  });
}

/** A fault may have effects for as long again as it lasted, because TCP and the nodes have backed off. */
function withAftermath({ fromUs, toUs }: Period): Period {
  return { fromUs, toUs: toUs + Math.min(toUs - fromUs, LONGEST_AFTERMATH_US) };
}

/** The parts of a period that none of the others overlaps. */
function gapsIn({ fromUs, toUs }: Period, others: readonly Period[]): Period[] {
  const gaps: Period[] = [];
  let freeUs = fromUs;
  const inner = others.filter((other) => other.fromUs < toUs).sort((left, right) => left.fromUs - right.fromUs);
  for (const other of [...inner, { fromUs: toUs, toUs }]) {
    if (other.fromUs > freeUs) gaps.push({ fromUs: freeUs, toUs: other.fromUs });
    freeUs = Math.max(freeUs, other.toUs);
  }
  return gaps;
}
