import { loadPatched } from '../../../../src/consensus/patches/load.js';
import {
  createRaft,
  DEFAULT_RAFT_OPTIONS,
  type RaftMessage,
  type RaftOptions,
  type RaftRecord,
} from '../../../../src/consensus/raft/index.js';
import type { ClientRequest, ClientResponse, Effect, Protocol } from '../../../../src/core/contracts/protocol.js';
import type { BuiltInStep } from '../../../../src/core/history/trace.js';
import type { NodeId } from '../../../../src/core/kernel/ids.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { MembershipChange } from '../../../../src/core/ports/membership.js';
import { patchWith } from '../../../support/patches.js';

type RaftEffect = Effect<RaftMessage>;
type Persist = Extract<RaftEffect, { kind: 'persist' }>;

export interface InFlight {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: RaftMessage;
}

/** One node: its protocol while it is up, its timers, its disk, and the writes that are not synced yet. */
export class TestNode {
  core: Protocol<RaftMessage> | undefined;
  readonly timers = new Map<string, number>();
  disk: RaftRecord[] = [];
  readonly unsynced: Persist[] = [];
  boots = 0;
  clockRate = 1;

  constructor(readonly id: NodeId) {}

  get up(): boolean {
    return this.core !== undefined;
  }
}

/**
 * Raft nodes without a real host. A node acts only when a test delivers a message, completes a sync or fires a timer.
 */
export class TestCluster {
  readonly nodes = new Map<NodeId, TestNode>();
  /** Messages in flight, in the order in which they were sent. */
  messages: InFlight[] = [];
  nowUs = 0;
  private requests = 0;
  private readonly options: RaftOptions;
  private readonly createRaft: typeof createRaft;

  /** Observers that a test can set. */
  onTrace: (node: TestNode, step: BuiltInStep) => void = () => {};
  onReply: (node: TestNode, id: number, response: ClientResponse) => void = () => {};

  constructor(
    readonly ids: readonly NodeId[],
    { mutant, ...options }: ClusterOptions = {},
    private readonly seed = 1,
  ) {
    this.options = { ...DEFAULT_RAFT_OPTIONS, ...options };
    const patch = mutant === undefined ? undefined : patchWith(mutant);
    this.createRaft = loadPatched({ createRaft }, 'src/consensus/raft/index.ts', patch).createRaft;
    for (const id of ids) this.nodes.set(id, new TestNode(id));
  }

  node(id: NodeId): TestNode {
    const node = this.nodes.get(id);
    if (!node) throw new Error(`no node ${id}`);
    return node;
  }

  start(id: NodeId): void {
    const node = this.node(id);
    const random = new Random(this.seed).fork(id).fork(String(node.boots++));
    node.core = this.createRaft({ id, nodes: this.ids, random, options: this.options });
    this.carryOut(node, node.core.start(node.disk, this.localUs(node)));
  }

  startAll(): void {
    for (const id of this.ids) this.start(id);
  }

  /** Simulates a power failure: memory and unsynced writes are lost. */
  crash(id: NodeId): void {
    const node = this.node(id);
    node.core = undefined;
    node.unsynced.length = 0;
    node.timers.clear();
  }

  /** Delivers the message at this index of `messages`. It is lost if the receiver is down. */
  deliver(index = 0): void {
    const [inFlight] = this.messages.splice(index, 1);
    if (!inFlight) return;
    const node = this.node(inFlight.to);
    // The receiver gets a copy, as over a real network.
    const message = JSON.parse(JSON.stringify(inFlight.message)) as RaftMessage;
    this.step(node, { kind: 'receive', from: inFlight.from, message });
  }

  /** Completes the node's oldest write. Returns false if there is none. */
  sync(id: NodeId): boolean {
    const node = this.node(id);
    const persist = node.unsynced.shift();
    if (!persist) return false;
    const records = persist.records as readonly RaftRecord[];
    node.disk = persist.mode === 'replace' ? [...records] : [...node.disk, ...records];
    this.carryOut(node, persist.then);
    if (persist.token !== undefined) this.step(node, { kind: 'persisted', token: persist.token });
    return true;
  }

  fire(id: NodeId, timer: string): void {
    const node = this.node(id);
    node.timers.delete(timer);
    this.step(node, { kind: 'timer', timer });
  }

  /** Fires the timers that are due by the node's own clock. */
  fireDue(id: NodeId): void {
    const node = this.node(id);
    for (const [timer, dueUs] of [...node.timers]) {
      if (dueUs <= this.localUs(node) && node.timers.get(timer) === dueUs) this.fire(id, timer);
    }
  }

  /** Sends a client's request. Returns the id with which `onReply` reports the answer. */
  request(id: NodeId, request: ClientRequest): number {
    const requestId = ++this.requests;
    this.step(this.node(id), { kind: 'request', id: requestId, request });
    return requestId;
  }

  /** Asks the node to transfer its leadership. Returns the id with which `onReply` reports the answer. */
  transfer(id: NodeId, target: NodeId): number {
    const requestId = ++this.requests;
    const node = this.node(id);
    this.carryOut(node, node.core?.transferLeadership?.(requestId, target, this.localUs(node)) ?? []);
    return requestId;
  }

  /** Asks the node to change the membership. Returns the id with which `onReply` reports the answer. */
  changeMembership(id: NodeId, change: MembershipChange): number {
    const requestId = ++this.requests;
    const node = this.node(id);
    this.carryOut(node, node.core?.changeMembership?.(requestId, change, this.localUs(node)) ?? []);
    return requestId;
  }

  /** Lets time pass without faults: all messages arrive and all syncs succeed at once. */
  runCalmly(durationUs: number, meanwhile: () => void = () => {}): void {
    const endUs = this.nowUs + durationUs;
    while (this.nowUs < endUs) {
      this.runUntilIdle();
      meanwhile();
      this.nowUs += 1000;
      for (const id of this.ids) this.fireDue(id);
    }
    this.runUntilIdle();
  }

  /** Delivers messages and completes syncs until none is left. */
  runUntilIdle(): void {
    for (let rounds = 0; rounds < 100_000; rounds++) {
      let busy = false;
      for (const id of this.ids) busy = this.sync(id) || busy;
      if (this.messages.length > 0) {
        this.deliver();
        busy = true;
      }
      if (!busy) return;
    }
    throw new Error('the nodes never stop talking');
  }

  localUs(node: TestNode): number {
    return Math.floor(this.nowUs * node.clockRate);
  }

  private step(node: TestNode, input: Parameters<Protocol<RaftMessage>['step']>[0]): void {
    if (!node.core) return;
    this.carryOut(node, node.core.step(input, this.localUs(node)));
  }

  private carryOut(node: TestNode, effects: readonly RaftEffect[]): void {
    for (const effect of effects) {
      switch (effect.kind) {
        case 'send':
          this.messages.push({ from: node.id, to: effect.to, message: effect.message });
          break;
        case 'persist':
          node.unsynced.push(effect);
          break;
        case 'set-timer':
          node.timers.set(effect.timer, this.localUs(node) + effect.afterUs);
          break;
        case 'clear-timer':
          node.timers.delete(effect.timer);
          break;
        case 'reply':
          this.onReply(node, effect.id, effect.response);
          break;
        case 'trace':
          this.onTrace(node, effect.step as BuiltInStep);
          break;
      }
    }
  }
}

/** `mutant` is the name of a known bug that all nodes have. */
export type ClusterOptions = Partial<RaftOptions> & { readonly mutant?: string };
