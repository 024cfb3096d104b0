import type { Defect } from './defects.js';
import { primaryOf, type Quorums, quorumsOf } from './quorums.js';

/** The size of a bounded model, and its features. */
export interface PbftBounds {
  /** Number of replicas (n), at least 4. */
  readonly replicas: number;
  /** The replicas that are traitors from the start. PBFT tolerates at most f of them. */
  readonly traitors: readonly number[];
  /** The highest view; the first is 0. */
  readonly views: number;
  /** Number of requests. Clients sign them and send them to all replicas before the first step. */
  readonly requests: number;
  /** The highest sequence number. Default: one for each request. */
  readonly sequences?: number;
  /** K: number of sequence numbers between checkpoints. Default: no checkpoints. */
  readonly interval?: number;
  /** L: the distance between the watermarks. Default: `sequences`. */
  readonly window?: number;
  /** Total number of restarts. If above 0, the feature `stepwise` is switched on too. Default: none. */
  readonly restarts?: number;
  /** The features of `PBFT_FEATURES`. Default: none, as in the paper. */
  readonly decisions?: boolean;
  readonly stepwise?: boolean;
  readonly macs?: boolean;
  /**
   * Set to `any` or `exact` for traces of real replicas: digests are then opaque strings, and a replica may become a
   * traitor at any time. `exact` also means that no event is missing and that replicas write all their votes to disk.
   * Default: `none`, for a model.
   */
  readonly trace?: 'none' | 'any' | 'exact';
}

/** A model's bounds and defect, and values derived from them. */
export interface Setting {
  readonly bounds: Required<PbftBounds>;
  readonly defect: Defect | undefined;
  /** The quorums that replicas use, which may be too small because of the defect. */
  readonly quorums: Quorums;
  /** The honest replicas, in ascending order. */
  readonly honest: readonly number[];
  /** The requests that clients signed. Requests that no client signed have higher numbers. */
  readonly requests: readonly number[];
  readonly isTraced: boolean;
}

export function settingOf(bounds: PbftBounds, defect: Defect | undefined): Setting {
  const { replicas, traitors, requests, sequences = requests, interval = 0, restarts = 0 } = bounds;
  const { window = sequences, decisions = false, macs = false, trace = 'none' } = bounds;
  const stepwise = bounds.stepwise === true || restarts > 0;
  const quorums = quorumsOf(replicas);
  const fewer: Partial<Record<Defect, number>> = {
    'quorum-of-2f+1': 2 * quorums.faulty + 1,
    'majority-is-a-quorum': Math.floor(replicas / 2) + 1,
  };
  const quorum = (defect && fewer[defect]) ?? quorums.quorum;
  return {
    bounds: { ...bounds, sequences, interval, window, restarts, decisions, stepwise, macs, trace },
    defect,
    quorums: { ...quorums, quorum, prepares: quorum - 1 },
    honest: [...Array(replicas).keys()].filter((replica) => !traitors.includes(replica)),
    requests: [...Array(requests).keys()],
    isTraced: trace !== 'none',
  };
}

export function isTraitor({ bounds }: Setting, replica: number): boolean {
  return bounds.traitors.includes(replica);
}

export function primaryIn({ bounds }: Setting, view: number): number {
  return primaryOf(view, bounds.replicas);
}

/** 1, 2, … up to `last`. */
export function upTo(last: number): number[] {
  return Array.from({ length: last }, (_, index) => index + 1);
}
