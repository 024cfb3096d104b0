import type { IdleRequestChecker } from '../../checkers/liveness/rest/idle-requests.js';
import type { LeaderAgreement } from '../../checkers/liveness/rest/statuses.js';
import { stretchedMs } from '../../core/contracts/election-time.js';
import type { Client, ClientContext, System } from '../../core/contracts/system.js';
import type { NodeStatus, Operation } from '../../core/history/events.js';
import type { QuietPeriodTest } from '../../core/history/liveness-events.js';
import { onlyReads } from '../../core/history/only-reads.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { MembershipChange } from '../../core/ports/membership.js';
import type { ProbeResult } from '../../core/ports/probe.js';
import type { Requests } from '../../core/ports/requests.js';
import { closeClient } from '../load/client-load.js';
import { describeChange, type ObservedCluster } from './observed-cluster.js';

/**
 * Polling while the nodes do not agree yet: `inElection` polls within the time of one election, and `most` polls before
 * giving up.
 */
const POLLS = { inElection: 8, most: 80 } as const;

const TIMEOUT_MS = 5000;
const MOST_KEYS = 6;

export interface IdleProbeContext {
  readonly system: System;
  readonly observed: ObservedCluster;
  readonly electionMs: number;
  /** How long a membership change is requested again while the leader refuses it. */
  readonly changePatienceMs: number;
  /** The run's final reads. */
  readonly reads: readonly Operation[];
  /** Some operations of the run. */
  readonly operations: readonly Operation[];
  readonly newClient: (context: Pick<ClientContext<unknown>, 'requests' | 'timeoutMs' | 'home'>) => Client;
}

/** Sends a converged cluster one request at a time, and retries whatever the judge finds wrong. */
export function probeIdleCluster(judge: IdleRequestChecker, context: IdleProbeContext): Promise<void> {
  return new Examination(judge, context).run();
}

class Examination {
  private tries = 0;
  /** Ends the permission to exit that a removed node has, and restarts it if it has used that. */
  private restore: (() => Promise<void>) | undefined;

  constructor(
    private readonly judge: IdleRequestChecker,
    private readonly context: IdleProbeContext,
  ) {}

  async run(): Promise<void> {
    const { system, observed } = this.context;
    const hasMany = observed.cluster.nodes.length > 1;
    const transfers = hasMany && system.transferLeadership !== undefined;
    // `states` comes first among the exams that send requests: any update could overwrite a difference between the
    // nodes' states.
    const exams: [QuietPeriodTest, boolean, (rest: LeaderAgreement) => Promise<void>][] = [
      ['leader', true, async () => {}],
      ['states', transfers, (rest) => this.readEverywhere(rest)],
      ['transfers', transfers, (rest) => this.transfers(rest)],
      ['operations', true, (rest) => this.loneOperations(rest)],
      ['changes', hasMany && system.changeMembership !== undefined, (rest) => this.changes(rest)],
    ];
    for (const [exam, applies, ask] of exams) {
      while (applies && !this.judge.passed.has(exam)) {
        await this.restore?.();
        const rest = this.judge.isViolated ? undefined : await this.untilAgreed();
        if (!rest) return;
        this.tries++;
        observed.record({ kind: 'try', exam });
        await ask(rest);
        observed.record({ kind: 'tried' });
      }
    }
  }

  private async untilAgreed(): Promise<LeaderAgreement | undefined> {
    const { observed, electionMs } = this.context;
    let before: string | undefined;
    for (let polls = 0; polls < POLLS.most; polls++) {
      await observed.poll();
      const agreement = observed.statuses.agreement();
      if (agreement && agreement.state === before) return agreement;
      before = agreement?.state;
      await observed.sleep(usFromMs(electionMs) / POLLS.inElection);
    }
    return undefined;
  }

