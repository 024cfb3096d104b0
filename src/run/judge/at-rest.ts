import type { Cluster } from '../../backends/cluster.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { Answer, Client, ClientContext, System } from '../../core/contracts/system.js';
import type { NodeStatus, Operation } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';
import type { MembershipChange, MembershipReply } from '../../core/ports/membership.js';
import type { Requests } from '../../core/ports/requests.js';
import { excerpt } from '../../core/reading/malformed.js';
import { askInTime, closeClient } from '../load/client-load.js';
import { onlyReads } from '../plan/only-reads.js';

export const AT_REST = 'at-rest';

/** A late request of the load, or a timer from before, may spoil one try. */
const TRIES = 3;

/** While waiting for the cluster to rest: polls of the status during one election's time, and polls before giving up. */
const POLLS = { inElection: 8, most: 80 } as const;

const TIMEOUT_MS = 5000;
const MOST_KEYS = 6;

interface Context {
  readonly system: System;
  readonly cluster: Cluster;
  /** See `atRestMs` of the system. */
  readonly electionMs: number;
  /** The run's final reads. */
  readonly reads: readonly Operation[];
  /** Some operations of the run. */
  readonly operations: readonly Operation[];
  readonly newClient: (context: Pick<ClientContext<unknown>, 'requests' | 'timeoutMs' | 'home'>) => Client;
}

/** A cluster whose nodes have the same term and commit index, and keep them. */
interface Rest {
  readonly leader: NodeId;
  readonly followers: readonly NodeId[];
  readonly statuses: ReadonlyMap<NodeId, NodeStatus>;
}

interface Problem {
  readonly rule:
    | 'unanswered-request'
    | 'wrong-leader-named'
    | 'failed-transfer'
    | 'different-states'
    | 'needless-election'
    | 'failed-change';
  readonly said: string;
}

type Probe = (rest: Rest) => Promise<Problem | undefined>;

/**
 * Asks a healthy cluster without load for one thing at a time. Under load, the next request or a retry hides that a request was
 * forgotten, and faults excuse an operator's request that fails. Undefined if all went well, or if the cluster does not come to rest.
 *
 * This comes after the run's last event and is not recorded, so a seed has the same events with and without it.
 */
export function checkAtRest(context: Context): Promise<CheckResult | undefined> {
  return context.cluster.run(() => new Examination(context).run());
}

class Examination {
  /** The first request of this try that got no answer. */
  private unanswered: Problem | undefined;

  private readonly requests: Requests = {
    request: async (node, request) => {
      const { tries } = this;
      const reply = await this.context.cluster.requests.request(node, request);
      if (reply.kind === 'lost' && tries === this.tries) {
        const said = `${node} did not answer ${request.method} ${request.path} ${shown(request.body)}`;
        this.unanswered ??= { rule: 'unanswered-request', said };
      }
      return reply;
    },
  };
  private tries = 0;

  constructor(private readonly context: Context) {}

  async run(): Promise<CheckResult | undefined> {
    const { system, cluster } = this.context;
    const endUs = cluster.clock.nowUs();
    const hasMany = cluster.nodes.length > 1;
    const probes: Probe[] = [async (rest) => wrongLeader(rest)];
    // The reads come before any update, which could overwrite a difference.
    if (hasMany && system.transferLeadership)
      probes.push(
        (rest) => this.readEverywhere(rest),
        (rest) => this.transfers(rest),
      );
    probes.push((rest) => this.loneOperations(rest));
    if (hasMany && system.changeMembership) probes.push((rest) => this.changes(rest));
    for (const probe of probes) {
      const problems: Problem[] = [];
      while (problems.length < TRIES) {
        const rest = await this.untilRest();
        if (!rest) return undefined;
        this.tries++;
        this.unanswered = undefined;
        const found = await probe(rest);
        const problem = this.unanswered ?? found;
        if (problem === undefined) break;
        problems.push(problem);
      }
      if (problems.length === TRIES) return violation(problems, endUs);
    }
    return undefined;
  }

  private async untilRest(): Promise<Rest | undefined> {
    const { cluster, electionMs } = this.context;
    let before: string | undefined;
    for (let polls = 0; polls < POLLS.most; polls++) {
      const statuses = await this.statuses();
      const [leader, ...rivals] = cluster.nodes.filter((node) => statuses.get(node)?.role === 'leader');
      const followers = cluster.nodes.filter((node) => statuses.get(node)?.role === 'follower');
      const [state, ...others] = new Set([...statuses.values()].map((each) => `${each.term} ${each.commitIndex}`));
      const agree = leader && rivals.length === 0 && followers.length === statuses.size - 1 && others.length === 0;
      if (agree && state === before) return { leader, followers, statuses };
      before = agree ? state : undefined;
      await sleep(cluster.clock, Math.ceil(usFromMs(electionMs) / POLLS.inElection));
    }
    return undefined;
  }

  private async statuses(): Promise<Map<NodeId, NodeStatus>> {
    const { cluster } = this.context;
    return new Map(await Promise.all(cluster.nodes.map(async (node) => [node, await cluster.status(node)] as const)));
  }

  private async loneOperations({ leader, statuses }: Rest): Promise<Problem | undefined> {
    const { cluster, operations, reads } = this.context;
    await this.perform([...operations, ...reads.slice(-2)]);
    const [before, after] = [statuses.get(leader)?.term, (await cluster.status(leader)).term];
    if (after === before) return undefined;
    return {
      rule: 'needless-election',
      said: `${leader} was deposed while one client asked for one thing after the other`,
    };
  }

