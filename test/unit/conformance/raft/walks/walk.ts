import fc from 'fast-check';
import { entryAt, firstKnown, prefix } from '../../../../../spec/log.js';
import { CHANGES } from '../../../../../spec/raft/configurations.js';
import type { Defect } from '../../../../../spec/raft/defects.js';
import type { RaftAction, RaftHandler, RaftStep } from '../../../../../spec/raft/extend.js';
import { IS_LEADER, type NewEntry } from '../../../../../spec/raft/guards.js';
import type { RaftMessage } from '../../../../../spec/raft/messages.js';
import type { RaftSpecification } from '../../../../../spec/raft/raft.js';
import { type Persistent, type Server, snapshotIndexOf } from '../../../../../spec/raft/server.js';
import { tracedRaft } from '../../../../../spec/raft/traced.js';
import { failedGuard, takeStep } from '../../../../../spec/steps.js';
import { Random } from '../../../../../src/core/kernel/random.js';

/* Random walks of `spec/raft`. Each step is one that the specification offers and whose guards hold. */

/** Groups of actions that a walk may disable, so that the other actions get further. */
const OPTIONAL = {
  restarts: ['Restart'],
  'step-down': ['StepDown'],
  snapshots: ['TakeSnapshot', 'Compact', 'SendSnapshot'],
  reads: ['ReadRequest', 'ReadIndex', 'LeaseRead'],
  transfer: ['TransferLeadership', 'TimeoutNow', 'ResumeLeadership'],
  membership: CHANGES,
};
type Optional = keyof typeof OPTIONAL;
export const ALL_ACTIONS = Object.keys(OPTIONAL) as Optional[];

/** How often a server tries each action. The others have the weight 1. */
const WEIGHTS: Readonly<Record<string, number>> = {
  Durable: 40,
  BecomeLeader: 40,
  AdvanceCommitIndex: 40,
  AppendEntries: 40,
  Apply: 20,
  ClientRequest: 12,
  SendSnapshot: 15,
  TimeoutNow: 20,
  ReadIndex: 10,
  Compact: 4,
  ReadRequest: 3,
  ResumeLeadership: 2,
  RemoveServer: 5,
  AddServer: 10,
  AddLearner: 20,
  PromoteLearner: 20,
  LeaveJointConsensus: 20,
};

/** With more than this many messages in flight, the oldest are lost. */
const IN_FLIGHT = 40;

export interface Plan {
  readonly seed: number;
  readonly length: number;
  readonly servers: number;
  readonly preVote: boolean;
  readonly uses: readonly Optional[];
  /** Whether restarts and needless elections are frequent. Without them, a cluster gets further. */
  readonly isRestless: boolean;
  readonly defect?: Defect;
}

export const plans: fc.Arbitrary<Plan> = fc.record({
  seed: fc.noBias(fc.nat()),
  length: fc.noBias(fc.integer({ min: 100, max: 600 })),
  servers: fc.constantFrom(3, 3, 3, 3, 1, 2, 4, 5),
  preVote: fc.boolean(),
  isRestless: fc.boolean(),
  uses: fc.noBias(fc.subarray(ALL_ACTIONS)),
});

/** An action, or all handlers of one message. */
export interface Move extends Pick<RaftStep, 'self' | 'before' | 'after' | 'sends'> {
  /** The action, or the last handler. */
  readonly rule: string;
  readonly input: unknown;
  readonly received?: RaftMessage;
}

export function walk(plan: Plan): Move[] {
  const walker = new Walker(plan);
  while (walker.moves.length < plan.length) walker.advance();
  return walker.moves;
}

class Walker {
  readonly moves: Move[] = [];
  private readonly specification: RaftSpecification;
  private readonly random: Random;
  private readonly nodes: Server[];
  private readonly network: RaftMessage[] = [];
  /** The actions to draw from, each repeated according to its weight. */
  private readonly actions: RaftAction[];
  /** The server whose messages are held back, so that others are elected and logs diverge. */
  private isolated = -1;
  private readonly followers = new Set<number>();

  constructor(private readonly plan: Plan) {
    const { seed, servers, preVote, uses, defect } = plan;
    this.specification = tracedRaft({ servers, preVote }, defect);
    this.random = new Random(seed);
    this.nodes = [...this.specification.initial.nodes];
    const unused = Object.entries(OPTIONAL).flatMap(([name, rules]) => (uses.includes(name as Optional) ? [] : rules));
    this.actions = this.specification.actions
      .filter(({ name }) => !unused.includes(name))
      .flatMap((action) => Array<RaftAction>(WEIGHTS[action.name] ?? 1).fill(action));
    for (const self of this.nodes.keys()) this.act(self, this.named('Restart'));
  }

  advance(): void {
    const { random, nodes, network } = this;
    if (random.chance(0.002)) this.isolated = random.pick([-1, ...nodes.keys(), ...this.leaders(), ...this.leaders()]);
    const passing = network.filter(({ from, to }) => from !== this.isolated && to !== this.isolated);
    if (passing.length > 0 && random.chance(0.3)) {
      const message = random.chance(0.7) ? (passing.at(-1) as RaftMessage) : random.pick(passing);
      if (!random.chance(0.05)) network.splice(network.indexOf(message), 1);
      if (!random.chance(0.05)) this.deliver(message);
      return;
    }
    const self = random.pick([...nodes.keys()]);
    const action = random.pick(this.actions);
    const { state } = nodes[self] as Server;
    // Make elections rare while the server hears from a leader. A pre-candidate tries to become candidate soon.
    const hearsLeader = self !== this.isolated && this.leaders().some((leader) => leader !== this.isolated);
    const isRare = ['Restart', 'StepDown', ...(hearsLeader ? ['PreVote', 'RequestVote'] : [])].includes(action.name);
    if (state === 'PreCandidate' && random.chance(0.3)) this.act(self, this.named('RequestVote'));
    else if (!isRare || random.chance(this.plan.isRestless ? 0.3 : 0.05)) this.act(self, action);
  }

