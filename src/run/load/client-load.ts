import type { Answer, Client } from '../../core/contracts/system.js';
import { Arrivals, type FixedArrivals } from '../../core/generator/arrivals.js';
import type { CompletionEvent, InvokeEvent, Operation, ProcessId } from '../../core/history/events.js';
import { lifetimeMsOf } from '../../core/history/lifetime.js';
import { onlyReads } from '../../core/history/only-reads.js';
import { messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep, type TimerHandle } from '../../core/ports/clock.js';
import type { CombinedRun } from '../catalogue/combined/combined-run.js';
import type { Recorder } from '../record/recorder.js';
import type { OutageThrottle } from './outage-throttle.js';
import { type TargetedOperation, targetedAtNode } from './targeted-operation.js';

/**
 * Longest time that a due operation waits for a free client process. After that, the operation is dropped and counted.
 */
const MAX_WAIT_US = 1_000_000;

/** Pauses before a final read is retried. */
export const RETRY_PAUSES_US = {
  /** Without any pause, virtual time would stand still: it advances only while the run waits. */
  usual: 10_000,
  /**
   * For clients that stay with one node. It is longer, or a node that refuses at once would get hundreds of requests a
   * second.
   */
  sticky: 250_000,
  /** Where the pauses grow. */
  longest: 2_000_000,
} as const;

/** How many operations are drawn to find one that a restriction allows. A workload may have none. */
const MOST_SKIPPED = 256;

/** What is left of a load. */
export type LoadRestriction = 'reads' | 'updates' | 'none';

const OVERDUE: Answer = { type: 'info', error: 'the client did not answer within twice the timeout' };

const ABANDONED: Answer = { type: 'info', error: 'no answer yet, and Assay needed the client for a new operation' };

export interface ClientLoadContext {
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly concurrency: number;
  /**
   * Needed if the run has several loads: the first process id of this load, and the number of client processes in all
   * loads.
   */
  readonly processes?: { readonly first: ProcessId; readonly all: number };
  readonly operationTimeoutMs: number;
  /**
   * If set, a free client is picked at random, which suits clients that stay with one node. Default: the client that
   * became free last.
   */
  readonly choice?: Random | undefined;
  /**
   * With `choice`: the nodes. An operation then gets one of them at random, unless it names one, and goes to a client that
   * has last used that node. This saves new connections.
   */
  readonly reusesClientsOf?: readonly NodeId[] | undefined;
  readonly throttle?: OutageThrottle | undefined;
  readonly newClient: (process: ProcessId) => Client;
  readonly onOutcome: (operation: Operation, answer: Answer, invokedUs: Micros) => void;
  /** Tells the workload that a drawn operation was not invoked. */
  readonly skip?: (operation: Operation) => void;
  /** Whether {@link ClientLoad.ask} leaves the choice of the node to the client. Default: false. */
  readonly keepsNodes?: boolean;
  /** Only in a run with several workloads. */
  readonly combined?: Pick<CombinedRun, 'partOf' | 'partToSearch' | 'isAside'> | undefined;
}

/** Draws an operation. In a run with several workloads, it may be told which one to ask. */
type Draw = (workload?: string) => Operation;

/** How final reads are retried. */
export interface FinalReadRetries {
  readonly untilUs: Micros;
  readonly pauseUs: Micros;
  /** The pause doubles up to this. Default: it stays the same. */
  readonly longestPauseUs?: Micros | undefined;
  /**
   * Whether each client is sticky, that is, asks only one node. Default: a client counts as sticky if the same node
   * repeatedly refuses it at once.
   */
  readonly isSticky?: boolean;
  /** Whether a sticky client gives up on a read at the first failure. Default: it retries until `untilUs`. */
  readonly leavesNodeAtOnce?: boolean;
}

/** A slot for one client. It runs one client process after another, each with at most one operation outstanding. */
interface Worker {
  process: ProcessId;
  client: Client;
  outstanding: Invocation | undefined;
  /** The node of the client's latest answer. */
  node: NodeId | undefined;
}

/** An operation that waits for a free process. */
interface Due {
  readonly dueUs: Micros;
  /** Default: the workload's next. */
  readonly request?: Operation | TargetedOperation;
  /** Without a request, in a run with several workloads: the one to ask. Default: the one whose turn it is. */
  readonly workload?: string | undefined;
  /** Called with its answer, or without one if it is dropped. */
  readonly done?: (answer?: Answer) => void;
}

