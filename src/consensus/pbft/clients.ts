import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Outcome } from '../../core/history/events.js';
import type { Principal } from '../../core/ports/keys.js';
import { clientExtra } from './batches.js';
import type { Request } from './messages.js';
import type { Pbft } from './pbft.js';
import { wellFormed } from './well-formed.js';

/** The replica's side of the client protocol (§4.1): requests come in, and replies go out. */
export class Clients {
  constructor(private readonly node: Pbft) {}

  handleClientRequest(id: number, { operation, session, extra: unparsed }: ClientRequest): void {
    const { node } = this;
    const extra = clientExtra(unparsed);
    if (session === undefined || extra === undefined || session.serial < 1) {
      this.replyError(id, { type: 'fail', error: 'not a valid client request' });
      return;
    }
    const { client, serial: timestamp } = session;
    if (extra.kind === 'await') {
      this.awaitReply(client, timestamp, id);
      return;
    }
    const { readOnly, auth } = extra;
    const request: Request = { type: 'Request', client, timestamp, operation, readOnly, auth };
    const isShaped = wellFormed(request, node.limits) !== undefined;
    if (!isShaped || !node.authenticator.isAuthenticRequest(request)) {
      node.counters[isShaped ? 'unauthenticated' : 'malformed']++;
      this.replyError(id, { type: 'fail', error: 'the request is not authentic' });
      return;
    }
    if (readOnly && operation.f === 'read') {
      if (node.executed < node.executedBeforeRestart) {
        this.replyError(id, { type: 'fail', error: 'the replica is still recovering its state after a restart' });
        return;
      }
      this.reply(id, request, { type: 'ok', value: node.machine.read(operation.key ?? '') });
      return;
    }
    this.awaitReply(client, timestamp, id);
    // Relay the request again when the client retries: the first relay may be lost, or may have gone to an earlier
    // primary.
    if (node.requests.has(request) && node.active && node.primary !== node.id) node.send(node.primary, request);
    this.handleRequest(request);
  }

  private awaitReply(client: Principal, timestamp: number, id: number): void {
    const { node } = this;
    const refusal = node.machine.refusalOf(client);
    if (refusal) {
      this.reply(id, { client, timestamp }, refusal);
      return;
    }
    const latest = node.machine.latestOf(client);
    if (latest?.serial === timestamp) {
      this.reply(id, { client, timestamp }, latest.outcome);
      return;
    }
    for (const other of node.requests.addWaiting(client, timestamp, id)) {
      this.replyError(other, { type: 'info', error: 'the replica no longer waits for this reply' });
    }
  }

  /**
   * Handles a request that came from its client or through another replica. The primary orders it; a backup relays it
   * to the primary and starts the view-change timer (§4.4).
   */
  handleRequest(request: Request): void {
    const { node } = this;
    if (node.machine.refusalOf(request.client)) return;
    const latest = node.machine.latestOf(request.client);
    if (latest !== undefined && latest.serial >= request.timestamp) return;
    if (!node.requests.add(request)) return;
    if (!node.active) return;
    if (node.primary === node.id) node.normalCase.propose();
    else node.send(node.primary, request);
    node.viewChanging.updateViewChangeTimer();
  }

  /**
   * Refuses the pending requests of clients whose session has expired. Call it after each change of the state machine.
   * A replica must not wait for such a request: it cannot know whether the request was already ordered, so the
   * view-change timer could depose a correct primary.
   */
  refuseExpired(): void {
    const { machine, requests } = this.node;
    for (const request of requests.all()) {
      const refusal = machine.refusalOf(request.client);
      if (refusal === undefined) continue;
      requests.markExecuted(request.client, request.timestamp);
      this.replyToWaiting(request, refusal);
    }
  }

  replyToWaiting({ client, timestamp }: Request, outcome: Outcome): void {
    for (const id of this.node.requests.takeWaiting(client, timestamp)) this.reply(id, { client, timestamp }, outcome);
  }

  reply(id: number, request: { client: Principal; timestamp: number }, outcome: Outcome): void {
    const { node } = this;
    const mac = node.authenticator.replyMac(request, node.view, outcome);
    const voucher = { replica: node.id, view: node.view, mac };
    // The reply waits until this replica's own votes are durable. If a crash erased them, too few honest replicas might
    // know that the request was committed.
    node.persistence.hold({ kind: 'reply', id, response: { type: 'vouched', outcome, voucher } });
  }

  private replyError(id: number, outcome: Outcome): void {
    this.node.emit({ kind: 'reply', id, response: outcome });
  }
}
