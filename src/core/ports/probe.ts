/** Result of a probe: whether the fault, or its undo, took effect. */
export interface ProbeResult {
  readonly confirmed: boolean;
  /** What was measured, for the report: "n1→n2: connect timed out after 300 ms". */
  readonly detail: string;
}
