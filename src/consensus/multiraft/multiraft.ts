import type {
  ClientRequest,
  ClientResponse,
  DurableRecord,
  Effect,
  Input,
  Protocol,
  ProtocolStatus,
} from '../../core/contracts/protocol.js';
import type { GroupId, MultiRaftStep } from '../../core/history/multiraft/steps.js';
import { digestsIn, type StateDigest } from '../../core/history/state-digests.js';
import { unreachable } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { maySkipHeartbeat, type RaftMessage } from '../raft/index.js';
import { controlRequest, ELSEWHERE, type MapCommand, type RangeCommand } from './commands.js';
import { ElectionRandom, Group } from './group.js';
import { GroupMachine } from './group-machine.js';
import { MapMachine } from './map-machine.js';
import type { Bundle } from './messages.js';
import type { MultiRaftOptions } from './options.js';
import { Outbox } from './outbox.js';
import { groupOf, initialMap, type RangeMap, rangesOf, slotOf } from './range-map.js';
import { chooseChange } from './rebalance.js';
import { SharedLog } from './shared-log.js';
import { groupMetrics, nodeMetrics } from './status.js';

export interface MultiRaftContext {
  readonly id: NodeId;
  /** All nodes. Each of them has a replica of every group. */
  readonly nodes: readonly NodeId[];
  readonly random: Random;
  readonly options: MultiRaftOptions;
}

/**
 * Routing data that a client adds to its request: the key's group according to the client's map, and that map's
 * version.
 */
interface ClientRoute {
  readonly group: GroupId;
  readonly version: number;
}

const MAP = 'map';
const HEARTBEATS_TIMER = 'heartbeats';
const REBALANCE_TIMER = 'rebalance';
/** The cluster counts as idle after this long without client requests and with only heartbeats from other nodes. */
const IDLE_AFTER_US = 1_000_000;

/**
 * One node of a cluster with many Raft groups. The keys are divided into ranges, and each range belongs to one group.
 * The group `map` replicates this assignment. Every group is a separate Raft instance. The groups of a node share one
 * write-ahead log, one message per peer and step, and one heartbeat timer.
 *
 * A range moves in three steps, each a command in the log of one group: the old group releases the range, the new group
 * takes it, and the map routes clients to the new group. A group's leader proposes its step as soon as the replicas on
 * its own node show that the previous step is done. So if a node crashes, any other node can continue the move.
 */
export class MultiRaft implements Protocol<Bundle> {
  private readonly groups = new Map<GroupId, Group<GroupMachine>>();
  private readonly mapGroup: Group<MapMachine>;
  private readonly log = new SharedLog();
  private readonly outbox = new Outbox();
  /** Number of clients that wait for an answer. */
  private openRequests = 0;
  /** The internal command that this node has in flight, and its group. Cleared when the command is applied or lost. */
  private proposal: { readonly id: number; readonly group: GroupId } | undefined;
  private proposals = 0;
  /** When the heartbeats of the groups that this node leads are due. Undefined if it leads none. */
  private heartbeatsAtUs: Micros | undefined;
  /** Whether the current step results from heartbeats alone. */
  private isCalm = false;
  /** Whether the current step sends heartbeats. */
  private beats = false;
  /** Time of the latest step that was not caused by a heartbeat or a timer. */
  private busyAtUs: Micros = 0;

  private nowUs: Micros = 0;
  private effects: Effect<Bundle>[] = [];
  private readonly emit = (effect: Effect<Bundle>): void => {
    this.effects.push(effect);
  };

  private readonly heartbeatUs: Micros;

  constructor(private readonly context: MultiRaftContext) {
    const { options } = context;
    this.heartbeatUs = usFromMs(options.raft.heartbeatMs);
    this.mapGroup = new Group(MAP, this.raftContext(MAP, 0), (snapshot) => {
      const map = snapshot === '' ? initialMap(options.groups) : (JSON.parse(snapshot) as RangeMap);
      return new MapMachine(map, this.trace);
    });
  }

