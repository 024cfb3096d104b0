import { readOrUpdateOf } from '../../checkers/liveness/availability.js';
import type { Convergence } from '../../checkers/liveness/rest/convergence.js';
import type { PendingRequest } from '../../checkers/liveness/rest/pending.js';
import type { Answer, Client, ClientContext, System } from '../../core/contracts/system.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { Operation } from '../../core/history/events.js';
import { unreachable } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import type { MembershipChange } from '../../core/ports/membership.js';
import { closeClient } from '../load/client-load.js';
import { describeChange, type ObservedCluster } from './observed-cluster.js';

/**
 * Client timeouts in virtual time: each time a client gives up, the next one waits twice as long, from `first` up to
 * `last`.
 */
const TIMEOUT_MS = { first: 5000, last: 80_000 } as const;

/**
 * How many failures a client gets before it is replaced. It gets several, because a failure may tell it which node to
 * ask.
 */
const TRIES_OF_A_CLIENT = 20;

const PAUSE_US = { afterSuccess: usFromMs(10), betweenChanges: usFromMs(1000) } as const;

export interface ConvergeContext {
  readonly system: System;
  readonly observed: ObservedCluster;
  readonly virtualTime: boolean;
  readonly operationTimeoutMs: number;
  /** Whether the time for the whole search is up. */
  readonly isOver: () => boolean;
  /** Whether the nodes are polled after a request that failed. */
  readonly pollsAfterFailure: boolean;
  /** Whether a request that failed goes to the next node. */
  readonly asksEachNode: boolean;
  /** Creates a fresh workload, because the run's own has ended. */
  readonly newWorkload: () => WorkloadRun;
  readonly newClient: (context: Pick<ClientContext<unknown>, 'timeoutMs' | 'home'>) => Client;
}

/**
 * Issues the requests that are still pending, with one client and no other load, until the cluster has converged or
 * time is up.
 */
export async function converge(convergence: Convergence, context: ConvergeContext): Promise<void> {
  const asker = new Asker(context);
  try {
    for (let pending = convergence.pending(); pending && !context.isOver(); pending = convergence.pending())
      await asker.serve(pending);
  } finally {
    asker.closeClient();
  }
}

class Asker {
  private client: { readonly asks: Client; failures: number } | undefined;
  private workload: WorkloadRun | undefined;
  private wishedMs: number = TIMEOUT_MS.first;
  private nextNode = 0;
  private hasPolled = false;

  constructor(private readonly context: ConvergeContext) {}

  async serve(pending: PendingRequest): Promise<void> {
    const { observed } = this.context;
    switch (pending.kind) {
      case 'operations':
        for (const operation of pending.operations) if ((await this.ask(operation)).type !== 'ok') return;
        return;
      case 'update':
        await this.askAnything();
        return;
      case 'member':
        await this.add(pending.node);
        return observed.sleep(PAUSE_US.betweenChanges);
      case 'statuses':
        if (pending.nudges) await this.nudge();
        if (this.hasPolled) await observed.sleep(pending.pauseUs);
        this.hasPolled = true;
        return observed.poll();
      default:
        unreachable(pending);
    }
  }

  closeClient(): void {
    if (this.client) void closeClient(this.client.asks);
    this.client = undefined;
  }

  private async nudge(): Promise<void> {
    for (let tries = 0; tries < TRIES_OF_A_CLIENT && !this.context.isOver(); tries++)
      if (readOrUpdateOf(await this.askAnything()) === 'update') return;
  }

  private async askAnything(): Promise<Operation> {
    this.workload ??= this.context.newWorkload();
    const operation = this.workload.next();
    const answer = await this.ask(operation);
    this.workload.learn?.(operation, answer);
    return operation;
  }

  private async ask(operation: Operation): Promise<Answer> {
    const { observed, virtualTime, operationTimeoutMs, asksEachNode, newClient } = this.context;
    const { clock, nodes } = observed.cluster;
    const timeoutMs = Math.max(operationTimeoutMs, virtualTime ? this.wishedMs : 0);
    const index = this.nextNode % nodes.length;
    const home = asksEachNode ? nodes[index] : undefined;
    this.client ??= { asks: newClient({ timeoutMs, ...(home && { home }) }), failures: 0 };
    const { client } = this;
    const invokedUs = clock.nowUs();
    const answer = await observed.ask(client.asks, home ? { node: home, ...operation } : operation, { timeoutMs });
    if (answer.type === 'ok') {
      await observed.sleep(PAUSE_US.afterSuccess);
      return answer;
    }
    const isGivenUp = answer.type === 'info' || clock.nowUs() - invokedUs >= usFromMs(timeoutMs) / 2;
    const isTired = isGivenUp || ++client.failures >= TRIES_OF_A_CLIENT;
    if (isTired) this.wishedMs = Math.min(2 * this.wishedMs, TIMEOUT_MS.last);
    if (isTired || asksEachNode) this.closeClient();
    this.nextNode++;
    if (this.context.pollsAfterFailure) await observed.poll();
    await observed.sleep(usFromMs(timeoutMs) / Math.max(TRIES_OF_A_CLIENT, 2 * nodes.length));
    return answer;
  }

  private async add(node: NodeId): Promise<void> {
    const { system, observed } = this.context;
    const { requests, address } = observed.cluster;
    await observed.poll();
    for (const leader of observed.statuses.withRole('leader')) {
      const ask = (change: MembershipChange) =>
        observed.requested(
          leader,
          describeChange(change),
          system.changeMembership?.(requests, leader, change, address),
        );
      await ask({ change: 'add', node });
      const change = { change: 'promote', node } as const;
      const reply = await ask(change);
      if (reply)
        observed.record({ kind: 'change', change, reply: { confirmed: reply.confirmed, detail: reply.detail } });
    }
  }
}
