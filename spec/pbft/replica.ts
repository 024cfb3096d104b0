import { entriesOf, type Log } from '../log.js';
import type { Assignment, PreparedCertificate, ViewChange } from './view-change.js';

/** In a model, a request's digest is its number. In a trace, it is a string that stands for a batch of requests. */
export type Digest = number | string;

/** The digest of a state. In a model it is the requests that led to the state. */
export type History = readonly (Digest | null)[] | string;

/** One honest replica's variables. A model has the optional ones only if its features need them. */
export interface Replica {
  readonly view: number;
  /**
   * False from the replica's VIEW-CHANGE for `view` until it enters that view. In between, it takes part in no view.
   */
  readonly active: boolean;
  /** The low watermark (h in the paper): the sequence number of the replica's last stable checkpoint. */
  readonly low: number;
  /** Accepted requests of the current view, by sequence number, with the votes for them. */
  readonly slots: readonly Slot[];
  /** For each sequence number above `low`: the request that prepared at this replica in the latest view. */
  readonly prepared: readonly Certificate[];
  /**
   * Requests that are committed-local or were reported by f+1 others, and are not executed yet. Sorted by sequence
   * number.
   */
  readonly committed: readonly Decision[];
  /** The executed requests, in order. A model never discards them. */
  readonly executed: Log<Decision>;
  /** The requests that took effect, in order. A request's position stands for its result. Empty in a trace. */
  readonly service: readonly Digest[];
  /** The CHECKPOINTs above `low` that the replica has counted, including its own. */
  readonly checkpoints: readonly CheckpointVotes[];
  /**
   * VIEW-CHANGEs from honest replicas, including this one. Kept for later views, and for a view in which this replica
   * will be primary.
   */
  readonly viewChanges: readonly SignedViewChange[];
  /**
   * Q in the thesis. For each sequence number above `low`: every digest that the replica accepted, with the latest view
   * in which it did so.
   */
  readonly accepted?: readonly Certificate[];
  /** The latest checkpoint that the replica can prove to be stable, even if it lacks the state. */
  readonly proved?: number;
  /** The latest checkpoints that the replica took or installed, including those from before a restart. */
  readonly taken?: readonly CheckpointOf[];
  /**
   * The checkpoint and pre-prepares with which each of the replica's latest views began, including views from before a
   * restart.
   */
  readonly begun?: readonly Beginning[];
  /** The last sequence number that is in use. As primary, the replica assigns the next one. */
  readonly assigned?: number;
  /** The batches that the replica has received. */
  readonly batches?: readonly Batch[];
  /** Number of times that the replica's process has started. */
  readonly starts?: number;
  /** Whether the replica has become a traitor. Its other variables are then meaningless. */
  readonly turned?: boolean;
}

export type Certificate = PreparedCertificate<Digest>;

export interface Slot extends Assignment<Digest> {
  readonly phase: 'pre-prepared' | 'prepared' | 'committed';
  /**
   * The other honest replicas that have voted in the current phase: with PREPAREs until the request is prepared, and
   * then with COMMITs. Cleared at each change of phase.
   */
  readonly votes: readonly number[];
}

export interface Decision extends Assignment<Digest> {
  /** The view in which the request committed; `null` if the replica learnt the decision from others. */
  readonly view: number | null;
}

export interface CheckpointOf {
  readonly sequence: number;
  readonly history: History;
}

export interface CheckpointVotes extends CheckpointOf {
  readonly replicas: readonly number[];
}

export interface Beginning {
  readonly view: number;
  /** The checkpoint (min-s in the paper) and the pre-prepares (O) with which the view begins. */
  readonly minS: number;
  readonly prePrepares: readonly Assignment<Digest>[];
  /** The primary's own VIEW-CHANGE. Set only in the primary's state. */
  readonly own?: SignedViewChange;
}

export interface Request {
  readonly client: string;
  readonly timestamp: number;
  readonly digest: string;
}

export interface Batch extends Assignment<Digest> {
  readonly requests: readonly Request[];
}

