/** What one step of `assay doctor NAME` showed. */
export interface StepReport {
  readonly name: string;
  /**
   * `warning`: runs work, but they test less than they could, or their verdict may be wrong. `unknown`: the step was
   * tried, but did not show whether the adapter is right.
   */
  readonly result: 'ok' | 'warning' | 'unknown' | 'failed' | 'skipped';
  readonly detail: string;
  /** What to change. */
  readonly wayOut?: string | undefined;
  /** The folder with the nodes' logs, for a step that has failed or is unknown. */
  readonly logs?: string | undefined;
  /** The folder of the same cluster, if `assay debug` can replay it. */
  readonly debug?: string | undefined;
}

export type StepResult = Omit<StepReport, 'name'>;

export const ok = (detail: string): StepResult => ({ result: 'ok', detail });
export const skipped = (detail: string): StepResult => ({ result: 'skipped', detail });
export const warning = (detail: string, wayOut: string): StepResult => ({ result: 'warning', detail, wayOut });
export const unknown = (detail: string, wayOut: string): StepResult => ({ result: 'unknown', detail, wayOut });
export const failed = (detail: string, wayOut: string | undefined): StepResult => ({
  result: 'failed',
  detail,
  wayOut,
});