  // ---------------------------------------------------------------- inputs

  start(recovered: readonly DurableRecord[], nowUs: Micros): Effect<Bundle>[] {
    this.begin(nowUs);
    const records = this.log.recover(recovered);
    this.carryOut(this.mapGroup, this.mapGroup.raft.start(records.get(MAP) ?? [], nowUs));
    for (const [id, ofGroup] of records) if (id !== MAP) this.createGroup(id, ofGroup);
    for (const { group } of this.map.ranges) this.group(group);
    if (this.context.options.rebalanceMs > 0) this.restartRebalanceTimer();
    return this.end();
  }

  step(input: Input<Bundle>, nowUs: Micros): Effect<Bundle>[] {
    this.begin(nowUs);
    this.isCalm =
      (input.kind === 'receive' && input.message.isCalm) ||
      (input.kind === 'timer' && (input.timer === HEARTBEATS_TIMER || input.timer === REBALANCE_TIMER));
    if (!this.isCalm && input.kind !== 'timer') this.busyAtUs = nowUs;
    switch (input.kind) {
      case 'receive':
        for (const [group, message] of input.message.messages) {
          this.feed(this.anyGroup(group), { kind: 'receive', from: input.from, message });
        }
        break;
      case 'timer':
        this.timerFired(input.timer);
        break;
      case 'persisted':
        this.persisted(input.token);
        break;
      case 'request':
        this.request(input.id, input.request);
        break;
      default:
        unreachable(input);
    }
    this.advanceMove();
    return this.end();
  }

  /**
   * Hands over the leadership of every group that this node leads. The caller gets only the answer of the group `map`.
   */
  transferLeadership(id: number, target: NodeId, nowUs: Micros): Effect<Bundle>[] {
    this.begin(nowUs);
    this.openRequests++;
    for (const group of [this.mapGroup, ...this.groups.values()]) {
      if (group !== this.mapGroup && !group.isLeader) continue;
      const request = group === this.mapGroup ? id : --this.proposals;
      this.carryOut(group, group.raft.transferLeadership?.(request, target, nowUs) ?? []);
    }
    return this.end();
  }

  private begin(nowUs: Micros): void {
    this.nowUs = nowUs;
    this.isCalm = false;
    this.effects = [];
  }

  private end(): Effect<Bundle>[] {
    this.log.flush(this.emit);
    // Responses to heartbeats normally wait to be sent with this node's own heartbeats. A node that leads no group
    // sends no heartbeats, so it flushes the responses now. So does any node if a leader cannot wait one more interval.
    const all = this.heartbeatsAtUs === undefined || this.beats || !maySkipHeartbeat(this.context.options.raft);
    this.beats = false;
    this.outbox.flush(all, this.send);
    return this.effects;
  }

  private timerFired(timer: string): void {
    if (timer === HEARTBEATS_TIMER) this.sendHeartbeats();
    else if (timer === REBALANCE_TIMER) this.rebalance();
    else {
      const slash = timer.indexOf('/');
      const group = this.anyGroup(timer.slice(0, slash));
      this.feed(group, { kind: 'timer', timer: timer.slice(slash + 1) });
    }
  }

  private persisted(token: number): void {
    for (const { group: id, write } of this.log.completed(token)) {
      const group = this.anyGroup(id);
      this.carryOut(group, write.then);
      if (write.token !== undefined) this.feed(group, { kind: 'persisted', token: write.token });
    }
  }

  // ---------------------------------------------------------------- groups

  private get map(): RangeMap {
    return this.mapGroup.machine.map;
  }

  private anyGroup(id: GroupId): Group {
    return id === MAP ? this.mapGroup : this.group(id);
  }

  /** Returns the node's replica of a group, and creates it when the map or another node first mentions the group. */
  private group(id: GroupId): Group<GroupMachine> {
    return this.groups.get(id) ?? this.createGroup(id, []);
  }

