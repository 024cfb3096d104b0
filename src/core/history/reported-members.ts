import { isObject } from '../kernel/is-object.js';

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
   * design. It need not be read at the same instant as the other fields, but those may trail it by only 200 ms.
   */
  readonly asOfIndex: number;
  /**
   * The index of the entry that set this configuration, or of the snapshot that brought it. A server that uses a
   * configuration before it is committed must report this: while it is above `asOfIndex`, nothing is compared. Without
   * it, nodes are compared only where they rest at the same `asOfIndex`.
   */
  readonly sinceIndex?: number | undefined;
}

/** An adapter may pass on a server's whole status, in which `members` has another meaning. */
export function areMembers(given: unknown): given is ReportedMembers {
  if (!isObject(given)) return false;
  const { voters, oldVoters, learners, asOfIndex, sinceIndex } = given as Record<keyof ReportedMembers, unknown>;
  return (
    [voters, oldVoters ?? [], learners ?? []].every(areIds) && [asOfIndex, sinceIndex ?? 0].every(Number.isSafeInteger)
  );
}

function areIds(given: unknown): boolean {
  return Array.isArray(given) && given.every((id) => typeof id === 'string' || typeof id === 'number');
}