/**
 * A VIEW-CHANGE with its proofs. `signers` is set only in traces: in a model, traitors create only VIEW-CHANGEs with
 * valid signatures.
 */
export interface SignedViewChange extends ViewChange<Digest> {
  /** The digest of the sender's stable checkpoint, as proved by the message's CHECKPOINTs (C in the paper). */
  readonly history: History;
  /** The digests that the sender has accepted (Q in the thesis). Only with MACs. */
  readonly prePrepared?: readonly Certificate[];
  /**
   * The signers of the checkpoint's proof (C), and of each prepared certificate (P), with the primary first. -1 stands
   * for a signature that does not match what it should prove.
   */
  readonly signers?: { readonly checkpoint: readonly number[]; readonly prepared: readonly (readonly number[])[] };
  /** Describes a signature in the message that is known to be forged. */
  readonly forged?: string | undefined;
}

/** In a model, a traitor is `null`: it needs no variables, because it can send any message at any time. */
export type Node = Replica | null;

export const NEW_REPLICA: Replica = {
  view: 0,
  active: true,
  low: 0,
  slots: [],
  prepared: [],
  committed: [],
  executed: [],
  service: [],
  checkpoints: [],
  viewChanges: [],
};

interface Numbered {
  readonly sequence: number;
}

/** The position of the first item with this sequence number or a higher one. The list is sorted by sequence number. */
function positionOf(list: readonly Numbered[], sequence: number): number {
  let from = 0;
  let to = list.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if ((list[middle] as Numbered).sequence < sequence) from = middle + 1;
    else to = middle;
  }
  return from;
}

/** The first item with this sequence number that `fits`. The list is sorted by sequence number. */
export function itemAt<Item extends Numbered>(
  list: readonly Item[],
  sequence: number,
  fits?: (item: Item) => boolean,
): Item | undefined {
  for (let position = positionOf(list, sequence); list[position]?.sequence === sequence; position++) {
    if (fits === undefined || fits(list[position] as Item)) return list[position];
  }
  return undefined;
}

/** Adds an item to a sorted list. It replaces the one that {@link itemAt} finds. */
export function withItem<Item extends Numbered>(
  list: readonly Item[],
  item: Item,
  replaces?: (item: Item) => boolean,
): Item[] {
  const former = itemAt(list, item.sequence, replaces);
  const copy = list.slice();
  if (former) copy[list.indexOf(former, positionOf(list, item.sequence))] = item;
  else copy.splice(positionOf(list, item.sequence + 1), 0, item);
  return copy;
}

export function above<Item extends Numbered>(list: readonly Item[], low: number): Item[] {
  return list.filter(({ sequence }) => sequence > low);
}

/** The checkpoint from which the high watermark is measured. */
export function provedBy({ low, proved = 0 }: Replica): number {
  return Math.max(low, proved);
}

export function hasRestarted({ starts = 0 }: Replica): boolean {
  return starts > 1;
}

/** How the replica's current view began. Undefined in the first view, and always in a model that is not stepwise. */
export function beginningOf({ begun, view }: Replica): Beginning | undefined {
  return begun?.findLast((beginning) => beginning.view === view);
}

export function takenAt({ taken }: Replica, sequence: number): CheckpointOf | undefined {
  return taken?.findLast((checkpoint) => checkpoint.sequence === sequence);
}

export function historyOf(node: Replica, sequence: number): History {
  return takenAt(node, sequence)?.history ?? entriesOf(node.executed, 1, sequence).map(({ digest }) => digest);
}

export function isSameHistory(one: History | undefined, other: History): boolean {
  return one === other || (typeof one === 'object' && JSON.stringify(one) === JSON.stringify(other));
}

export function withMember(members: readonly number[], member: number): readonly number[] {
  if (members.includes(member)) return members;
  const position = members.findIndex((other) => other > member);
  return position < 0 ? [...members, member] : members.toSpliced(position, 0, member);
}

/** The honest replicas of a cluster, with their numbers. */
export function honestOf(nodes: readonly Node[]): { readonly self: number; readonly node: Replica }[] {
  return nodes.flatMap((node, self) => (node === null || node.turned ? [] : [{ self, node }]));
}
