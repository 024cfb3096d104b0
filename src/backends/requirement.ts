/** One requirement of runs, and whether it is met. */
export interface RequirementStatus {
  readonly name: string;
  readonly ok: boolean;
  /** What was found: a version, a size, an error. */
  readonly detail: string;
  readonly wayOut?: string;
}
