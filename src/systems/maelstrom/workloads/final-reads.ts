import {
  type Anomaly,
  afterFinalReads,
  type Checker,
  type CheckResult,
  durationMs,
  FINAL_READ,
  type NodeId,
  type OperationRef,
  type RunEvent,
  type WorkloadRun,
} from 'assay/plugin';

/** A hunt must not draw this option: with less rest, correct nodes have not converged. */
export const REST = durationMs(10_000)
  .meta({ unit: 'ms', drawn: false })
  .describe('time without requests before the final reads');

/**
 * How a workload ends whose nodes only have to converge: with rest, and then a read on every node.
 *
 * @param newChecker its checker sees these reads as final reads
 */
export function converging(
  restMs: number,
  nodes: readonly NodeId[],
  newChecker: () => Checker,
): Pick<WorkloadRun, 'quietMs' | 'finalReads' | 'checkers'> {
  return {
    quietMs: () => restMs,
    finalReads: () => nodes.map((node) => ({ f: 'read', node })),
    checkers: () => [afterFinalReads(new OnEveryNode(newChecker(), nodes))],
  };
}

/** Its result names the node of a wrong final read, and is valid only if all nodes answered theirs. */
class OnEveryNode implements Checker {
  readonly name: string;
  readonly reads = 'history';
  private isFinal = false;
  private readonly invokedUs = new Map<number, number>();
  private readonly answered = new Map<NodeId, OperationRef>();

  constructor(
    private readonly checker: Checker,
    private readonly nodes: readonly NodeId[],
  ) {
    this.name = checker.name;
  }

  observe(event: RunEvent): void {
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
    const unread = this.nodes.filter((node) => !this.answered.has(node));
    if (result.verdict === 'valid' && unread.length > 0) {
      const { caveat: _, ...rest } = result;
      const summary = `The final state of ${unread.join(', ')} is unknown: no final read succeeded there. ${result.summary}`;
      return { ...rest, verdict: 'unknown', ...(this.isFinal && { reason: 'node-not-back' }), summary };
    }
    const [first, ...others] = result.anomalies;
    const node = first && this.nodeOf(first);
    if (!first || node === undefined) return result;
    const wrong = `final read on ${node} is wrong`;
    const named = { ...first, title: `the ${wrong}: ${first.title}`, nodes: [node] };
    return { ...result, summary: `The ${wrong}: ${result.summary}`, anomalies: [named, ...others] };
  }

  /** The node whose final read shows the anomaly. */
  private nodeOf({ operations }: Anomaly): NodeId | undefined {
    const { process, invokeUs } = operations.at(-1) ?? {};
    return [...this.answered].find(([, read]) => read.process === process && read.invokeUs === invokeUs)?.[0];
  }
}
