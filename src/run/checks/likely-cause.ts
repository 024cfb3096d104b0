import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { type Anomaly, type CheckResult, LIKELY_CAUSE } from '../../core/contracts/checker.js';
import { toleranceOf } from '../../core/contracts/tolerance.js';
import type { FaultEvent, ProcessId, RunEvent } from '../../core/history/events.js';
import { Timeline } from '../../core/history/timeline.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { type NodeId, nodeIdsOfRun, sortNodeIds } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { type Fault, nodesOf } from '../../core/ports/faults.js';
import { provenAtUs } from '../../results/verdict/findings.js';
import { makesFaulty } from '../plan/most-faulty.js';
import type { RunPlan } from '../plan/plan-run.js';

interface Blame {
  readonly timeUs: Micros;
  readonly blame: string;
}

/**
 * Names a fault that the system is known not to survive, if the user injected it and clients then saw a violation. More
 * faulty nodes than the system tolerates may explain any violation, and a client that believes a traitor may explain its own.
 */
export class KnownWeaknessHint {
  private weakness: Blame | undefined;
  private excess: Blame | undefined;
  private readonly faulty = new Set<NodeId>();
  private readonly promised: ReturnType<typeof toleranceOf>;
  private readonly timeline = new Timeline();
  private readonly invokedUs = new Map<ProcessId, Micros>();
  /** The traitor that has answered an operation, by the operation's process and time. */
  private readonly answerers = new Map<string, NodeId>();

  constructor(private readonly plan: Pick<RunPlan, 'system' | 'systemOptions' | 'options'>) {
    this.promised = toleranceOf(plan.system, plan.systemOptions, plan.options.nodes);
  }

  observe(event: RunEvent): void {
    if (event.kind === 'fault') this.observeFault(event);
    else if (!this.promised) return;
    else if (event.kind === 'note') this.timeline.observe(event);
    else if (event.kind === 'invoke') this.invokedUs.set(event.process, event.timeUs);
    else if ((event.kind === 'ok' || event.kind === 'fail') && event.node && this.timeline.isCopied(event.node))
      this.answerers.set(`${event.process} ${this.invokedUs.get(event.process)}`, event.node);
  }

  private observeFault({ fault, timeUs, beganUs = timeUs }: FaultEvent): void {
    const since = (blame: string | undefined) => (blame === undefined ? undefined : { timeUs: beganUs, blame });
    this.weakness ??= since(this.plan.system.mayFailUnder?.(this.plan.systemOptions)[fault.kind]?.blame);
    this.excess ??= since(this.excessAfter(fault));
  }

  addTo(checks: CheckResult[]): CheckResult[] {
    const all = checks.flatMap(({ anomalies }) => anomalies);
    const first = this.excess ?? this.weakness ?? this.believed(checks);
    const seen = this.excess ? all : all.filter(({ operations }) => operations.length > 0);
    if (!first || seen.some((anomaly) => provenAtUs(anomaly) < first.timeUs)) return checks;
    const blamed = checks.find(
      ({ verdict, anomalies }) => verdict === 'invalid' && anomalies.some((each) => seen.includes(each)),
    );
    return checks.map((check) =>
      check === blamed ? { ...check, facts: { ...check.facts, [LIKELY_CAUSE]: first.blame } } : check,
    );
  }

  /** The clients' answers are judged whoever gave them. If nothing else is wrong, the adapter's client may be too trusting. */
  private believed(checks: readonly CheckResult[]): Blame | undefined {
    const safety = checks.filter(({ checker }) => !LIVENESS_CHECKS.includes(checker));
    const traitorsIn = ({ operations }: Anomaly) =>
      operations.flatMap(({ process, invokeUs }) => this.answerers.get(`${process} ${invokeUs}`) ?? []);
    const traitors = safety.flatMap(({ anomalies }) => anomalies).map(traitorsIn);
    const [node] = traitors.flat();
    if (node === undefined || traitors.some((each) => each.length === 0)) return undefined;
    const blame = `The traitor ${node} answered one of these operations. If the client trusts a single node, that explains the violation. The client must wait for enough matching answers.`;
    return { timeUs: 0, blame };
  }

  private excessAfter(fault: Fault): string | undefined {
    const { promised, faulty, plan } = this;
    const { name } = plan.system;
    if (!promised)
      return fault.kind === 'byzantine'
        ? `The traitors may be the cause: ${name} does not promise to tolerate any.`
        : undefined;
    if (!makesFaulty(fault.kind, promised.durable)) return undefined;
    for (const node of nodesOf(fault)) if (nodeIdsOfRun(plan.options).includes(node)) faulty.add(node);
    if (faulty.size <= promised.traitors) return undefined;
    const crashes = promised.durable ? '' : ', and a node that has crashed counts as a traitor';
    return `Too many faulty nodes may be the cause (${enumerated(sortNodeIds(faulty))}): ${name} tolerates ${count(promised.traitors, 'traitor')}${crashes}.`;
  }
}
