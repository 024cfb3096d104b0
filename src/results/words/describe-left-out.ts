import { enumerated } from '../../core/kernel/count.js';

/** Joins the items that have the same reason: "kill (why)" and "power (why)" become "kill and power (why)". */
export function joinByReason(leftOut: readonly string[]): string[] {
  const groups = new Map<string, string[]>();
  for (const text of new Set(leftOut)) {
    const [, what, reason = text] = /^([^(]+) (\(.*\))$/s.exec(text) ?? [];
    groups.set(reason, [...(groups.get(reason) ?? []), ...(what === undefined ? [] : [what])]);
  }
  return [...groups].map(([reason, all]) => (all.length > 0 ? `${enumerated(all)} ${reason}` : reason));
}
