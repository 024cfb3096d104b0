import type { Cluster } from '../../../backends/cluster.js';
import { withTimeLimit } from '../../../backends/time-limit.js';
import type { Answer, Client } from '../../../core/contracts/system.js';
import type { WorkloadRun } from '../../../core/contracts/workload.js';
import type { Operation } from '../../../core/history/events.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import { messageOf } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { Random } from '../../../core/kernel/random.js';
import { usFromMs } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import { pluginStack } from '../../catalogue/plugin-stack.js';
import { createWorkload } from '../../checks/run-checkers.js';
import type { ClientProgram } from '../../load/client-program/client-program.js';
import type { RunPlan } from '../../plan/plan-run.js';
import { CLIENT_FUNCTION_ADVICE, CLIENT_PROGRAM_ADVICE, type ClientFixHints } from './advice.js';

const PAUSE_US = 250_000;
/** How much longer than its timeout a client may take. */
const GRACE_MS = 2000;
/** How many operations are drawn at most to find an update. */
const MOST_DRAWS = 20;

/** One operation, and what the client made of it. */
export interface OperationAttempt {
  readonly operation: Operation;
  readonly answer: Answer;
  /** Set if the client broke its contract. The answer is then unknown. */
  readonly breach?: 'threw' | 'hung' | 'malformed';
}

/** A running cluster, to which the doctor sends single operations. */
export class ExaminedCluster {
  /** Whether the workload reads and writes registers. Only then does the doctor know the right answers. */
  readonly hasRegisters: boolean;
  /** The writes that the client said were definitely not executed, each with the situation. */
  readonly refusedWrites: (OperationAttempt & { readonly when: string })[] = [];
  readonly advice: ClientFixHints;
  /** The node that counts as faulty since its restart, because the system is not `durable`. */
  faulty: NodeId | undefined;
  private readonly workload: WorkloadRun;
  private readonly random = new Random(1);
  private readonly clients: Client[] = [];
  /** Keys and values are numbered from here, above those of a short run. */
  private lastNumber = 100;

  constructor(
    readonly plan: RunPlan,
    readonly cluster: Cluster,
    readonly program?: ClientProgram,
  ) {
    this.hasRegisters = ['read', 'write'].every((f) => plan.workload.needs.includes(f));
    this.advice = program ? CLIENT_PROGRAM_ADVICE : CLIENT_FUNCTION_ADVICE;
    this.workload = createWorkload(plan, this.random.fork('workload'));
  }

  /** @param home the only node that the client should ask */
  client(home?: NodeId): Client {
    const { nodes, requests, address, clock, identities } = this.cluster;
    const { system, systemOptions, options } = this.plan;
    const id = `c${this.clients.length}`;
    const client = system.client({
      nodes,
      requests,
      address,
      clock,
      id,
      options: systemOptions,
      random: this.random.fork(id),
      timeoutMs: options.operationTimeoutMs,
      ...(identities && { identities }),
      ...(home && { home }),
      ...(this.program && { inProgram: this.program.client }),
    });
    this.clients.push(client);
    return client;
  }

  newKey(): string {
    return `k${++this.lastNumber}`;
  }

  /** A write to a new register, or else an update that the workload draws. */
  update(): Operation {
    if (this.hasRegisters) return { f: 'write', key: this.newKey(), value: this.lastNumber };
    for (let draws = 1; ; draws++) {
      const operation = this.workload.next();
      if (!onlyReads(operation) || draws === MOST_DRAWS) return operation;
      this.workload.learn?.(operation, { type: 'fail', error: 'not invoked' });
    }
  }

  /** @param when the situation, for a later warning */
  async call(client: Client, operation: Operation, when = 'without a fault'): Promise<OperationAttempt> {
    const limitMs = this.plan.options.operationTimeoutMs + GRACE_MS;
    const breach = (kind: NonNullable<OperationAttempt['breach']>, error: string): OperationAttempt => {
      return { operation, answer: { type: 'info', error }, breach: kind };
    };
    const invoke = async (): Promise<OperationAttempt> => {
      const answer = await client.invoke(operation);
      if (['ok', 'fail', 'info'].includes(answer?.type)) return { operation, answer };
      return breach('malformed', `the client returned ${JSON.stringify(answer)}`);
    };
    // Begin right after an event. The simulator then sees the request before it moves on to the time limit.
    await sleep(this.cluster.clock, 0);
    const invoked = invoke().catch((error) =>
      breach('threw', [messageOf(error), pluginStack(error)[0] ?? []].flat().join(',')),
    );
    const call = await withTimeLimit(this.cluster.clock, usFromMs(limitMs), invoked, () =>
      breach('hung', `the client did not return within ${limitMs / 1000} s`),
    );
    if (!this.hasRegisters) this.workload.learn?.(operation, call.answer);
    else if (operation.f === 'write' && call.answer.type === 'fail') this.refusedWrites.push({ ...call, when });
    return call;
  }

  /** Repeats a call until it is good, or the cluster's time to recover is over. Returns the last call. */
  async repeat(
    next: () => Operation,
    isGood = ({ answer }: OperationAttempt) => answer.type === 'ok',
    home?: NodeId,
  ): Promise<OperationAttempt> {
    const { clock } = this.cluster;
    const untilUs = clock.nowUs() + usFromMs(this.plan.options.recoveryMs);
    for (let client = this.client(home); ; await sleep(clock, PAUSE_US)) {
      const call = await this.call(client, next());
      if (isGood(call) || call.breach || clock.nowUs() >= untilUs) return call;
      if (call.answer.type === 'info') client = this.client(home);
    }
  }

  close(): void {
    // A library may throw, or wait for a server that is gone.
    for (const client of this.clients.splice(0)) void (async () => client.close?.())().catch(() => {});
  }
}

/** "write k101 = 101 is unknown: status 500" */
export function describeAttempt({ operation: { f, key, value }, answer }: OperationAttempt): string {
  const operation = [f, key, value === undefined ? undefined : `= ${JSON.stringify(value)}`].filter(Boolean).join(' ');
  if (answer.type === 'ok')
    return `${operation} is ok${answer.value === undefined ? '' : `, with ${JSON.stringify(answer.value)}`}`;
  return `${operation} ${answer.type === 'fail' ? 'is definitely not executed' : 'is unknown'}: ${answer.error}`;
}