/** What a schedule needs to know of an operation, beside its time. */
type Origin = Pick<InvokeEvent, 'isAdded' | 'renewsKeys' | 'skipped' | 'node'>;

interface Invocation {
  readonly operation: Operation;
  readonly invokedUs: Micros;
  readonly done: (answer: Answer) => void;
}

/**
 * Invokes the workload's operations as Jepsen does. Each process has one operation outstanding; after an `info`
 * outcome the process is retired, and its worker continues under a new process id with a new client.
 *
 * Operations are due on an open-loop schedule, however slow the cluster is. If all processes are busy, an operation
 * waits, and its event records when it was due (`dueUs`).
 */
export class ClientLoad {
  private readonly workers: Worker[];
  private readonly idle: Worker[];
  private readonly backlog: Due[] = [];
  /** Called before the next operation is drawn. */
  private renewal: (() => void) | undefined;
  /** Draws the next operation; undefined unless the schedule is running. */
  private nextOperation: Draw | undefined;
  /** While positive, the schedule's operations are skipped. */
  private pauses = 0;
  /** Only what all of these allow is invoked. */
  private readonly restrictions: LoadRestriction[] = [];
  /** While set, only the operations of steps in Raft's words are invoked. */
  private isReserved = false;
  private onAllIdle: (() => void) | undefined;
  /** Operations that were due but never invoked, because no process was free for {@link MAX_WAIT_US}. */
  dropped = 0;

  constructor(private readonly context: ClientLoadContext) {
    const first = context.processes?.first ?? 0;
    this.workers = Array.from({ length: context.concurrency }, (_, index) => ({
      process: first + index,
      client: context.newClient(first + index),
      outstanding: undefined,
      node: undefined,
    }));
    this.idle = [...this.workers].reverse();
  }

  /** Invokes operations on an open-loop schedule until {@link stop}. */
  start(options: {
    ratePerSecond: number;
    random: Random;
    fixed?: FixedArrivals | undefined;
    nextOperation: Draw;
  }): void {
    const { clock } = this.context;
    const arrivals = new Arrivals(options.random, options.ratePerSecond, clock.nowUs(), options.fixed);
    this.nextOperation = options.nextOperation;
    const arrive = (due: Micros) => {
      if (!this.nextOperation) return;
      let next = due;
      // Takes every arrival that is due by now: real timers fire up to 1 ms late, so one arrival per timer would limit
      // the rate to 1000 a second.
      do {
        if (this.pauses === 0 && !this.isThrottled) this.backlog.push({ dueUs: next });
        next = arrivals.next();
      } while (next <= clock.nowUs());
      this.startWaiting();
      clock.setTimer(next - clock.nowUs(), () => arrive(next));
    };
    const first = arrivals.next();
    clock.setTimer(Math.max(0, first - clock.nowUs()), () => arrive(first));
  }

  /** Makes one more operation due now, beside those of the schedule. */
  addOperation(workload?: Due['workload']): void {
    if (this.isReserved) return;
    this.backlog.push({ dueUs: this.context.clock.nowUs(), workload });
    this.startWaiting();
  }

  /**
   * Makes an operation due now: an aimed one, or one that the workload has not drawn. Resolves with its answer, or without
   * one if it is dropped. Call it from a timer of its own, because a schedule replays it from one.
   */
  ask(request: Operation | TargetedOperation, isOfStep = false): Promise<Answer | undefined> {
    if (!this.nextOperation || (this.isReserved && !isOfStep)) return Promise.resolve(undefined);
    return new Promise((done) => {
      this.backlog.push({ dueUs: this.context.clock.nowUs(), request, done });
      this.startWaiting();
    });
  }

  /** Calls `renew` just before the next operation is drawn, so that a schedule can do the same. */
  renewKeys(renew: () => void): void {
    this.renewal = renew;
  }

  /** Invokes only added operations until `work` has ended. */
  async pausedFor<Result>(work: () => Promise<Result>): Promise<Result> {
    this.pauses++;
    this.dropBacklog();
    try {
      return await work();
    } finally {
      this.pauses--;
    }
  }

  /** Invokes only what steps in Raft's words ask for until `work` has ended, because they need exact logs. */
  async reservedFor<Result>(work: () => Promise<Result>): Promise<Result> {
    this.isReserved = true;
    try {
      return await this.pausedFor(work);
    } finally {
      this.isReserved = false;
    }
  }

  /** Skips all other operations, the added ones too, until the returned function is called. */
  restrict(only: LoadRestriction): () => void {
    this.restrictions.push(only);
    this.dropBacklog();
    return () => void this.restrictions.splice(this.restrictions.indexOf(only), 1);
  }

