import { type Clock, type Micros, originalOf } from 'assay/plugin';
import type { Body, Message, TrackedMessage } from './message.js';

/** The harness's own clients are numbered from here, above the ids of the workload's clients. */
const FIRST_OWN_CLIENT = 1_000_000;

interface OpenCall {
  readonly id: number;
  readonly answer: (message: TrackedMessage) => void;
  readonly ends: ((answer: TrackedMessage) => boolean) | undefined;
}

/** The clients' side of the network. A client has one open request, and ignores every other answer. */
export class ClientRpcs {
  /** The latest `msg_id` of each client that has sent anything. */
  private readonly latest = new Map<string, number>();
  private readonly open = new Map<string, OpenCall>();
  private ownClients = 0;

  constructor(
    private readonly clock: Clock,
    private readonly send: (message: Message, machine: string) => void,
  ) {}

  isClient(name: string): boolean {
    return this.latest.has(name);
  }

  /** A name for a client of the harness itself, which greets a node or asks for its status. */
  newClient(): string {
    return `c${FIRST_OWN_CLIENT + this.ownClients++}`;
  }

  /**
   * Resolves with the answer, or with undefined after `timeoutUs`. Without a timeout it may never resolve.
   *
   * @param machine a node or a twin
   * @param ends whether an answer ends the call. Default: the first does.
   */
  call(
    client: string,
    machine: string,
    request: Body,
    timeoutUs?: Micros,
    ends?: OpenCall['ends'],
  ): Promise<TrackedMessage | undefined> {
    const { clock, open } = this;
    const id = (this.latest.get(client) ?? 0) + 1;
    this.latest.set(client, id);
    return new Promise((resolve) => {
      const answer = (message?: TrackedMessage): void => {
        if (timer !== undefined) clock.clearTimer(timer);
        if (open.get(client)?.id === id) open.delete(client);
        resolve(message);
      };
      const timer = timeoutUs === undefined ? undefined : clock.setTimer(timeoutUs, () => answer());
      open.set(client, { id, answer, ends });
      this.send({ src: client, dest: originalOf(machine), body: { ...request, msg_id: id } }, machine);
    });
  }

  receive(message: TrackedMessage): void {
    const call = this.open.get(message.dest);
    if (call === undefined || call.id !== message.body.in_reply_to) return;
    if (call.ends?.(message) ?? true) call.answer(message);
  }
}
