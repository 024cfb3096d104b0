import type { Answer } from '../../../core/contracts/system.js';
import type { WorkloadRun } from '../../../core/contracts/workload.js';
import type { Operation } from '../../../core/history/events.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Clock, sleep } from '../../../core/ports/clock.js';
import type { ClientLoad } from '../../load/client-load.js';
import type { TargetedOperation } from '../../load/targeted-operation.js';

/** These may change nothing, so no read would miss them. */
const CONDITIONAL = ['cas', 'delete'];

/** How many operations are drawn to find an unconditional update, and then to find any update. */
const DRAWS = { unconditional: 48, inAll: 64 } as const;

/** How many of the latest keys a step reads: of acknowledged updates, and of the others. */
const KEYS = { acknowledged: 2, inDoubt: 2 } as const;

export interface OperationsContext {
  readonly clock: Clock;
  readonly workload: Pick<WorkloadRun, 'readsOf' | 'renewKeys'>;
  readonly load: () => ClientLoad;
  /** Whether the workload bears it that some of its draws are never invoked. */
  readonly maySkip: boolean;
}

/** The clients' operations during a script. Each step writes fresh keys, so that no later one hides a loss. */
export class StepOperations {
  private readonly written: { readonly reads: readonly Operation[]; isAcknowledged: boolean }[] = [];

  private readonly asked: Promise<unknown>[] = [];

  constructor(private readonly context: OperationsContext) {}

  /** Resolves with whether all updates have succeeded. */
  async write(node: NodeId | undefined, count: number): Promise<boolean> {
    const { load, workload } = this.context;
    if (workload.readsOf) load().renewKeys(() => workload.renewKeys?.());
    return (await Promise.all(Array.from({ length: count }, () => this.update(node)))).every(Boolean);
  }

  async untilAnswered(): Promise<void> {
    await Promise.all(this.asked);
  }

  /** Reads the latest keys. */
  async read(node: NodeId): Promise<void> {
    const latest = (isAcknowledged: boolean, most: number) =>
      this.written.filter((each) => each.isAcknowledged === isAcknowledged).slice(-most);
    const reads = [...latest(true, KEYS.acknowledged), ...latest(false, KEYS.inDoubt)].flatMap((each) => each.reads);
    const distinct = [...new Map(reads.map((read) => [JSON.stringify(read), { ...read, node }])).values()];
    const takes = (operation: Operation, skipped: number) => onlyReads(operation) || !this.maySkip(skipped);
    await Promise.all((distinct.length > 0 ? distinct : [{ node, takes }]).map((request) => this.ask(request)));
  }

  private async update(node: NodeId | undefined): Promise<boolean> {
    const entry = { reads: [] as readonly Operation[], isAcknowledged: false };
    const takes = (operation: Operation, skipped: number): boolean => {
      const isWanted = !onlyReads(operation) && (skipped >= DRAWS.unconditional || !CONDITIONAL.includes(operation.f));
      if (isWanted)
        this.written.push(Object.assign(entry, { reads: this.context.workload.readsOf?.(operation) ?? [] }));
      return isWanted || !this.maySkip(skipped);
    };
    entry.isAcknowledged = (await this.ask({ node, isUpdate: true, takes }))?.type === 'ok';
    return entry.isAcknowledged;
  }

  private maySkip(skipped: number): boolean {
    return this.context.maySkip && skipped < DRAWS.inAll;
  }

  private async ask(request: Operation | TargetedOperation): Promise<Answer | undefined> {
    await sleep(this.context.clock, 1);
    const answer = this.context.load().ask(request, true);
    this.asked.push(answer);
    return await answer;
  }
}
