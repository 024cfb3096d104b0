import { z } from 'zod';
import { createHost } from '../../consensus/node/create-host.js';
import type { Host, HostPorts } from '../../consensus/node/host.js';
import type { Protocol } from '../../core/contracts/protocol.js';
import type { NodeStatus } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Body, Message } from '../../systems/maelstrom/message.js';
import { Forwarder } from './forwarder.js';
import { answerTo, errorBody } from './requests.js';

export const messageSchema = z.object({ src: z.string(), dest: z.string(), body: z.looseObject({ type: z.string() }) });

const initSchema = z
  .object({ node_id: z.string(), node_ids: z.array(z.string()) })
  .refine(({ node_id, node_ids }) => node_ids.includes(node_id));

export interface MaelstromNodeOptions {
  /** Unique for each process of a node. */
  readonly incarnation: string;
  write(message: Message): void;
  /** Called at the first `init`. */
  open(id: NodeId, nodes: readonly NodeId[]): { protocol: Protocol<unknown>; ports: Omit<HostPorts, 'network'> };
}

interface Running {
  readonly nodes: readonly NodeId[];
  readonly host: Host;
  readonly forwarder: Forwarder;
}

/** Connects a {@link Host} to Maelstrom's messages. The protocol's own messages travel as bodies, unchanged. */
export class MaelstromNode {
  private running: Running | undefined;
  private toProtocol: ((from: NodeId, message: unknown) => void) | undefined;

  constructor(private readonly options: MaelstromNodeOptions) {}

  receive({ src, dest, body }: Message): void {
    const reply = (answer: Body) =>
      this.options.write({ src: dest, dest: src, body: { ...answer, in_reply_to: body.msg_id } });
    const { running } = this;
    if (body.type === 'init') reply(this.init(body));
    // Drop messages that arrive before our `init`: the sender may have received its own `init` earlier.
    else if (running === undefined) return;
    else if (running.nodes.includes(src)) {
      if (!running.forwarder.receive(src, body)) this.toProtocol?.(src, body);
    } else if (body.type === 'status') {
      running.host.handle({ method: 'GET', path: '/status' }, (code, status) => {
        const { role, term, leader = null, commitIndex } = status as NodeStatus;
        if (code === 200) reply({ type: 'status_ok', role, term, leader, commit_index: commitIndex });
        else reply(errorBody('temporarily-unavailable', 'the log is damaged'));
      });
    } else void answerTo(body, (operation) => running.forwarder.execute(operation)).then(reply);
  }

  private init(body: Body): Body {
    const parsed = initSchema.safeParse(body);
    if (!parsed.success) return errorBody('malformed-request', 'init needs node_id, and node_ids that include it');
    this.running ??= this.start(parsed.data.node_id, parsed.data.node_ids);
    return { type: 'init_ok' };
  }

  private start(id: NodeId, nodes: readonly NodeId[]): Running {
    const { protocol, ports } = this.options.open(id, nodes);
    const send = (dest: NodeId, body: unknown) => this.options.write({ src: id, dest, body: body as Body });
    const onReceive = (receive: (from: NodeId, message: unknown) => void) => {
      this.toProtocol = receive;
    };
    const host = createHost(protocol, { ...ports, network: { send, onReceive } });
    host.boot();
    return { nodes, host, forwarder: new Forwarder(`${id}.${this.options.incarnation}`, host, ports.clock, send) };
  }
}
