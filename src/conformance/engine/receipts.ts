import { type Addressed, nodeName, type Rule } from '../../../spec/specification.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { EngineOptions } from './engine-options.js';
import type { FollowedNode } from './followed-node.js';
import type { RefusedSteps } from './refusals.js';
import type { ReceiveWithoutSend, SentMessages } from './sent-messages.js';

export const RECEIVED_WAS_SENT: Rule = {
  name: 'ReceivedWasSent',
  section: '',
  statement: 'The network may delay, lose, reorder and duplicate messages, but neither forges nor changes them.',
};

/** Checks that each received message was sent. */
export class ReceivedWasSentCheck<Node, Message extends Addressed, Shared> {
  total = 0;
  /** Receipts whose sends may be missing from the trace. */
  unobserved = 0;
  /** For a trace read from files: the file position of the first receipt that is counted in `unobserved`. */
  firstUnsent: string | undefined;
  /** For a trace read from files: per link, the event number of the latest receipt whose send is in the trace. */
  private readonly heard: number[] = [];
  /** Time of each node's latest start. */
  private readonly startsUs: Micros[] = [];

  constructor(
    private readonly options: EngineOptions<Node, Message, Shared>,
    private readonly nodes: readonly FollowedNode<Node, Message, Shared>[],
    private readonly sent: SentMessages<Message>,
    private readonly refusals: RefusedSteps<Node, Message>,
  ) {}

  started(node: number, timeUs: Micros): void {
    this.startsUs[node] = timeUs;
  }

  /** Records that the node's current event receives this message. */
  add({ current, eventNumber, state }: FollowedNode<Node, Message, Shared>, message: Message): void {
    const { options, nodes, sent } = this;
    const { digest, timeUs, event } = current;
    this.total++;
    if (sent.has(digest)) {
      if (options.written) this.heard[message.from * nodes.length + message.to] = eventNumber;
      return;
    }
    if (nodes[message.from]?.isTraitor || options.mapping.isAuthentic?.(message) === false) return;
    const carrier = (event as { readonly from: NodeId }).from;
    const receipt = { digest, eventNumber, timeUs, message, carrier, before: state };
    if (options.isComplete) this.refuse(receipt);
    else sent.await(receipt);
  }

  /**
   * Whether every receipt is explained: either the message was sent, or its sender has restarted since and so may have
   * lost the end of its trace. A restart counts only if all nodes share one clock, because otherwise its order relative
   * to the receipt is unknown.
   */
  get areExplained(): boolean {
    const { sent, startsUs, options } = this;
    const oneClock = options.oneClock !== false && !options.written;
    return (
      sent.dropped === 0 &&
      sent.unsent().every(({ message, timeUs }) => oneClock && (startsUs[message.from] ?? timeUs) > timeUs)
    );
  }

  /**
   * Refuses each receipt that has no send. A receipt is only counted as unobserved if the send may be missing from the
   * sender's trace. That is so if the sender restarted, or if it recorded nothing after the receipt and so may have
   * been killed.
   *
   * @param misread nodes whose states may have missed a step because of an unreadable event
   */
  finish(misread: ReadonlySet<number>): void {
    const { nodes, sent, options } = this;
    this.unobserved += sent.dropped;
    for (const receipt of sent.unsent()) {
      const { message, timeUs, eventNumber } = receipt;
      const { from, to } = message;
      const { starts, current } = nodes[from] as FollowedNode<Node, Message, Shared>;
      const wentOn = options.written
        ? (this.heard[from * nodes.length + to] ?? 0) > eventNumber || options.written.outlasts(from, to, eventNumber)
        : options.oneClock !== false && current !== undefined && current.timeUs > timeUs;
      if (starts > 1 || !wentOn || (options.isOwn && misread.has(from))) {
        if (starts <= 1) this.firstUnsent ??= options.written?.placeOf(to, eventNumber);
        this.unobserved++;
      } else this.refuse(receipt);
    }
  }

  private refuse({ message, timeUs, eventNumber, carrier, before }: ReceiveWithoutSend<Message>): void {
    const { refusals, options } = this;
    const sender = nodeName(message.from);
    const through = carrier === options.nodes[message.from] ? '' : `, through ${carrier},`;
    refusals.add({
      node: message.to,
      eventNumber,
      timeUs,
      rule: RECEIVED_WAS_SENT,
      before: before as Node,
      allowed: () => `to receive only messages that ${sender} sent to it`,
      did: () =>
        `${refusals.named(`received ${refusals.message(message)}`)}${through} from ${options.nodes[message.from]}, which never sent it with this content`,
    });
  }
}
