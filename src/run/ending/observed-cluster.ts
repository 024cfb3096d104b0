import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '../../backends/cluster.js';
import { withTimeLimit } from '../../backends/time-limit.js';
import type { LatestStatuses } from '../../checkers/liveness/rest/statuses.js';
import type { Answer, Client } from '../../core/contracts/system.js';
import type { Operation } from '../../core/history/events.js';
import type { QuiescenceStep } from '../../core/history/liveness-events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';
import type { MembershipChange } from '../../core/ports/membership.js';
import type { ProbeResult } from '../../core/ports/probe.js';
import { invokeWithTimeout } from '../load/client-load.js';

const OPERATOR_LIMIT_US = usFromMs(120_000);

interface Asking {
  readonly timeoutMs: number;
  readonly home?: NodeId | undefined;
  /** Whether the result of a successful operation is recorded. It may be large. */
  readonly keepsValue?: boolean;
}

/** "remove n2" */
export function describeChange({ change, node, staysJoint }: MembershipChange): string {
  return `${staysJoint ? 'stay in the joint configuration that removes' : change} ${node}`;
}

/** The cluster in the run's last phase. Every status and answer that it gives is recorded. */
export class ObservedCluster {
  constructor(
    readonly cluster: Cluster,
    readonly statuses: LatestStatuses,
    readonly record: (step: QuiescenceStep) => void,
  ) {}

  async poll(nodes: readonly NodeId[] = this.statuses.nodes): Promise<void> {
    const all = await Promise.all(nodes.map(async (node) => [node, await this.cluster.status(node)] as const));
    const changed = all.filter(([node, status]) => !isDeepStrictEqual(status, this.statuses.of(node)));
    this.record({ kind: 'statuses', changed: Object.fromEntries(changed) });
  }

  async ask(client: Client, operation: Operation, { timeoutMs, home, keepsValue }: Asking): Promise<Answer> {
    const { clock } = this.cluster;
    const sinceUs = clock.nowUs();
    const answer = await invokeWithTimeout(client, operation, timeoutMs, clock);
    const { value: _, ...brief } = { value: undefined, ...answer };
    this.record({ kind: 'asked', sinceUs, operation, answer: keepsValue ? answer : brief, ...(home && { home }) });
    return answer;
  }

  /** Records an operator's request, and limits the wait for its reply, because a client library may wait for ever. */
  requested(node: NodeId, what: string, reply: Promise<ProbeResult> | undefined): Promise<ProbeResult> | undefined {
    if (reply) this.record({ kind: 'request', node, what });
    const detail = `the adapter did not return within ${formatDuration(OPERATOR_LIMIT_US)}`;
    return reply && withTimeLimit(this.cluster.clock, OPERATOR_LIMIT_US, reply, () => ({ confirmed: false, detail }));
  }

  sleep(durationUs: Micros): Promise<void> {
    return sleep(this.cluster.clock, Math.ceil(durationUs));
  }
}