  /** Whether an operation that only asks if the cluster serves should be left out now. */
  get isThrottled(): boolean {
    const { throttle, clock } = this.context;
    return throttle?.holdsBack(clock.nowUs()) ?? false;
  }

  /** The gap between operations at which a client is free for each, even if all of them time out. */
  get sustainedGapUs(): Micros {
    return usFromMs(this.context.operationTimeoutMs) / this.workers.length;
  }

  /**
   * The operations that have not ended, the oldest first. In a run with several workloads, it leaves out the watches that
   * are meant to last. Some are always open, so nobody may wait for their end.
   */
  get outstandingOperations(): Operation[] {
    const all = this.workers.flatMap(({ outstanding }) => outstanding ?? []);
    const operations = all.sort((left, right) => left.invokedUs - right.invokedUs).map(({ operation }) => operation);
    return this.context.combined ? operations.filter((operation) => lifetimeMsOf(operation) === 0) : operations;
  }

  get hasIdleProcess(): boolean {
    return this.idle.length > 0;
  }

  /** The share of the processes that have no operation. */
  get idleShare(): number {
    return this.idle.length / this.workers.length;
  }

  /** Number of the {@link outstandingOperations}. */
  get outstanding(): number {
    return this.context.combined ? this.outstandingOperations.length : this.workers.length - this.idle.length;
  }

  /**
   * Invokes the operation on the process that has been idle longest, so that all keep their connections alive. One must
   * be idle.
   */
  invokeNow(operation: Operation): void {
    const worker = this.idle.shift() as Worker;
    this.perform(worker, operation, () => this.release(worker));
  }

  /** Ends the schedule and waits until no operation is outstanding. */
  async stop(): Promise<void> {
    this.nextOperation = undefined;
    this.dropBacklog();
    await this.allIdle();
  }

  /** Closes all clients. Nothing may be performed afterwards. */
  close(): void {
    for (const { client } of this.workers) void closeClient(client);
  }

  /**
   * Performs the operations in parallel. Each is retried until its outcome is `ok` or the time is `untilUs`.
   *
   * @returns the reads that failed but were tried at only one node, so that another node may still answer them
   */
  async performAll(operations: readonly Operation[], retries: FinalReadRetries): Promise<Operation[]> {
    const { clock, operationTimeoutMs } = this.context;
    const { untilUs, isSticky, leavesNodeAtOnce } = retries;
    const queue = [...operations];
    const refused: Operation[] = [];
    await Promise.all(
      this.workers.map(async (worker) => {
        for (let operation = queue.shift(); operation !== undefined; operation = queue.shift()) {
          let isAtOneNode = operation.node === undefined && onlyReads(operation);
          for (let node: NodeId | undefined, failed = 1; ; await sleep(clock, pauseAfter(failed++, retries))) {
            const invokedUs = clock.nowUs();
            const answer = await this.attempt(worker, operation);
            if (answer.type === 'ok') break;
            node ??= answer.node;
            const isPrompt = answer.type === 'fail' && clock.nowUs() - invokedUs < usFromMs(operationTimeoutMs) / 2;
            isAtOneNode &&= isSticky || (isPrompt && node !== undefined && node === answer.node);
            if (clock.nowUs() < untilUs && !(isAtOneNode && leavesNodeAtOnce)) continue;
            if (isAtOneNode) refused.push(operation);
            break;
          }
        }
      }),
    );
    return refused;
  }

  /**
   * Retries each operation until it succeeds, moving on to the next client and node after each failure. Even after
   * `untilUs`, each node still gets one try.
   */
  async performAnywhere(
    operations: readonly Operation[],
    nodes: readonly NodeId[],
    retries: FinalReadRetries,
  ): Promise<void> {
    const { workers, context } = this;
    let index = 0;
    for (const operation of operations) {
      for (let failed = 1; ; failed++, index++) {
        const node = nodes[index % nodes.length] as NodeId;
        const answer = await this.attempt(workers[index % workers.length] as Worker, { ...operation, node });
        if (answer.type === 'ok') break;
        if (failed % nodes.length !== 0) continue;
        if (context.clock.nowUs() >= retries.untilUs) return;
        await sleep(context.clock, pauseAfter(failed / nodes.length, retries));
      }
    }
  }

