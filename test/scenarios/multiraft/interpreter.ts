import {
  createMultiRaft,
  DEFAULT_MULTI_RAFT_OPTIONS,
  groupOf,
  type RangeMap,
  slotOf,
} from '../../../src/consensus/multiraft/index.js';
import { initialMap } from '../../../src/consensus/multiraft/range-map.js';
import type { ClientResponse, Effect, Input, PersistEffect, Protocol } from '../../../src/core/contracts/protocol.js';
import type { Value } from '../../../src/core/history/events.js';
import type { BuiltInStep } from '../../../src/core/history/trace.js';
import { type NodeId, nodeIds } from '../../../src/core/kernel/ids.js';
import { Random } from '../../../src/core/kernel/random.js';

type Node = Protocol<unknown>;

/**
 * Runs the commands of a transcript: `cluster NODES GROUPS`, `write KEY VALUE`, `read KEY` and `rebalance`, which lets the map's
 * leader choose a split or a move. Messages and writes to disk take no time. One client sends all operations.
 */
export class Interpreter {
  private readonly nodes = new Map<NodeId, Node>();
  private readonly timers = new Map<string, { readonly node: NodeId; readonly timer: string; readonly atUs: number }>();
  private readonly queue: { readonly node: NodeId; readonly input: Input<unknown> }[] = [];
  private nowUs = 0;
  private lines: string[] = [];
  private requests = 0;
  private response: ClientResponse | undefined;
  /** The client's copy of the range map: at first that of the new cluster, then the latest that a node sent. */
  private map: RangeMap | undefined;

  execute(command: string): string {
    this.lines = [];
    const [name, ...args] = command.split(' ');
    const [first = '', second = ''] = args;
    if (name === 'cluster') this.start(Number(first), Number(second));
    else if (name === 'write') this.ask({ f: 'write', key: first, value: second });
    else if (name === 'read') this.ask({ f: 'read', key: first });
    else if (name === 'rebalance') this.rebalance();
    else throw new Error(`unknown command: ${command}`);
    return this.lines.join('\n');
  }

  private start(count: number, groups: number): void {
    const random = new Random(1);
    const ids = nodeIds(count);
    this.map = initialMap(groups);
    const options = { ...DEFAULT_MULTI_RAFT_OPTIONS, groups, rebalanceMs: 3_600_000 };
    for (const id of ids) {
      const node = createMultiRaft({ id, nodes: ids, random: random.fork(id), options }) as Node;
      this.nodes.set(id, node);
      this.carryOut(id, node.start([], 0));
    }
    this.run(2_000_000);
  }

  /** Fires the timer by which the map's leader decides on the next change. */
  private rebalance(): void {
    for (const node of this.nodes.keys()) this.input(node, { kind: 'timer', timer: 'rebalance' });
    this.run(1_000_000);
  }

  /** Sends the operation, and follows the nodes' redirects. */
  private ask(operation: { readonly f: string; readonly key: string; readonly value?: Value }): void {
    let [node = ''] = this.nodes.keys();
    for (let attempt = 0; attempt < 5; attempt++) {
      const { map } = this;
      const extra = map && { version: map.version, group: groupOf(map, slotOf(operation.key)) };
      this.response = undefined;
      this.input(node, { kind: 'request', id: ++this.requests, request: { operation, ...(extra && { extra }) } });
      this.run(500_000);
      const response = this.response as ClientResponse | undefined;
      if (response?.type !== 'redirect') {
        this.lines.push(`${node} answers ${JSON.stringify(response)}`);
        return;
      }
      if (response.map !== undefined) {
        this.map = response.map as RangeMap;
        this.lines.push(`${node} gives the client version ${this.map.version} of the map`);
      } else {
        this.lines.push(`${node} sends the client to ${response.leader}`);
        node = response.leader ?? node;
      }
    }
  }

  private run(forUs: number): void {
    const endUs = this.nowUs + forUs;
    for (;;) {
      const next = this.queue.shift();
      if (next !== undefined) {
        this.carryOut(next.node, this.nodes.get(next.node)?.step(next.input, this.nowUs) ?? []);
        continue;
      }
      const [due] = [...this.timers].sort(([, a], [, b]) => a.atUs - b.atUs);
      if (due === undefined || due[1].atUs > endUs) break;
      this.timers.delete(due[0]);
      this.nowUs = due[1].atUs;
      this.input(due[1].node, { kind: 'timer', timer: due[1].timer });
    }
    this.nowUs = endUs;
  }

  private input(node: NodeId, input: Input<unknown>): void {
    this.queue.push({ node, input });
  }

  private carryOut(node: NodeId, effects: readonly Effect<unknown>[]): void {
    for (const effect of effects) {
      if (effect.kind === 'send') this.input(effect.to, { kind: 'receive', from: node, message: effect.message });
      else if (effect.kind === 'persist') this.persist(node, effect);
      else if (effect.kind === 'reply') this.response = effect.response;
      else if (effect.kind === 'trace') this.tell(node, effect.step as BuiltInStep);
      else {
        const name = `${node} ${effect.timer}`;
        this.timers.delete(name);
        if (effect.kind !== 'set-timer') continue;
        this.timers.set(name, { node, timer: effect.timer, atUs: this.nowUs + effect.afterUs });
      }
    }
  }

  private persist(node: NodeId, { then, token }: PersistEffect<unknown>): void {
    this.carryOut(node, then);
    if (token !== undefined) this.input(node, { kind: 'persisted', token });
  }

  /**
   * Adds a step to the output. A step that several replicas take is printed once. Only elections and served keys name
   * their node.
   */
  private tell(node: NodeId, step: BuiltInStep): void {
    const line = describe(step);
    if (line === undefined) return;
    const told = `${step.name === 'ServeKey' || step.name === 'GroupStep' ? `${node} ` : ''}${line}`;
    if (!this.lines.includes(told)) this.lines.push(told);
  }
}

function describe(step: BuiltInStep): string | undefined {
  switch (step.name) {
    case 'GroupStep':
      return step.step.name === 'BecomeLeader' ? `leads ${step.group}` : undefined;
    case 'ServeKey':
      return `serves slot ${step.slot} in ${step.group}`;
    case 'SplitRange':
      return `the map splits a range at slot ${step.slot}`;
    case 'BeginMove':
      return `the map moves slots ${step.from} to ${step.to - 1} from ${step.source} to ${step.target}`;
    case 'ReleaseRange':
      return `${step.group} releases slots ${step.from} to ${step.to - 1}`;
    case 'TakeRange':
      return `${step.group} takes slots ${step.from} to ${step.to - 1}`;
    case 'FinishMove':
      return `the map has version ${step.version}`;
    default:
      return undefined;
  }
}
