import type { Host } from '../../consensus/node/host.js';
import type { ClientRequest, ClientResponse } from '../../core/contracts/protocol.js';
import type { Operation, Outcome } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import type { Body } from '../../systems/maelstrom/message.js';

/** How long to wait for the answer to a forwarded request. No Maelstrom client waits longer. */
const PATIENCE_US = usFromMs(5000);

type Session = NonNullable<ClientRequest['session']>;
type Response = Outcome | Extract<ClientResponse, { type: 'redirect' }>;

/**
 * Executes operations at the leader, which may be another node. The network can duplicate a forwarded request, so each
 * update belongs to a session (Raft thesis §6.3), and the cluster executes only one copy.
 */
export class Forwarder {
  /** Sessions without an open request, each with its next serial. */
  private readonly idle: Session[] = [];
  private readonly open = new Map<unknown, (response: Response) => void>();
  private names = 0;

  /** @param name of this process; no other process of the cluster ever has it */
  constructor(
    private readonly name: string,
    private readonly host: Host,
    private readonly clock: Clock,
    private readonly send: (to: NodeId, body: Body) => void,
  ) {}

  /** Executes an operation, here or at the leader. It returns `fail` only if the operation is never executed. */
  async execute(operation: Operation): Promise<Outcome> {
    const session = operation.f === 'read' ? undefined : (this.idle.pop() ?? { client: this.newName(), serial: 1 });
    const request = { operation, ...(session && { session }) };
    let response = await this.askHost(request);
    if (response.type === 'redirect') {
      if (response.leader === null) {
        if (session) this.idle.push(session);
        return { type: 'fail', error: 'no-leader' };
      }
      response = await this.forward(response.leader, request);
    }
    // A redirect from the supposed leader gives `info`, not `fail`: that node refused one copy of the request, but may
    // have accepted a duplicate.
    if (response.type === 'redirect') return { type: 'info', error: 'the leader has changed' };
    // Reuse the session only if the outcome is known.
    if (session && response.type !== 'info') this.idle.push({ ...session, serial: session.serial + 1 });
    return response;
  }

  /** Takes a message of another node. Returns false if it is not about forwarding. */
  receive(from: NodeId, { type, ticket, request, response }: Body): boolean {
    if (type === 'Forward') {
      void this.askHost(request).then((own) => this.send(from, { type: 'ForwardResponse', ticket, response: own }));
    } else if (type === 'ForwardResponse') this.open.get(ticket)?.(response as Response);
    else return false;
    return true;
  }

  private forward(leader: NodeId, request: ClientRequest): Promise<Response> {
    const ticket = this.newName();
    return new Promise((resolve) => {
      const finish = (response: Response) => {
        this.clock.clearTimer(timer);
        this.open.delete(ticket);
        resolve(response);
      };
      const timer = this.clock.setTimer(PATIENCE_US, () => finish({ type: 'info', error: `${leader} did not answer` }));
      this.open.set(ticket, finish);
      this.send(leader, { type: 'Forward', ticket, request });
    });
  }

  private askHost(request: unknown): Promise<Response> {
    return new Promise((resolve) => {
      this.host.handle({ method: 'POST', path: '/operation', body: request }, (status, body) => {
        const isResponse = status === 200 || status === 421;
        resolve(isResponse ? (body as Response) : { type: 'info', error: (body as { error: string }).error });
      });
    });
  }

  private newName(): string {
    return `${this.name}.${++this.names}`;
  }
}
