import type { InjectedFault } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import { activeFault } from '../../active-fault.js';

/** A fault that is one entry of `changes`. `apply` gives effect to the entries as they are, and probes it. */
export async function injectAsListEntry<Change>(
  changes: Map<symbol, Change>,
  change: Change,
  apply: () => Promise<ProbeResult>,
): Promise<InjectedFault> {
  const token = Symbol();
  changes.set(token, change);
  return activeFault(await apply(), async () => {
    changes.delete(token);
    return await apply();
  });
}

/**
 * One result for several probes: confirmed if all are. The detail quotes up to four probes, unconfirmed ones if there
 * are any.
 */
export function combineProbes(probes: readonly ProbeResult[]): ProbeResult {
  const failed = probes.filter(({ confirmed }) => !confirmed);
  const shown = failed.length > 0 ? failed : probes;
  const details = shown.slice(0, 4).map(({ detail }) => detail);
  if (shown.length > details.length) details.push(`and ${shown.length - details.length} more`);
  return { confirmed: probes.length > 0 && failed.length === 0, detail: details.join('; ') };
}
