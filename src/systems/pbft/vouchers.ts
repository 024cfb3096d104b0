import type { Keyring, NodeId, Outcome, Reply } from 'assay/plugin';
import { generationToldBy, replyText, type Voucher } from '../../consensus/pbft/index.js';

/** An outcome that enough replicas vouch for. */
export interface Vouched {
  readonly outcome: Outcome;
  /**
   * A view that some honest replica has reached: the lowest view that the vouching replicas name. Traitors may name any
   * view, but at least one of these replicas is honest.
   */
  readonly view: number;
}

/**
 * Counts the replicas that vouch for each outcome of one request. A replica counts once for each outcome, and only for
 * itself: the voucher must come from the replica and carry a MAC that only the replica can make.
 */
export class Vouchers {
  /** The view that each replica names, by the outcome's text. */
  private readonly views = new Map<string, Map<NodeId, number>>();
  private readonly heard = new Set<NodeId>();

  constructor(
    private readonly keys: Keyring,
    private readonly timestamp: number,
    /** Number of replicas that must vouch for the same outcome. */
    private readonly needed: number,
  ) {}

  /** Adds a reply. Returns the outcome once enough replicas vouch for it. */
  add(node: NodeId, reply: Reply): Vouched | undefined {
    const answer = reply.kind === 'answered' && reply.status === 200 ? vouchedAnswer(reply.body) : undefined;
    if (answer === undefined) return undefined;
    const { outcome, voucher } = answer;
    if (voucher.replica !== node) return undefined;
    const text = JSON.stringify(outcome);
    const request = { client: this.keys.owner, timestamp: this.timestamp };
    if (!this.keys.verifyMac(node, replyText(request, voucher.view, text), voucher.mac)) return undefined;
    let views = this.views.get(text);
    if (views === undefined) {
      views = new Map();
      this.views.set(text, views);
    }
    views.set(node, voucher.view);
    // Do not count a refusal (`info`) as heard, so that the replica is asked again. A replica refuses an expired client
    // name at once and names its own generation, which may differ between replicas.
    if (outcome.type !== 'info') this.heard.add(node);
    return views.size < this.needed ? undefined : { outcome, view: Math.min(...views.values()) };
  }

  /** Whether this replica has vouched for any outcome. */
  has(node: NodeId): boolean {
    return this.heard.has(node);
  }

  /** Whether `more` further answers could still make enough replicas agree. */
  mayAgree(more: number): boolean {
    const most = Math.max(0, ...[...this.views.values()].map(({ size }) => size));
    return most + more >= this.needed;
  }
}

// Parses a reply by hand. Each operation has several replies, and a schema would cost more than the rest of the client.

function vouchedAnswer(body: unknown): { readonly outcome: Outcome; readonly voucher: Voucher } | undefined {
  if (!isObject(body) || body.type !== 'vouched') return undefined;
  const { outcome, voucher } = body;
  if (!isObject(outcome) || !isObject(voucher)) return undefined;
  const isOutcome =
    outcome.type === 'ok' ||
    (typeof outcome.error === 'string' &&
      (outcome.type === 'fail' || generationToldBy(outcome as Outcome) !== undefined));
  const { replica, view, mac } = voucher;
  if (!isOutcome || typeof replica !== 'string' || typeof mac !== 'string') return undefined;
  if (typeof view !== 'number' || !Number.isSafeInteger(view) || view < 0) return undefined;
  return { outcome: outcome as Outcome, voucher: { replica, view, mac } };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