  /**
   * Wraps the cluster's `requests`, so that a request without a reply is recorded as `lost`, unless a later try has
   * begun.
   */
  private requestsFor(what: () => string): Requests {
    const { observed } = this.context;
    const { clock, requests } = observed.cluster;
    let batch = { timeUs: -1 as Micros, nodes: new Set<NodeId>() };
    return {
      connect: requests.connect,
      request: async (node, request) => {
        if (batch.timeUs !== clock.nowUs()) batch = { timeUs: clock.nowUs(), nodes: new Set() };
        const { tries } = this;
        const [asked, named] = [batch.nodes.add(node), what()];
        const reply = await requests.request(node, request);
        if (reply.kind === 'lost' && tries === this.tries)
          observed.record({ kind: 'lost', node, request: named, isToMany: asked.size > 1 });
        return reply;
      },
    };
  }

  private async loneOperations({ leader }: LeaderAgreement): Promise<void> {
    const { observed, operations, reads } = this.context;
    const all = [...operations, ...reads.slice(-2)];
    await this.perform(all);
    if ((this.judge.refusingNode ?? leader) !== leader) await this.perform(all, leader);
    await observed.poll([leader]);
  }

  /**
   * Requests leadership transfers, also ones that the node must refuse, such as at a follower: those need an answer
   * too.
   */
  private async transfers({ leader, followers: [follower = leader] }: LeaderAgreement): Promise<void> {
    const { observed } = this.context;
    await this.askToTransfer(follower, leader);
    await this.askToTransfer(leader, leader);
    await Promise.all([
      this.transfer(leader, follower),
      // Sent a little later, so that it arrives during the transfer.
      observed.sleep(usFromMs(1)).then(() => this.askToAddMember(leader, follower)),
    ]);
  }

  /** Transfers the leadership. Returns whether the target became leader within the time of one election. */
  private async transfer(leader: NodeId, target: NodeId): Promise<boolean> {
    const reply = await this.askToTransfer(leader, target);
    this.context.observed.record({ kind: 'transfer', node: leader, target, detail: reply?.detail ?? '' });
    return this.untilStatus(target, ({ role }) => role === 'leader');
  }

  /**
   * Transfers the leadership, sends the reads to the new leader, and waits for its first commit. Until then, it may
   * refuse or drop an operator's request (Ongaro, "bug in single-server membership changes", raft-dev, 2015-07-10).
   */
  private async replaceLeader(leader: NodeId, target: NodeId, reads?: readonly Operation[]): Promise<boolean> {
    const { observed } = this.context;
    await observed.poll([leader]);
    const before = observed.statuses.of(leader).commitIndex ?? Number.POSITIVE_INFINITY;
    if (!(await this.transfer(leader, target))) return false;
    if (reads) await this.perform(reads, target);
    // A higher index does not prove that the leader is ready, so a repeated try waits for the whole time.
    const isFirstTry = this.judge.problems.length === 0;
    await this.untilStatus(target, ({ commitIndex = 0 }) => isFirstTry && commitIndex > before);
    return true;
  }

  /** Returns whether the node reported such a status within the time of one election. */
  private async untilStatus(node: NodeId, isAwaited: (status: NodeStatus) => boolean): Promise<boolean> {
    const { observed, electionMs } = this.context;
    const { clock } = observed.cluster;
    for (const untilUs = clock.nowUs() + usFromMs(electionMs); clock.nowUs() < untilUs; ) {
      await observed.poll([node]);
      if (isAwaited(observed.statuses.of(node))) return true;
      await observed.sleep(usFromMs(electionMs) / POLLS.most);
    }
    return false;
  }

  /**
   * Reads the same keys at every node, to compare their states. Clients see only the leader's state, so each node is
   * made leader in turn.
   */
  private async readEverywhere({ leader, followers }: LeaderAgreement): Promise<void> {
    const reads = this.context.reads.filter(onlyReads).slice(-MOST_KEYS);
    if (reads.length === 0) return;
    await this.perform(reads, leader);
    for (const [index, node] of followers.entries()) {
      if (this.judge.isFailing || !(await this.replaceLeader(followers[index - 1] ?? leader, node, reads))) return;
    }
  }