  /** A request that the node must refuse needs an answer too. */
  private async transfers({ leader, followers: [follower = leader] }: Rest): Promise<Problem | undefined> {
    const { system, cluster } = this.context;
    await system.transferLeadership?.(this.requests, follower, leader, cluster.address);
    await system.transferLeadership?.(this.requests, leader, leader, cluster.address);
    const [problem] = await Promise.all([
      this.transfer(leader, follower),
      // Sent a little later, so that it meets the transfer.
      sleep(cluster.clock, usFromMs(1)).then(() => this.change(leader, { change: 'add', node: follower })),
    ]);
    return problem;
  }

  private async transfer(leader: NodeId, target: NodeId): Promise<Problem | undefined> {
    const { system, cluster, electionMs } = this.context;
    const { clock } = cluster;
    const reply = await system.transferLeadership?.(this.requests, leader, target, cluster.address);
    for (const untilUs = clock.nowUs() + usFromMs(electionMs); clock.nowUs() < untilUs; ) {
      if ((await cluster.status(target)).role === 'leader') return undefined;
      await sleep(clock, Math.ceil(usFromMs(electionMs) / POLLS.most));
    }
    return {
      rule: 'failed-transfer',
      said: `${leader} did not hand its leadership over to ${target} (${reply?.detail})`,
    };
  }

  /** Clients see only the leader's state. So each node leads in turn. */
  private async readEverywhere({ leader, followers }: Rest): Promise<Problem | undefined> {
    const reads = this.context.reads.filter(onlyReads).slice(-MOST_KEYS);
    if (reads.length === 0) return undefined;
    const expected = await this.perform(reads, leader);
    for (const [place, node] of followers.entries()) {
      const problem = await this.transfer(followers[place - 1] ?? leader, node);
      if (problem) return problem;
      for (const [index, answer] of (await this.perform(reads, node)).entries()) {
        const [first, read] = [expected[index], reads[index]];
        if (answer.type !== 'ok' || first?.type !== 'ok') continue;
        if (JSON.stringify(answer.value) === JSON.stringify(first.value)) continue;
        const asked = `${read?.f} ${read?.key ?? shown(read?.value)}`;
        const said = `${leader} answered ${asked} with ${shown(first.value)}, and ${node} with ${shown(answer.value)}`;
        return { rule: 'different-states', said };
      }
    }
    return undefined;
  }

  /** A new leader, which no client has asked for anything, removes a node and adds it again. */
  private async changes({ leader: node, followers: [follower = node] }: Rest): Promise<Problem | undefined> {
    const { system } = this.context;
    await this.change(follower, { change: 'add', node });
    const hasMoved = system.transferLeadership && (await this.transfer(node, follower)) === undefined;
    const [leader, member] = hasMoved ? [follower, node] : [node, follower];
    // Only the backend can empty a disk.
    const away: MembershipChange[] = system.returnsEmpty ? [] : [{ change: 'remove', node: member }];
    if (system.changeStages?.includes('joint'))
      away.unshift(...away.map((each) => ({ ...each, staysJoint: true }) as const));
    const back = (['add', 'promote'] as const).map((change) => ({ change, node: member }));
    // All are asked for, so that the next try finds the node in the cluster.
    let problem: Problem | undefined;
    for (const change of [...away, ...back]) {
      const reply = await this.change(leader, change);
      if (reply?.confirmed === false) problem ??= { rule: 'failed-change', said: reply.detail };
    }
    return problem;
  }

  private async change(leader: NodeId, change: MembershipChange): Promise<MembershipReply | undefined> {
    const { system, cluster } = this.context;
    return system.changeMembership?.(this.requests, leader, change, cluster.address);
  }

  private async perform(operations: readonly Operation[], home?: NodeId): Promise<Answer[]> {
    const { cluster, newClient } = this.context;
    const client = newClient({ requests: this.requests, timeoutMs: TIMEOUT_MS, ...(home && { home }) });
    const answers: Answer[] = [];
    for (const operation of operations) {
      const answer = await askInTime(client, operation, TIMEOUT_MS, cluster.clock);
      answers.push(answer);
      if (answer.type === 'info' || this.unanswered) break;
    }
    void closeClient(client);
    return answers;
  }
}

function wrongLeader({ leader, statuses }: Rest): Problem | undefined {
  const [node, status] = [...statuses].find(([, each]) => each.leader !== leader) ?? [];
  if (node === undefined) return undefined;
  return {
    rule: 'wrong-leader-named',
    said: `${leader} led, but the status of ${node} named ${status?.leader ?? 'nobody'}`,
  };
}

function shown(value: unknown): string {
  return excerpt(JSON.stringify(value ?? null), 100);
}

function violation(problems: readonly Problem[], endUs: Micros): CheckResult {
  const { rule, said } = problems[0] as Problem;
  const title = `in a healthy cluster without load, ${said}`;
  const story = [
    `${showTime(endUs)}: the run ended, and with it all load. The history does not show what followed.`,
    ...problems.map((problem, index) => `Try ${index + 1}: ${problem.said}.`),
  ];
  return {
    checker: AT_REST,
    verdict: 'invalid',
    summary: `After the run, ${title}. ${TRIES} tries failed.`,
    anomalies: [{ kind: rule, title, story, operations: [], fromUs: endUs, toUs: endUs }],
    facts: {},
  };
}
