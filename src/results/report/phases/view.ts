/** The phases of a batch at a replica, in the order of the protocol (PBFT §4.2). */
export const PHASES = ['pre-prepared', 'prepared', 'committed', 'executed'] as const;

/** The progress of batches, as the page shows it: only batches near notable events. */
export interface PhasesView {
  readonly nodes: readonly string[];
  /** The highest sequence number of the run. */
  readonly highest: number;
  /** In ascending order of their sequence numbers. */
  readonly stretches: readonly SequenceRange[];
  readonly viewChanges: readonly ViewChange[];
  /** Number of view changes that are left out because there are too many. */
  readonly furtherViewChanges: number;
  /** For each traitor: when it first became one. From then on, its own steps prove nothing. */
  readonly turnedUs: Readonly<Record<string, number>>;
}

/** Consecutive sequence numbers. */
export interface SequenceRange {
  /** Why they are shown: "view 3 begins". */
  readonly reasons: readonly string[];
  /** Whether they show a problem or the requested time. The page opens with the first such stretch unfolded. */
  readonly urgent: boolean;
  readonly rows: readonly PhaseRow[];
}

export interface PhaseRow {
  readonly sequence: number;
  /** Number of requests in the batch; undefined if the trace does not show it. */
  readonly requests: number | undefined;
  /** One for each replica; undefined if the replica never received the batch. */
  readonly cells: readonly (PhaseCell | undefined)[];
}

export interface PhaseCell {
  /** For each phase: when the replica first reached it. */
  readonly timesUs: readonly (number | undefined)[];
  /** Index into {@link PHASES} of the last phase reached; -1 if the replica got the batch only by state transfer. */
  readonly furthest: number;
  /** When the replica installed a transferred state that includes the batch. */
  readonly installedUs: number | undefined;
  /** Digest of the batch that got furthest; '' if the replica got it only by state transfer. */
  readonly digest: string;
  /** The digests of all batches that the replica had for this sequence number, in order of arrival. */
  readonly digests: readonly string[];
  readonly views: readonly number[];
  /** Whether the replica was or had been a traitor by then, so that its steps prove nothing. */
  readonly turned: boolean;
}

export interface ViewChange {
  readonly view: number;
  readonly primary: string;
  readonly asked: NodeTime | undefined;
  /** The replicas that entered the view, in order of time. */
  readonly began: readonly NodeTime[];
  /** Number of batches of earlier views that the new view proposes again. */
  readonly takenOver: number;
  /** The first sequence number after the batches that the view carried over. */
  readonly first: number;
}

export interface NodeTime {
  readonly node: string;
  readonly timeUs: number;
}