  /** Asks a new leader, which has had no client request yet, to remove a node and add it again. */
  private async changes({ leader: node, followers: [follower = node] }: LeaderAgreement): Promise<void> {
    const { system, observed } = this.context;
    await this.askToAddMember(follower, node);
    const hasMoved = system.transferLeadership && (await this.replaceLeader(node, follower));
    const [leader, member] = hasMoved ? [follower, node] : [node, follower];
    // Skip the removal if the node must return with an empty disk, because only the backend can wipe it.
    const away: MembershipChange[] = system.returnsEmpty ? [] : [{ change: 'remove', node: member }];
    if (system.changeStages?.includes('joint'))
      away.unshift(...away.map((each) => ({ ...each, staysJoint: true }) as const));
    const back = (['add', 'promote'] as const).map((change) => ({ change, node: member }));
    // A removed server may exit at any later time, because it may learn of its removal late.
    const letLeave = () => (away.length > 0 ? observed.cluster.letLeave?.(member) : undefined);
    this.restore = letLeave();
    // Request every change even if one fails, so that the next try finds the node in the cluster.
    for (const change of [...away, ...back]) {
      const reply = await this.untilChanged(leader, change);
      if (reply)
        observed.record({ kind: 'change', change, reply: { confirmed: reply.confirmed, detail: reply.detail } });
      if (change.change === 'remove') continue;
      await this.restore?.();
      this.restore = letLeave();
    }
  }

  /**
   * Requests the change until it is carried out, as an operator does. A leader may refuse one while the previous change is
   * not committed, or while the learner catches up (Ongaro's thesis, §4.1 and §4.2.1).
   */
  private async untilChanged(leader: NodeId, change: MembershipChange): Promise<ProbeResult | undefined> {
    const { observed, electionMs, changePatienceMs } = this.context;
    const { clock } = observed.cluster;
    const fromUs = clock.nowUs();
    for (;;) {
      const reply = await this.askToChange(leader, change);
      const waitedUs = clock.nowUs() - fromUs;
      if (!reply || reply.confirmed || this.judge.isFailing || waitedUs >= usFromMs(changePatienceMs)) return reply;
      await observed.sleep(Math.max(usFromMs(electionMs) / POLLS.inElection, waitedUs / 2));
    }
  }

  private async askToTransfer(node: NodeId, target: NodeId) {
    const { system, observed } = this.context;
    const requests = this.requestsFor(() => `a request to hand the leadership over to ${target}`);
    const reply = system.transferLeadership?.(requests, node, target, observed.cluster.address);
    return observed.requested(node, `transfer leadership to ${target}`, reply);
  }

  /** Sends a request that must change nothing. */
  private askToAddMember(node: NodeId, member: NodeId) {
    return this.askToChange(node, { change: 'add', node: member }, `add ${member}, which is a member`);
  }

  private async askToChange(node: NodeId, change: MembershipChange, what = describeChange(change)) {
    const { system, observed } = this.context;
    const requests = this.requestsFor(() => `a request to ${change.change} ${change.node}`);
    return observed.requested(node, what, system.changeMembership?.(requests, node, change, observed.cluster.address));
  }

  private async perform(operations: readonly Operation[], home?: NodeId): Promise<void> {
    const { observed, newClient, electionMs } = this.context;
    const timeoutMs = stretchedMs(TIMEOUT_MS, electionMs);
    let what = 'a new client';
    const client = newClient({ requests: this.requestsFor(() => what), timeoutMs, ...(home && { home }) });
    for (const operation of operations) {
      what = `a client's ${operation.f}${operation.key === undefined ? '' : ` of ${operation.key}`}`;
      await observed.ask(client, operation, { timeoutMs, home, keepsValue: home !== undefined });
      if (this.judge.isFailing) break;
    }
    void closeClient(client);
  }
}
