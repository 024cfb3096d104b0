import { REPORT_FILE } from '../../store/results.js';

/** The address of a run's report, or of an anchor in it, from the page of its campaign. */
export function reportUrlOf(runId: string, anchor?: string): string {
  return `../${encodeURIComponent(runId)}/${REPORT_FILE}${anchor ? `#${anchor}` : ''}`;
}