  /** Ends overdue operations with the outcome `info`: a client that ignores its timeout must not hang the run. */
  expireOverdue(): void {
    const overdueUs = this.context.clock.nowUs() - 2 * usFromMs(this.context.operationTimeoutMs);
    for (const worker of this.workers) {
      const { outstanding } = worker;
      if (outstanding && outstanding.invokedUs + usFromMs(lifetimeMsOf(outstanding.operation)) < overdueUs)
        this.complete(worker, outstanding, OVERDUE);
    }
  }

  /** Frees the clients of older operations, which end with the outcome `info`. Watches that are meant to last stay. */
  abandonInvokedBefore(timeUs: Micros): void {
    for (const worker of this.workers) {
      const { outstanding } = worker;
      if (outstanding && outstanding.invokedUs < timeUs && lifetimeMsOf(outstanding.operation) === 0)
        this.complete(worker, outstanding, ABANDONED);
    }
  }

  private attempt(worker: Worker, operation: Operation): Promise<Answer> {
    return new Promise((done) => this.perform(worker, operation, done));
  }

  private startWaiting(): void {
    const { clock } = this.context;
    if (!this.allows(true) && !this.allows(false)) this.dropBacklog();
    while (this.idle.length > 0 && this.nextOperation) {
      const due = this.backlog.shift();
      if (due === undefined) return;
      const { dueUs, request, done } = due;
      const isBarred = request !== undefined && this.bars(request);
      if (isBarred || clock.nowUs() - dueUs > MAX_WAIT_US) {
        if (!isBarred) this.dropped++;
        done?.();
        continue;
      }
      const [operation, origin] = this.take(due, this.nextOperation);
      const worker = this.takeWorker(operation);
      const release = (answer: Answer): void => {
        this.release(worker);
        done?.(answer);
      };
      this.perform(worker, operation, release, dueUs, origin);
    }
  }

  private takeWorker(operation: Operation): Worker {
    const { idle } = this;
    const { choice, reusesClientsOf: nodes } = this.context;
    if (!choice) return idle.pop() as Worker;
    const node = nodes && (operation.node ?? choice.pick(nodes));
    const connected = node === undefined ? -1 : idle.findLastIndex((worker) => worker.node === node);
    return idle.splice(connected >= 0 ? connected : choice.int(0, idle.length - 1), 1)[0] as Worker;
  }

  private take({ request, workload: wanted }: Due, next: Draw): [Operation, Origin | undefined] {
    const node = this.context.keepsNodes ? undefined : request?.node;
    const aim = node === undefined ? {} : { node };
    if (request && 'f' in request) {
      const { node: _, ...operation } = request;
      return [
        { ...operation, ...aim },
        { isAdded: true, ...aim },
      ];
    }
    const origin = this.renew();
    if (!request && this.restrictions.length === 0) return [next(wanted), origin];
    const isSearch = this.restrictions.length > 0 || !request?.takesAny;
    const workload = isSearch ? this.context.combined?.partToSearch(request?.like?.(), this.isReserved) : undefined;
    for (let skipped = 0; ; skipped++) {
      const operation = next(workload);
      const isAllowed = !this.bars(operation) || skipped >= MOST_SKIPPED;
      if (isAllowed && (request?.takes(operation, skipped) ?? true))
        return [targetedAtNode(operation, node), { ...origin, ...(skipped > 0 && { skipped }), ...aim }];
      this.context.skip?.(operation);
    }
  }

  private bars(request: Operation | TargetedOperation): boolean {
    return 'f' in request ? !this.allows(onlyReads(request)) : request.isUpdate === true && !this.allows(false);
  }

  private allows(isRead: boolean): boolean {
    return this.restrictions.every((only) => only === (isRead ? 'reads' : 'updates'));
  }

  private renew(): Origin | undefined {
    if (!this.renewal) return undefined;
    this.renewal();
    this.renewal = undefined;
    return { renewsKeys: true };
  }

  private dropBacklog(): void {
    for (const { done } of this.backlog.splice(0)) done?.();
  }

  private release(worker: Worker): void {
    this.idle.push(worker);
    if (this.nextOperation) this.startWaiting();
    else if (this.idle.length === this.workers.length) this.onAllIdle?.();
  }

  private perform(
    worker: Worker,
    operation: Operation,
    done: Invocation['done'],
    dueUs?: Micros,
    origin?: Origin,
  ): void {
    const { clock, recorder } = this.context;
    const timeUs = clock.nowUs();
    const late = dueUs !== undefined && timeUs > dueUs;
    const invocation = { operation, invokedUs: timeUs, done };
    worker.outstanding = invocation;
    const event = invokeEvent(worker.process, operation, timeUs, late ? dueUs : undefined);
    const part = this.context.combined?.partOf(operation);
    if (part) event.workload = part.name;
    if (this.context.combined?.isAside(operation)) event.isAside = true;
    recorder.record(origin ? { ...event, ...origin } : event);
    invokeOperation(worker.client, operation, (answer) => this.complete(worker, invocation, answer));
  }

