import type { System } from './system.js';

/** Assay's fixed waits allow for elections of up to this long. */
const USUAL_MS = 10_000;

/** The longest election that the adapter declares for these options, as `electionMs` of its `steadiness` or by itself. */
export function declaredElectionMs(
  system: System,
  options: Record<string, unknown>,
  nodes: number,
): number | undefined {
  return system.steadiness?.(options, nodes)?.electionMs ?? system.electionMs?.(options);
}

export function isSlowElection(electionMs = 0): boolean {
  return electionMs > USUAL_MS;
}

/** A fixed wait that may include an election, lengthened for a system whose elections are slower than usual. */
export function stretchedMs(waitMs: number, electionMs = 0): number {
  return Math.round(waitMs * Math.max(1, electionMs / USUAL_MS));
}