  private createGroup(id: GroupId, records: readonly DurableRecord[]): Group<GroupMachine> {
    const { options } = this.context;
    const initial = rangesOf(initialMap(options.groups)).filter(({ group }) => group === id);
    const machineOptions = { maxSessions: options.raft.maxSessions };
    const group = new Group(
      id,
      this.raftContext(id, Number(id.slice(1))),
      (snapshot) => new GroupMachine({ group: id, initial, options: machineOptions, trace: this.trace }, snapshot),
    );
    this.groups.set(id, group);
    this.carryOut(group, group.raft.start(records, this.nowUs));
    return group;
  }

  private raftContext(group: GroupId, number: number) {
    const { id, nodes, random, options } = this.context;
    const isPreferred = nodes[number % nodes.length] === id;
    return { id, nodes, random: new ElectionRandom(random.fork(group), isPreferred), options: options.raft };
  }

  private feed(group: Group, input: Input<RaftMessage>): void {
    this.carryOut(group, group.raft.step(input, this.nowUs));
  }

  /** Turns a group's effects into effects of the node. */
  private carryOut(group: Group, effects: readonly Effect<RaftMessage>[]): void {
    const { id } = group;
    for (const effect of effects) {
      switch (effect.kind) {
        case 'trace': {
          // Every group runs Raft, so this is a Raft step.
          const step = effect.step as Parameters<Group['note']>[0];
          group.note(step, this.context.id);
          this.trace({ name: 'GroupStep', group: id, step });
          break;
        }
        case 'send':
          this.outbox.add(effect.to, id, effect.message, this.isCalm);
          break;
        case 'persist':
          this.log.write(id, effect);
          break;
        case 'set-timer':
          if (effect.timer === 'heartbeat') this.scheduleHeartbeat(group);
          else this.emit({ kind: 'set-timer', timer: `${id}/${effect.timer}`, afterUs: effect.afterUs });
          break;
        case 'clear-timer':
          if (effect.timer === 'heartbeat') group.heartbeatUs = undefined;
          else this.emit({ kind: 'clear-timer', timer: `${id}/${effect.timer}` });
          break;
        case 'reply':
          this.reply(effect.id, effect.response);
          break;
        default:
          unreachable(effect);
      }
    }
  }

  private readonly send = (to: NodeId, message: Bundle): void => {
    this.emit({ kind: 'send', to, message });
  };

  private readonly trace = (step: MultiRaftStep): void => {
    // Keep the trace small: every replica executes the command, but only a node with a waiting client records
    // `ServeKey`.
    if (step.name === 'ServeKey' && this.openRequests === 0) return;
    this.emit({ kind: 'trace', step });
  };

  // ---------------------------------------------------------------- heartbeats

  /**
   * All groups send heartbeats at the same multiples of the interval, so that one message carries them all. While the
   * cluster is idle, the interval doubles, provided that two heartbeats still fit into an election timeout.
   */
  private scheduleHeartbeat(group: Group): void {
    const { electionTimeoutMs, heartbeatMs } = this.context.options.raft;
    const isIdle = this.nowUs - this.busyAtUs > IDLE_AFTER_US && 4 * heartbeatMs < electionTimeoutMs;
    const intervalUs = isIdle ? 2 * this.heartbeatUs : this.heartbeatUs;
    const dueUs = this.nowUs + intervalUs;
    group.heartbeatUs = dueUs - (dueUs % intervalUs);
    if (this.heartbeatsAtUs !== undefined && this.heartbeatsAtUs <= group.heartbeatUs) return;
    this.armHeartbeats(group.heartbeatUs);
  }

  private armHeartbeats(atUs: Micros): void {
    this.heartbeatsAtUs = atUs;
    this.emit({ kind: 'set-timer', timer: HEARTBEATS_TIMER, afterUs: Math.max(0, atUs - this.nowUs) });
  }

