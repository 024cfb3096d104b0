import type { Micros, NodeId } from 'assay/plugin';
import type { ForwardedRequests } from './forwarded-requests.js';
import type { TrackedMessage } from './message.js';
import type { Observer } from './observer.js';

/** The half-life of a sign of leadership. Heartbeats come about once a second, or more often. */
const HALF_LIFE_US = 700_000;

/**
 * A request that is both sent and delivered scores 1. Delivery weighs more, because a partitioned leader still sends
 * but reaches nobody.
 */
const WEIGHTS = { sent: 0.35, reached: 0.65, served: 0.3 } as const;

/** How much higher another node must score to replace the guessed leader. */
const MARGIN = 0.2;

/**
 * A gap longer than this counts as a silence. Most candidates are silent for longer after a lost election, whereas a
 * leader never is.
 */
const SILENCE_US = 1_500_000;

/** When a node last showed each sign of leadership. */
interface Signs {
  /** By receiver: when the node last sent it a message on its own initiative. */
  readonly sent: Map<NodeId, Micros>;
  /** By receiver: when such a message last arrived. */
  readonly reached: Map<NodeId, Micros>;
  /** Like `reached`, but also counting the first message after a silence. */
  readonly heard: Map<NodeId, Micros>;
  /** When it last told a client that a request succeeded. */
  servedUs: Micros;
}

/** Guesses who leads from the traffic: the node that sends to all others, reaches them, and serves clients. */
export class LeaderGuess implements Observer {
  private readonly signs = new Map<NodeId, Signs>();
  private guess: NodeId | undefined;

  /** @param skipsFirst whether to ignore a node's first message after a silence, which excludes most candidates */
  constructor(
    private readonly nodes: readonly NodeId[],
    private readonly forwarded: Pick<ForwardedRequests, 'isForwarded'>,
    private readonly skipsFirst = false,
  ) {}

  started(_timeUs: Micros, node: NodeId): void {
    this.signs.set(node, { sent: new Map(), reached: new Map(), heard: new Map(), servedUs: Number.NEGATIVE_INFINITY });
  }

  ended(_timeUs: Micros, node: NodeId): void {
    this.signs.delete(node);
    if (this.guess === node) this.guess = undefined;
  }

  sent(timeUs: Micros, message: TrackedMessage): void {
    const { writer, dest, body } = message;
    const signs = this.signs.get(writer);
    if (!signs) return;
    if (this.isOwnAccord(message)) {
      const heardUs = this.heardLately(signs, dest, timeUs);
      if (heardUs !== undefined) signs.reached.set(dest, heardUs);
      if (heardUs !== undefined || !this.skipsFirst || writer === this.guess) signs.sent.set(dest, timeUs);
    } else if (dest.startsWith('c') && !NO_SERVICE.has(body.type)) signs.servedUs = timeUs;
  }

  delivered(timeUs: Micros, message: TrackedMessage): void {
    const signs = this.signs.get(message.writer);
    if (!signs || !this.isOwnAccord(message)) return;
    const { dest } = message;
    if (!this.skipsFirst || this.heardLately(signs, dest, timeUs) !== undefined) signs.reached.set(dest, timeUs);
    signs.heard.set(dest, timeUs);
  }

  /**
   * Undefined until some node has shown a sign of leadership. The guess changes only when another node scores higher.
   */
  leader(nowUs: Micros): NodeId | undefined {
    let best = this.guess === undefined ? 0 : this.score(this.guess, nowUs) + MARGIN;
    for (const node of this.nodes) {
      const score = this.score(node, nowUs);
      if (score <= best) continue;
      best = score;
      this.guess = node;
    }
    return this.guess;
  }

  private heardLately({ heard }: Signs, by: NodeId, nowUs: Micros): Micros | undefined {
    const heardUs = heard.get(by);
    return heardUs !== undefined && nowUs - heardUs <= SILENCE_US ? heardUs : undefined;
  }

  /**
   * Whether a node sends this to another node on its own initiative: neither as a reply nor to forward a client's
   * request.
   */
  private isOwnAccord(message: TrackedMessage): boolean {
    const { writer, dest, body } = message;
    return !body.in_reply_to && dest !== writer && this.nodes.includes(dest) && !this.forwarded.isForwarded(message);
  }

  private score(node: NodeId, nowUs: Micros): number {
    const signs = this.signs.get(node);
    if (!signs) return 0;
    const freshness = (timeUs: Micros) => 2 ** ((timeUs - nowUs) / HALF_LIFE_US);
    const all = (times: ReadonlyMap<NodeId, Micros>) => [...times.values()].reduce((sum, us) => sum + freshness(us), 0);
    return (
      WEIGHTS.sent * all(signs.sent) + WEIGHTS.reached * all(signs.reached) + WEIGHTS.served * freshness(signs.servedUs)
    );
  }
}

const NO_SERVICE: ReadonlySet<unknown> = new Set(['error', 'init_ok', 'topology_ok']);