  private complete(worker: Worker, invocation: Invocation, answer: Answer): void {
    const { clock, recorder, newClient, onOutcome, concurrency, processes } = this.context;
    // Ignore a late answer to an earlier operation.
    if (worker.outstanding !== invocation) return;
    const { operation, invokedUs, done } = invocation;
    worker.outstanding = undefined;
    worker.node = answer.type === 'info' ? undefined : answer.node;
    const event = completionEvent(worker.process, operation, clock.nowUs(), answer);
    recorder.record(this.context.combined?.isAside(operation) ? { ...event, isAside: true } : event);
    onOutcome(operation, answer, invokedUs);
    if (answer.type === 'info') {
      void closeClient(worker.client);
      worker.process += processes?.all ?? concurrency;
      worker.client = newClient(worker.process);
    }
    done(answer);
  }

  private allIdle(): Promise<void> {
    if (this.idle.length === this.workers.length) return Promise.resolve();
    return new Promise((resolve) => {
      this.onAllIdle = resolve;
    });
  }
}

function pauseAfter(failures: number, { pauseUs, longestPauseUs = pauseUs }: FinalReadRetries): Micros {
  return Math.min(longestPauseUs, pauseUs * 2 ** (failures - 1));
}

/** Invokes an operation. If the client throws, the outcome is unknown (`info`). */
export function invokeOperation(client: Client, operation: Operation, done: (answer: Answer) => void): void {
  const threw = (error: unknown) => done({ type: 'info', error: `the client threw: ${messageOf(error)}` });
  try {
    client.invoke(operation).then((answer) => done(asOutcome(answer)), threw);
  } catch (error) {
    threw(error);
  }
}

/** Closes a client. Ignores errors, because the end of the cluster closes the client's connections in any case. */
export async function closeClient(client: Client): Promise<void> {
  try {
    await client.close?.();
  } catch {}
}

/** The answer of a client. If a plugin's client returns no valid outcome, the operation's outcome is unknown (`info`). */
function asOutcome(answer: Answer | undefined): Answer {
  const type = answer?.type;
  if (answer !== undefined && (type === 'ok' || type === 'fail' || type === 'info')) return answer;
  return { type: 'info', error: `the client's answer is not an outcome: ${JSON.stringify(answer)}` };
}

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] };

// Events are built field by field, without spreads, which are slow: there are two events for each operation.

function invokeEvent(
  process: ProcessId,
  operation: Operation,
  timeUs: Micros,
  dueUs: Micros | undefined,
): Mutable<InvokeEvent> {
  const { f, key, value } = operation;
  const event: Mutable<InvokeEvent> = { kind: 'invoke', timeUs, process, f };
  if (key !== undefined) event.key = key;
  if (value !== undefined) event.value = value;
  if (dueUs !== undefined) event.dueUs = dueUs;
  return event;
}

function completionEvent(process: ProcessId, operation: Operation, timeUs: Micros, answer: Answer): CompletionEvent {
  const { f, key } = operation;
  const value = answer.type === 'ok' && answer.value !== undefined ? answer.value : operation.value;
  const event: Mutable<CompletionEvent> = { kind: answer.type, timeUs, process, f };
  if (key !== undefined) event.key = key;
  if (value !== undefined) event.value = value;
  if (answer.type !== 'ok') event.error = answer.error;
  if (answer.node !== undefined) event.node = answer.node;
  return event;
}

/**
 * Invokes an operation, and answers `info` after twice its timeout: a client that ignores its timeout must not hang the
 * run.
 */
export function invokeWithTimeout(
  client: Client,
  operation: Operation,
  timeoutMs: number,
  clock: Clock,
): Promise<Answer> {
  let timer: TimerHandle;
  const overdue = new Promise<void>((resolve) => {
    timer = clock.setTimer(2 * usFromMs(timeoutMs) + usFromMs(lifetimeMsOf(operation)), resolve);
  });
  const answered = new Promise<Answer>((done) =>
    invokeOperation(client, operation, (answer) => {
      // A simulation would run on to this timer before the caller continues.
      clock.clearTimer(timer);
      done(answer);
    }),
  );
  return Promise.race([answered, overdue.then((): Answer => ({ type: 'info', error: 'no answer' }))]);
}
