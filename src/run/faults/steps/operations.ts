import type { Answer } from '../../../core/contracts/system.js';
import type { WorkloadRun } from '../../../core/contracts/workload.js';
import type { Operation } from '../../../core/history/events.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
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

/** An update of a step. */
interface Update {
  readonly askedUs: Micros;
  readonly answer: Promise<unknown>;
  /** Undefined until the workload has drawn it. */
  operation?: Operation;
  endedUs?: Micros;
  /** Whether another node has answered than the one that was asked. */
  hasMoved?: boolean;
  isAcknowledged: boolean;
}

/** The clients' operations during a script. Each step writes fresh keys, so that no later one hides a loss. */
export class StepOperations {
  /** The answers to the reads of the latest step that has read. */
  latestReads: Promise<readonly (Answer | undefined)[]> = Promise.resolve([undefined]);
  /** Whether one of those is under way. */
  isReading = false;
  /** When reads were answered by another node than the one that was asked. */
  readonly strayReadsUs: Micros[] = [];
  private readonly written: Update[] = [];
  private before = 0;
  private readonly asked: Promise<unknown>[] = [];

  constructor(private readonly context: OperationsContext) {}

  /** The first update since {@link begin}. */
  get first(): Update | undefined {
    return this.written[this.before];
  }

  get latest(): Update | undefined {
    return this.written.at(-1);
  }

  /** Call when the cluster has settled. */
  begin(): void {
    this.before = this.written.length;
  }

  /**
   * Resolves with whether all updates have succeeded.
   *
   * @param hasSameKey whether they should overwrite the latest update
   */
  async write(node: NodeId | undefined, count: number, hasSameKey = false): Promise<boolean> {
    const { load, workload } = this.context;
    if (workload.readsOf && !hasSameKey) load().renewKeys(() => workload.renewKeys?.());
    const key = hasSameKey ? this.latest?.operation?.key : undefined;
    const updates = Array.from({ length: count }, () => this.update(node, key));
    this.written.push(...updates);
    await Promise.all(updates.map(({ answer }) => answer));
    return updates.every(({ isAcknowledged }) => isAcknowledged);
  }

  async untilAnswered(): Promise<void> {
    await Promise.all(this.asked);
  }

  /** Reads the latest keys, and that of the first update which the steps have committed. A snapshot or a retry may spoil it. */
  async read(node: NodeId): Promise<void> {
    const latest = (isAcknowledged: boolean, most: number) =>
      this.written.filter((each) => each.isAcknowledged === isAcknowledged).slice(-most);
    const earliest = this.written.slice(this.before).find(({ isAcknowledged }) => isAcknowledged);
    const reads = [...latest(true, KEYS.acknowledged), ...latest(false, KEYS.inDoubt), earliest].flatMap(
      (update) => (update?.operation && this.context.workload.readsOf?.(update.operation)) ?? [],
    );
    const distinct = [...new Map(reads.map((read) => [JSON.stringify(read), { ...read, node }])).values()];
    const takes = (operation: Operation, skipped: number) => onlyReads(operation) || !this.maySkip(skipped);
    const answers = Promise.all(
      (distinct.length > 0 ? distinct : [{ node, takes }]).map(async (request) => {
        const answer = await this.ask(request);
        if ((answer?.node ?? node) !== node) this.strayReadsUs.push(this.context.clock.nowUs());
        return answer;
      }),
    );
    [this.latestReads, this.isReading] = [answers, true];
    await answers;
    if (this.latestReads === answers) this.isReading = false;
  }

  private update(node: NodeId | undefined, key: Operation['key']): Update {
    const { clock } = this.context;
    const takes = (operation: Operation, skipped: number): boolean => {
      const isBest = !CONDITIONAL.includes(operation.f) && operation.key === (key ?? operation.key);
      const isWanted = !onlyReads(operation) && (isBest || skipped >= DRAWS.unconditional);
      if (isWanted) update.operation = operation;
      return isWanted || !this.maySkip(skipped);
    };
    const answer = this.ask({ node, isUpdate: true, takes }).then((own) => {
      Object.assign(update, {
        isAcknowledged: own?.type === 'ok',
        endedUs: clock.nowUs(),
        hasMoved: own?.node !== node,
      });
    });
    const update: Update = { askedUs: clock.nowUs(), answer, isAcknowledged: false };
    return update;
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
