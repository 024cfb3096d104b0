/** Why not all traffic was read. */
export interface Unread {
  /** Continues "Not checked: ". */
  readonly why: string;
  /** Whether a fault, the run's options or one of Assay's limits has caused it. Otherwise the check is unknown. */
  readonly isByAssay?: boolean;
}
