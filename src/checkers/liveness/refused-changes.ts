import type { Anomaly, CheckResult, Period } from '../../core/contracts/checker.js';
import { beganUsOf, type RunEvent } from '../../core/history/events.js';
import type { FaultSpan } from '../../core/history/timeline.js';
import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { nodesOf } from '../../core/ports/faults.js';
import { LONGEST_REFUSAL_MS } from '../../core/ports/membership.js';
import type { RefusalPeriod } from '../../core/ports/probe.js';
import type { HealthTracker } from './health.js';
import { MEMBERSHIP_CHECK } from './membership-changes.js';
import type { QuorumRule } from './quorum.js';

/**
 * Finds the changes of members that a leader kept refusing while nodes were down, although a quorum ran even without the
 * changed node. It judges only refusals with `needsOnlyQuorum`, because a system's policy may be stricter.
 */
export class RefusedMemberChanges {
  /** The statuses of nodes that were down, knew no leader, or waited for TCP. */
  private readonly troubles: { readonly node: NodeId; readonly timeUs: Micros }[] = [];
  /** From this time on, a node may be unhealthy without a fault. */
  private unhealthyUs: Micros = Number.POSITIVE_INFINITY;

  constructor(
    private readonly health: HealthTracker,
    private readonly cluster: QuorumRule,
  ) {}

  observe(event: RunEvent): void {
    const { whyUnhealthy, traitors, forgetful, tcp } = this.health;
    if (whyUnhealthy || traitors.size + forgetful.size > 0) this.unhealthyUs = Math.min(this.unhealthyUs, event.timeUs);
    if (event.kind !== 'status') return;
    const { node, status, timeUs } = event;
    const isLed = status.up && (status.role === 'leader' || status.leader !== undefined);
    if (!isLed || tcp.untilUs > timeUs) this.troubles.push({ node, timeUs });
  }

  get anomalies(): Anomaly[] {
    return this.health.timeline
      .faults({ kind: 'remove-member' })
      .flatMap((change) =>
        [change.inject, change.heal]
          .flatMap((event) => event?.probe.refusals ?? [])
          .flatMap((refusals) =>
            this.partsOf(refusals).flatMap((part) => this.judge(change, { ...refusals, ...part })),
          ),
      );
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
          `${leader} refused every request for ${formatDuration(toUs - fromUs)} (${rewordForUsers(detail)}).`,
        ],
        operations: [],
        nodes: [...new Set([leader, ...changed, ...down])],
        fromUs,
        toUs: fromUs,
        waited: { fromUs, toUs },
      },
    ];
  }
}
