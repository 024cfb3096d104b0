import type { NodeId } from '../../../core/kernel/ids.js';
import type { InjectedFault } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { Requests } from '../../../core/ports/requests.js';
import type { TraitorPlan } from '../../../core/ports/traitors.js';
import { checkBehaviour } from '../../byzantine.js';
import type { TimeoutContext } from '../../patience.js';
import type { NodeContainer } from '../containers/node-container.js';
import { injectAsListEntry } from './list-entry-fault.js';
import { retryProbe } from './retry-probe.js';

const TIMEOUT_MS = 2000;

/** Makes one node a traitor, or honest again. If several faults are in force, the node follows the latest. */
export class TraitorSwitch {
  private readonly plans = new Map<symbol, TraitorPlan>();

  constructor(
    private readonly node: NodeContainer,
    private readonly requests: Requests,
    private readonly waiting: TimeoutContext,
  ) {}

  private get id(): NodeId {
    return this.node.id;
  }

  private get plan(): TraitorPlan | undefined {
    return [...this.plans.values()].at(-1);
  }

  turn(plan: TraitorPlan): Promise<InjectedFault> {
    return injectAsListEntry(this.plans, plan, () => this.apply());
  }

  /** Sends the plan again after a restart, because every process starts honest. */
  async afterStart(): Promise<void> {
    if (this.plan !== undefined) await this.sendPlan();
  }

  private apply(): Promise<ProbeResult> {
    return retryProbe(this.node, this.waiting, () => this.attempt());
  }

  private async attempt(): Promise<ProbeResult> {
    const state = await this.node.processState();
    if (state !== 'running' || this.node.isSpoilt) {
      // A stopped node counts as confirmed: it restarts honest, and `afterStart` then sends it the plan. A paused node
      // does not, because it keeps its old behaviour.
      return { confirmed: state !== 'paused', detail: `${this.id} is ${state}; it will ${this.intention}` };
    }
    const failure = await this.sendPlan();
    if (failure !== undefined) return { confirmed: false, detail: `${this.id} ${failure}` };
    const status = await this.requests.request(this.id, { method: 'GET', path: '/status', timeoutMs: TIMEOUT_MS });
    const judged = checkBehaviour(status, this.plan?.behaviour);
    return { ...judged, detail: `${this.id} ${judged.detail}` };
  }

  private get intention(): string {
    return this.plan === undefined ? 'be honest' : `lie (${this.plan.behaviour})`;
  }

  /** Sends the current plan to the node. Returns the reason if that failed. */
  private async sendPlan(): Promise<string | undefined> {
    const reply = await this.requests.request(this.id, {
      method: 'POST',
      path: '/faults/byzantine',
      body: this.plan ?? { behaviour: null },
      timeoutMs: TIMEOUT_MS,
    });
    if (reply.kind !== 'answered') return `did not accept its new behaviour: ${reply.error}`;
    return reply.status < 300 ? undefined : `refused with status ${reply.status}`;
  }
}
