import { REPORT_FILE } from '../../store/results.js';

/** The address of a run's report, from the page of its campaign. */
export function reportUrlOf(runId: string): string {
  return `../${encodeURIComponent(runId)}/${REPORT_FILE}`;
}
