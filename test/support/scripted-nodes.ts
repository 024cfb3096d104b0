import { HarnessClock } from '../../src/backends/sim/clocks.js';
import { TwinMessageLog } from '../../src/backends/sim/twins/message-log.js';
import { TwinReachability } from '../../src/backends/sim/twins/sides.js';
import { World } from '../../src/backends/sim/world.js';
import type { Wires } from '../../src/core/contracts/program.js';
import type { Answer } from '../../src/core/contracts/system.js';
import type { NodeStatus, Operation } from '../../src/core/history/events.js';
import { type NodeId, nodeIdsOfRun } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import { sleep } from '../../src/core/ports/clock.js';
import { originalOf, twinOf } from '../../src/core/ports/traitors.js';
import { MaelstromExchange } from '../../src/systems/maelstrom/exchange.js';
import type { Body, Message } from '../../src/systems/maelstrom/message.js';
import { optionsSchema } from '../../src/systems/maelstrom/options.js';
import { raftJudges } from '../../src/systems/maelstrom/raft/judges.js';

interface Setting {
  readonly nodes?: number;
  readonly workload?: string;
  readonly inRealTime?: boolean;
  readonly judgesRaft?: boolean;
  readonly options?: Readonly<Record<string, unknown>>;
}

/**
 * Runs Maelstrom's exchange in virtual time. The test writes the nodes' output lines, and sees the lines that they
 * receive.
 */
export class ScriptedNodes {
  private readonly world = new World();
  readonly clock = new HarnessClock(this.world);
  readonly nodes: readonly NodeId[];
  private readonly sides: TwinReachability;
  readonly exchange: MaelstromExchange;
  readonly received: (Message & { readonly timeUs: number; readonly reader: string })[] = [];
  readonly saved: string[] = [];
  readonly stops: Error[] = [];
  readonly notes: string[] = [];
  /** How many copies of a message arrive over a link. */
  copies: (from: NodeId, to: NodeId) => number = () => 1;
  /** A node's answer to a message, if any. By default it answers only `init` and `topology`. */
  script: (message: Message) => Body | undefined = ({ body }) =>
    body.type === 'init' || body.type === 'topology' ? { type: `${body.type}_ok` } : undefined;

  constructor({ nodes = 3, workload = 'lin-kv', options = {}, inRealTime = false, judgesRaft }: Setting = {}) {
    const { clock } = this;
    this.nodes = nodeIdsOfRun({ nodes, firstNode: 0 });
    this.sides = new TwinReachability(this.nodes);
    const wires: Wires = {
      sides: this.sides,
      nodes: this.nodes,
      workload,
      inRealTime,
      stop: (error) => this.stops.push(error),
      clock,
      random: new Random(1),
      write: (node, line) => {
        const message: Message = JSON.parse(line);
        this.received.push({ ...message, timeUs: clock.nowUs(), reader: node });
        const answer = this.script(message);
        if (answer)
          clock.setTimer(10, () => this.send(node, message.src, { ...answer, in_reply_to: message.body.msg_id }));
        return true;
      },
      carry: ({ from, to }, { latencyUs, arrive }) => {
        for (let copy = 0; copy < this.copies(from, to); copy++) clock.setTimer(latencyUs, arrive);
      },
      save: (_file, line) => this.saved.push(line),
      note: (text) => this.notes.push(text),
    };
    const parsed = optionsSchema.parse(options);
    this.exchange = new MaelstromExchange(wires, parsed, judgesRaft ? raftJudges(parsed, String)(wires) : []);
  }

  /** Runs `main` in virtual time. */
  play<T>(main: () => Promise<T>): Promise<T> {
    return this.world.run(main, new AbortController().signal);
  }

  async start(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.exchange.started(node)));
    this.received.length = 0;
  }

  /** Shows the node's twin to the nodes in `against`, and starts it if it is new. */
  async split(node: NodeId, against: readonly NodeId[]): Promise<void> {
    const isNew = !this.sides.hasTwin(node);
    this.sides.add(node, { against, speeches: new TwinMessageLog(node, this.world) });
    this.exchange.distrust(node);
    if (isNew) await this.exchange.started(twinOf(node));
  }

  send(node: NodeId, dest: string, body: Body, src = originalOf(node)): void {
    this.exchange.read(node, JSON.stringify({ src, dest, body }));
  }

  wait(ms: number): Promise<void> {
    return sleep(this.clock, 1000 * ms);
  }

  async perform(node: NodeId, operation: Operation, client = 'c0'): Promise<Answer> {
    const body = { client, operation };
    const reply = await this.exchange.requests.request(node, { method: 'POST', path: '/', body, timeoutMs: 1000 });
    return (reply as { body: Answer }).body;
  }

  async status(node: NodeId): Promise<NodeStatus> {
    const reply = await this.exchange.requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
    return (reply as { body: NodeStatus }).body;
  }
}
