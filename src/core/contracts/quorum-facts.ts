// What Paxos, Zab, Viewstamped Replication and Raft have in common. `spec/quorum/` states the rules over these facts.
import type { NodeId } from '../kernel/ids.js';
import { getOrAdd } from '../kernel/maps.js';

export const QUORUM_PROTOCOLS = ['paxos', 'zab', 'vsr'] as const;
export type QuorumProtocol = (typeof QUORUM_PROTOCOLS)[number];

/** A ballot, a view or a term. A list is compared part by part: `[round, node]`. */
export type Epoch = number | readonly (number | string)[];

/** One slot, or the whole log up to a slot. */
export type Slots = { readonly slot: number; readonly upTo?: never } | { readonly upTo: number; readonly slot?: never };

/**
 * What one message says of its sender. `{}` says that it has no bearing on the rules.
 *
 * @typeParam Value a command: any JSON value or bytes from an adapter, and its digest from then on
 * @example { epoch: [2, 1], proposed: { slot: 7, values: ['x=1'] }, committed: { upTo: 6 } }
 */
export interface QuorumFacts<Value = unknown> {
  /** Only `committed`, `lastPromise`, `log` and `voters` can do without it. */
  readonly epoch?: Epoch | undefined;
  /** The group, or the slot if each slot has ballots of its own. Each instance is judged by itself. */
  readonly instance?: number | string | undefined;
  /** It asks for promises. */
  readonly asked?: boolean | undefined;
  /** With `asked`: the first slot of which it wants to hear. With `entries`: the first of which it tells. */
  readonly fromSlot?: number | undefined;
  /** It will accept nothing of an earlier epoch. */
  readonly promised?: boolean | undefined;
  /** What it reports as the highest epoch that it has promised. */
  readonly lastPromise?: Epoch | undefined;
  /** What it reports of a log with holes: the slots from `fromSlot` on that it has accepted, each with its epoch. The parts of a promise add up. */
  readonly entries?: readonly { readonly slot: number; readonly epoch: Epoch }[] | undefined;
  /** What it reports of a log without holes: the epoch in which it was accepted as a whole, and its last slot. */
  readonly log?: { readonly epoch: Epoch; readonly upTo: number } | undefined;
  /** It turns a request down. The epoch is the sender's own. */
  readonly refused?: boolean | undefined;
  /** It leads the epoch. Default: whether it has `proposed` something that it cannot merely be passing on. */
  readonly led?: boolean | undefined;
  readonly proposed?: Proposal<Value> | undefined;
  /** With `proposed`: the last slot that the leader has taken over from earlier epochs. A `log` of this epoch must reach it. */
  readonly inherited?: number | undefined;
  /** It has stored these proposals of the epoch. */
  readonly accepted?: Slots | undefined;
  /** It knows that these slots are chosen. */
  readonly committed?: (Slots & { readonly value?: Value }) | undefined;
  /** How many nodes vote, if it shows that. Quorums are counted by the least such number. */
  readonly voters?: number | undefined;
  /** The facts are only possible. They cost the ticks, and never make a violation. */
  readonly isGuess?: boolean | undefined;
}

/** Values for consecutive slots. In a log without holes, they replace all from `slot` on. */
export interface Proposal<Value> {
  /** The slot of the first value. Without it, Assay cannot tell which values are chosen. */
  readonly slot?: number | undefined;
  readonly values: readonly Value[];
  /** If slots are skipped, as between two epochs of Zab: the slot that precedes `slot` in the log. */
  readonly after?: number | undefined;
}

// biome-ignore lint/suspicious/noExplicitAny: only the adapter knows its server's fields
type Fields = any;

/** For each type of message, a function that returns its facts, a list of them for a batch, or undefined if it does not know them. */
export type FactLines = Readonly<
  Record<string, (message: Fields, context: LineContext) => QuorumFacts | readonly QuorumFacts[] | undefined>
>;

export interface LineContext {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The message that it answers, if the decoder can tell. */
  readonly request: Fields;
}

/** Negative if `one` is the earlier epoch. A number is a list of one part, and a missing part is the least. */
export function compareEpochs(one: Epoch, other: Epoch): number {
  if (typeof one === 'number' && typeof other === 'number') return one - other;
  const [left, right] = [typeof one === 'number' ? [one] : one, typeof other === 'number' ? [other] : other];
  const at = left.findIndex((part, position) => part !== right[position]);
  if (at < 0 || at >= right.length) return left.length - right.length;
  return (left[at] as number) < (right[at] as number) ? -1 : 1;
}

/** "3", or "3.2" for a list. Equal epochs have the same text. */
export function showEpoch(epoch: Epoch): string {
  return typeof epoch === 'number' ? String(epoch) : epoch.join('.');
}

/** The leader of each epoch. Every check of Election Safety beside the specifications asks this class. */
export class EpochLeaders<Claim extends { readonly node: NodeId }, Key = number> extends Map<Key, Claim> {
  /** Keeps the first claim to an epoch, and returns it if another node has made it. */
  rivalOf(epoch: Key, claim: Claim): Claim | undefined {
    const first = getOrAdd(this, epoch, () => claim);
    return first.node === claim.node ? undefined : first;
  }
}
