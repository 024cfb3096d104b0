import type { Micros } from '../../../kernel/units.js';
import type { PbftReader } from '../reader.js';
import type { StepContext } from './context.js';
import type { StepReplica } from './replica.js';
import { RULES } from './rules.js';

/** Maximum number of received messages that wait for their sends. Traces of containers are read one after another. */
const WAITING = 1 << 16;

/** A received message whose send was not in the trace yet. */
interface Unsaid {
  readonly listener: StepReplica;
  readonly author: StepReplica;
  readonly digest: number;
  /** The message in words: "Prepare for sequence number 3 in view 0 with digest 5f2a". */
  readonly what: string;
  /** The replica from which it came. */
  readonly carrier: StepReplica | undefined;
  readonly eventNumber: number;
  readonly timeUs: Micros;
  /** The listener's state when it received the message. */
  readonly before: string;
}

/**
 * Checks that each received message of an honest replica was sent by it, because nobody can forge one. Other replicas may
 * forward a message, and it may arrive several times.
 */
export class Receipts {
  private waiting: Unsaid[] = [];

  constructor(private readonly context: StepContext) {}

  /** `listener` received a message of the replica at `place` with this digest. */
  said(listener: StepReplica, place: number, digest: number, what: string): void {
    const { context } = this;
    const author = context.at(place);
    if (author === undefined || author.turned || context.sent.has(digest)) return;
    const { eventNumber } = listener;
    const unsaid = {
      listener,
      author,
      digest,
      what: `${what}${contentInWords(context.reader)}`,
      carrier: context.at(context.reader.peer),
      eventNumber,
      timeUs: context.reader.timeUs,
      before: listener.describe(),
    };
    if (context.options.inOrder) this.fail(unsaid);
    else this.wait(unsaid);
  }

  private wait(unsaid: Unsaid): void {
    if (this.waiting.length === WAITING) {
      const open = this.waiting.filter(({ author, digest }) => !author.turned && !this.context.sent.has(digest));
      const given = Math.max(0, open.length - WAITING / 2);
      this.context.unobserved += given;
      this.waiting = open.slice(given);
    }
    this.waiting.push(unsaid);
  }

  /** Reports messages that were never sent. Must be called at the end of the trace. */
  settle(): void {
    for (const unsaid of this.waiting) if (!this.context.sent.has(unsaid.digest)) this.fail(unsaid);
  }

  private fail({ listener, author, what, carrier, eventNumber, timeUs, before }: Unsaid): void {
    this.context.suspects({
      replica: listener,
      of: [author],
      unlessUnseen: true,
      divergence: {
        rule: RULES.receivedWasSent,
        timeUs,
        eventNumber,
        before,
        allowed: `only messages that ${author.id} sent, because it is honest`,
        did: `received ${carrier && carrier !== author ? `from ${carrier.id}, in the name of ${author.id},` : `from ${author.id}`} a ${what} that ${author.id} never sent`,
      },
    });
  }
}

/** The author may have sent a message of the same type with other content. */
function contentInWords({ view, sequence, digest }: PbftReader): string {
  if (sequence < 0) return ` for view ${view}`;
  return ` for sequence number ${sequence}${view < 0 ? '' : ` in view ${view}`} with digest ${digest}`;
}