  private sendHeartbeats(): void {
    this.heartbeatsAtUs = undefined;
    this.beats = true;
    for (const group of [this.mapGroup, ...this.groups.values()]) {
      const { heartbeatUs } = group;
      if (heartbeatUs === undefined) continue;
      if (heartbeatUs <= this.nowUs) this.feed(group, { kind: 'timer', timer: 'heartbeat' });
      else if (this.heartbeatsAtUs === undefined) this.armHeartbeats(heartbeatUs);
    }
  }

  // ---------------------------------------------------------------- clients

  private request(id: number, { operation, session, extra }: ClientRequest): void {
    const slot = slotOf(operation.key ?? '');
    const own = groupOf(this.map, slot);
    const route = routeOf(extra);
    this.openRequests++;
    if (route !== undefined && route.version < this.map.version && route.group !== own) {
      this.reply(id, ELSEWHERE);
      return;
    }
    const group = route !== undefined && route.version > this.map.version ? this.groups.get(route.group) : undefined;
    this.feed(group ?? this.group(own), {
      kind: 'request',
      id,
      request: session === undefined ? { operation } : { operation, session },
    });
  }

  private reply(id: number, response: ClientResponse): void {
    if (id < 0) {
      if (this.proposal?.id === id) this.proposal = undefined;
      return;
    }
    this.openRequests--;
    const isElsewhere = response === ELSEWHERE;
    this.emit({
      kind: 'reply',
      id,
      response: isElsewhere ? { type: 'redirect', leader: null, map: this.map } : response,
    });
  }

  // ---------------------------------------------------------------- splits and moves

  private restartRebalanceTimer(): void {
    this.emit({ kind: 'set-timer', timer: REBALANCE_TIMER, afterUs: usFromMs(this.context.options.rebalanceMs) });
  }

  /** The map's leader decides on the next split or move. */
  private rebalance(): void {
    this.restartRebalanceTimer();
    if (!this.mapGroup.isLeader || this.map.move !== undefined) return;
    const { random, options } = this.context;
    const command = chooseChange(this.map, options.groups, random, (range) =>
      this.group(range.group).machine.slotsIn(range),
    );
    if (command !== undefined) this.propose(this.mapGroup, command);
  }

  /** Takes the next step of the move in progress, if this node leads the group that must take it. */
  private advanceMove(): void {
    const { move } = this.map;
    if (move === undefined || this.proposal !== undefined) return;
    const source = this.group(move.source);
    const target = this.group(move.target);
    const { released } = source.machine;
    if (target.machine.taken >= move.id) {
      this.propose(this.mapGroup, { type: 'finish', move: move.id });
    } else if (released !== undefined && released.move >= move.id) {
      this.propose(target, { type: 'take', move, state: released.state });
    } else {
      this.propose(source, { type: 'release', move });
    }
  }

  private propose(group: Group, command: MapCommand | RangeCommand): void {
    if (!group.isLeader || this.proposal !== undefined) return;
    const id = --this.proposals;
    this.proposal = { id, group: group.id };
    this.feed(group, { kind: 'request', id, request: controlRequest(command) });
  }

  // ---------------------------------------------------------------- status

  stateDigest(): StateDigest[] {
    return [this.mapGroup, ...this.groups.values()].flatMap(({ id, raft }) =>
      digestsIn(raft.stateDigest?.()).map((own) => ({ ...own, scope: id })),
    );
  }

  status(): ProtocolStatus {
    const map = this.mapGroup.raft.status();
    const groups = [...this.groups.values()].map(({ id, raft }) => [id, raft.status()] as const);
    return {
      ...map,
      metrics: {
        ...nodeMetrics(this.map, [...this.groups.values()].filter(({ isLeader }) => isLeader).length),
        ...groupMetrics([[MAP, map], ...groups]),
      },
    };
  }
}

/** Parses the route that a client sent. Undefined if it sent none: the node then routes the request by its own map. */
function routeOf(extra: unknown): ClientRoute | undefined {
  if (typeof extra !== 'object' || extra === null) return undefined;
  const { group, version } = extra as Partial<ClientRoute>;
  return typeof group === 'string' && typeof version === 'number' ? { group, version } : undefined;
}
