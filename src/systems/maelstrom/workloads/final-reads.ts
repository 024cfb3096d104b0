import {
  type Anomaly,
  afterFinalReads,
  type Checker,
  type CheckResult,
  durationMs,
  FINAL_READ,
  type Micros,
  type NodeId,
  type OperationRef,
  type RunEvent,
  Timeline,
  usFromMs,
  type WorkloadRun,
} from 'assay/plugin';

/**
 * The option for the quiet period before the final reads. A hunt must not vary it: after a shorter period, even correct
 * nodes may not have converged.
 */
export const QUIET_PERIOD_OPTION = durationMs(10_000)
  .meta({ unit: 'ms', drawn: false })
  .describe('how long clients wait before the final reads, so that the nodes can converge');

/** The anomalies that final reads show if the nodes have not converged. */
const UNCONVERGED: readonly string[] = ['lost-element', 'impossible-sum'];

/** If the nodes got at least this fraction of the quiet period, a failure to converge is not excused. */
const LEAST_REST = 0.8;

/**
 * The ending of a workload that requires only convergence: a quiet period, and then a read on every node.
 *
 * @param newChecker creates the checker, which sees these reads as final reads
 */
export function finalReadsAfterQuiet(
  restMs: number,
  nodes: readonly NodeId[],
  newChecker: () => Checker,
): Pick<WorkloadRun, 'quietMs' | 'finalReads' | 'checkers'> {
  return {
    quietMs: () => restMs,
    finalReads: () => nodes.map((node) => ({ f: 'read', node })),
    checkers: () => [afterFinalReads(new OnEveryNode(newChecker(), nodes, usFromMs(restMs)))],
  };
}

/**
 * Wraps a checker so that its result names the node of a wrong final read, and is valid only if every honest node answered
 * its final read.
 */
class OnEveryNode implements Checker {
  readonly name: string;
  readonly reads = 'history';
  readonly class = 'needs-end';
  private isFinal = false;
  /** The actual quiet period: from the last request of the load to the final reads. */
  private readonly rest = { fromUs: 0, toUs: 0 };
  private readonly invokedUs = new Map<number, number>();
  private readonly answered = new Map<NodeId, OperationRef>();
  private readonly timeline = new Timeline();

  constructor(
    private readonly checker: Checker,
    private readonly nodes: readonly NodeId[],
    private readonly restUs: Micros,
  ) {
    this.name = checker.name;
  }

  observe(event: RunEvent): void {
    if (!this.isFinal) this.rest['f' in event ? 'fromUs' : 'toUs'] = event.timeUs;
    this.timeline.observe(event);
    if (event.kind === 'phase') this.isFinal ||= event.phase === 'final';
    if (!this.isFinal || !('f' in event) || event.f !== 'read') {
      this.checker.observe(event);
      return;
    }
    const { kind, process, node, timeUs } = event;
    if (kind === 'invoke') this.invokedUs.set(process, timeUs);
    if (kind === 'ok' && node !== undefined) {
      this.answered.set(node, { process, invokeUs: this.invokedUs.get(process) ?? timeUs });
    }
    this.checker.observe({ ...event, f: FINAL_READ });
  }

  async conclude(budgetMs: number): Promise<CheckResult> {
    const result = await this.checker.conclude(budgetMs);
    const unread = this.nodes.filter((node) => !this.answered.has(node) && !this.timeline.isTraitor(node));
    if (result.verdict === 'valid' && unread.length > 0) {
      const { caveat: _, ...rest } = result;
      const summary = `The final state of ${unread.join(', ')} is unknown: no final read succeeded there. ${result.summary}`;
      return { ...rest, verdict: 'unknown', ...(this.isFinal && { reason: 'node-not-back' }), summary };
    }
    const anomalies = result.anomalies.map((anomaly) => this.withLateness(anomaly));
    const [first, ...others] = anomalies;
    const node = first && this.nodeOf(first);
    if (!first || node === undefined) return { ...result, anomalies };
    const wrong = `final read on ${node} is wrong`;
    const named = { ...first, title: `the ${wrong}: ${first.title}`, nodes: [node] };
    return { ...result, summary: `The ${wrong}: ${result.summary}`, anomalies: [named, ...others] };
  }

  /**
   * Marks a failure to converge as excusable by a stall of the test machine. If a stall took too much of the quiet
   * period, an update may still be in flight.
   */
  private withLateness(anomaly: Anomaly): Anomaly {
    const { fromUs, toUs } = this.rest;
    if (!UNCONVERGED.includes(anomaly.kind) || !this.isFinal) return anomaly;
    return { ...anomaly, late: { fromUs, toUs, byUs: toUs - fromUs - Math.round(LEAST_REST * this.restUs) } };
  }

  /** The node whose final read shows the anomaly. */
  private nodeOf({ operations }: Anomaly): NodeId | undefined {
    const { process, invokeUs } = operations.at(-1) ?? {};
    return [...this.answered].find(([, read]) => read.process === process && read.invokeUs === invokeUs)?.[0];
  }
}
