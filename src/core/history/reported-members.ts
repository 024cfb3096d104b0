/** A member's id, as the server has it. All nodes must use the same id for a member. */
type MemberId = string | number;

/** The configuration that a node uses. The order of a list does not matter. */
export interface ReportedMembers {
  readonly voters: readonly MemberId[];
  /** Only in a joint configuration: the voters of its old half. `voters` is then the new half. */
  readonly oldVoters?: readonly MemberId[] | undefined;
  readonly learners?: readonly MemberId[] | undefined;
  /**
   * A committed index up to which the configuration reflects every change. The applied index is such an index in every
   * design. It need not be read at the same instant as the other fields.
   */
  readonly asOfIndex: number;
  /**
   * The index of the entry that set this configuration, or of the snapshot that brought it. A server that uses a
   * configuration before it is committed must report this: while it is above `asOfIndex`, nothing is compared. Without
   * it, nodes are compared only where they rest at the same `asOfIndex`.
   */
  readonly sinceIndex?: number | undefined;
}
