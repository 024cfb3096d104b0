import type { CheckResult, MarkedFinding } from '../../core/contracts/checker.js';
import { logLineTemplate } from '../../core/history/signs.js';
import { groupBy } from '../../core/kernel/maps.js';

/** The `marked` of a result: of the findings that differ only in node, time and numbers, the first with their count. */
export function dedupeMarked(findings: readonly MarkedFinding[]): Pick<CheckResult, 'marked'> {
  const groups = groupBy(
    findings,
    ({ reason, kind, place, message = '', hadSpoiltBytes }) =>
      `${reason} ${kind} ${place} ${hadSpoiltBytes} ${logLineTemplate(message)}`,
  );
  const marked = [...groups].map(([, alike]) => ({ ...(alike[0] as MarkedFinding), times: alike.length }));
  return marked.length > 0 ? { marked } : {};
}