  private leaders(): number[] {
    return [...this.nodes.keys()].filter((server) => this.nodes[server]?.state === 'Leader');
  }

  private named(name: string): RaftAction {
    return this.specification.actions.find((action) => action.name === name) as RaftAction;
  }

  private act(self: number, action: RaftAction): void {
    const node = this.nodes[self] as Server;
    if (node.state !== 'Leader' && action.guards.includes(IS_LEADER)) return;
    const enabled = this.offers(self, action).filter((input) => !failedGuard(action.guards, node, input, self));
    if (enabled.length === 0) return;
    const input = this.random.pick(enabled);
    this.moved({ ...takeStep(action, node, input, self), rule: action.name, input });
  }

  /** The parameters that the specification offers, without its bounds. */
  private offers(self: number, action: RaftAction): readonly unknown[] {
    const node = this.nodes[self] as Server;
    const unbounded = { ...this.specification.initial.shared, elections: -1, restarts: -1, acked: [null] };
    const offers = action.choices?.(action.name === 'AppendEntries' ? this.narrowed(node) : node, self, unbounded) ?? [
      {},
    ];
    const unique = this.moves.length + 1;
    switch (action.name) {
      case 'Restart':
        // Sometimes recover the state in memory instead of the disk's: a process that is only killed loses no write.
        return offers.map((disk: Persistent) => withSnapshot(this.random.chance(0.7) ? disk : node));
      case 'AppendEntries':
        // Usually send as many entries as allowed, so that followers keep up.
        return this.random.chance(0.3)
          ? offers
          : offers.toSorted((one, other) => other.entries.length - one.entries.length).slice(0, 1);
      case 'ReadRequest':
        return offers.map((read) => ({ ...read, id: unique }));
      case 'LeaseRead':
        // A walk has no clocks, so model the lease's expiry: allow no lease read once any server is in a later term.
        return this.nodes.some(({ currentTerm }) => currentTerm > node.currentTerm) ? [] : offers;
      case 'ClientRetry': {
        const entry = entryAt(node.log, node.log.length);
        if (entry?.value == null || entry.configuration !== undefined) return [];
        return [{ index: node.log.length + 1, entry: { term: node.currentTerm, value: entry.value } }];
      }
      default:
        if (action.name !== 'ClientRequest' && !CHANGES.includes(action.name)) return offers;
        return offers.map(({ index, entry }: NewEntry) => ({ index, entry: { ...entry, value: unique } }));
    }
  }

  /**
   * Narrows a leader's choices. The specification offers every part of the log after `matchIndex`, for each follower.
   * This keeps up to three entries, for one follower.
   */
  private narrowed(leader: Server): Server {
    const { random } = this;
    const { length } = leader.log;
    const to = random.int(0, this.nodes.length - 1);
    const matchIndex = leader.matchIndex.map((index, server) =>
      server === to ? random.pick([index, random.int(Math.min(index, length), length)]) : length + 1,
    );
    const end = Math.min(length, (matchIndex[to] as number) + 3);
    return { ...leader, matchIndex, log: prefix(leader.log, end) };
  }

  private deliver(message: RaftMessage): void {
    const self = message.to;
    const before = this.nodes[self] as Server;
    // A server that has heard from a leader may ignore a candidate, but only before it enters that candidate's term.
    if (message.type === 'AppendEntriesRequest' && message.term >= before.currentTerm) this.followers.add(self);
    const mayIgnore = this.followers.has(self) && this.random.chance(0.2);
    const handlers = this.specification.handlers.filter(({ on }) => on?.includes(message.type) ?? true);
    const isIgnoring = ({ name }: RaftHandler) => name === 'IgnoreVoteRequest';
    let move: Move = { self, before, after: before, sends: [], rule: '', input: message, received: message };
    for (const handler of [...(mayIgnore ? handlers.filter(isIgnoring) : []), ...handlers]) {
      if (failedGuard(handler.guards, move.after, message, self)) continue;
      const { after, sends } = takeStep(handler, move.after, message, self);
      move = { ...move, after, sends, rule: handler.name };
      if (handler.consumes !== false) break;
    }
    this.moved(move);
    // A server that is told to campaign does so "at once" (thesis §3.10), so a complete trace must show the candidacy
    // next.
    if (move.after.toldToCampaign) this.act(self, this.named('RequestVote'));
  }

  private moved(move: Move): void {
    this.moves.push(move);
    this.nodes[move.self] = move.after;
    this.network.push(...move.sends);
    if (this.network.length > IN_FLIGHT) this.network.splice(0, move.sends.length);
  }
}

/** Adds to a recovered state the snapshot that covers the compacted beginning of its log. */
function withSnapshot(recovered: Persistent): Persistent {
  const { currentTerm, votedFor, log } = recovered;
  const covered = entryAt(log, firstKnown(log))?.covered ? firstKnown(log) : 0;
  return { currentTerm, votedFor, log, snapshotIndex: Math.max(covered, snapshotIndexOf(recovered)) };
}
