import type { CheckResult } from '../../core/contracts/checker.js';
import { STREAMS } from '../../core/contracts/program.js';

/** A way in which a node overloaded the harness, such as a flood of output. It is not a violation. */
export interface OverloadFinding {
  readonly kind: 'flood' | 'long-line' | 'unread' | 'overflow' | 'under-way' | 'long-log' | 'long-file';
  /** Whether it makes the run untrustworthy, so that the verdict is `unknown`. If not, it is only a warning. */
  readonly makesUnknown: boolean;
  /** A sentence that names the node, without the final full stop. */
  readonly text: string;
}

/**
 * The result of the check `streams`, if there are any findings. It quotes the first finding of each kind and counts the
 * rest.
 */
export function overloadChecksOf(findings: readonly OverloadFinding[]): CheckResult[] {
  if (findings.length === 0) return [];
  const worstFirst = [...findings].sort((left, right) => Number(right.makesUnknown) - Number(left.makesUnknown));
  const kinds = [...new Set(worstFirst.map(({ kind }) => kind))].map((kind) =>
    worstFirst.filter((finding) => finding.kind === kind),
  );
  const tell = ([first, ...others]: readonly OverloadFinding[]) =>
    `${first?.text}${others.length > 0 ? ` (and ${others.length} more like it)` : ''}.`;
  return [
    {
      checker: STREAMS,
      ...(findings.some(({ makesUnknown }) => makesUnknown)
        ? { verdict: 'unknown' }
        : { verdict: 'valid', caveat: 'warning' }),
      summary: kinds.map(tell).join(' '),
      anomalies: [],
      facts: Object.fromEntries(kinds.map((same) => [same[0]?.kind, same.length])),
    },
  ];
}
