import { enumerated } from '../../core/kernel/count.js';
import type { FaultKind } from '../../core/ports/faults.js';
import { judgedRuns, sumCounts } from '../report/campaign/sum-counts.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { faultNameOf, inShownOrder } from './fault-names.js';

/** A short list begins with these. */
const BEST_KNOWN: readonly FaultKind[] = ['cut', 'kill', 'byzantine', 'pause', 'clock-jump', 'power'];

/** The faults of a campaign that took effect, by kind. */
export function confirmedFaultsOf(campaign: CampaignRecord): { kind: string; confirmed: number }[] {
  const { search } = campaign;
  const all = search
    ? Object.entries(search.faultKinds ?? {}).map(([kind, confirmed]) => ({ kind, confirmed }))
    : sumCounts(judgedRuns(campaign)).faults;
  return all.filter(({ confirmed }) => confirmed > 0);
}

/**
 * "Faults: partitions, crashes, pauses, and 4 more."
 *
 * @param longest the most characters. Default: all kinds are named.
 */
export function describeFaultsTested(
  faults: readonly { readonly kind: string; readonly confirmed: number }[],
  longest = Number.POSITIVE_INFINITY,
): string {
  const kinds = new Set(faults.flatMap(({ kind, confirmed }) => (confirmed > 0 ? kind : [])));
  const names = [...new Set([...BEST_KNOWN.filter((kind) => kinds.has(kind)), ...inShownOrder(kinds)])].map((kind) =>
    faultNameOf(kind).replace(/^(?!Byzantine)./, (letter) => letter.toLowerCase()),
  );
  for (let shown = names.length; shown > 0; shown--) {
    const more = names.length - shown;
    const text = `Faults: ${more > 0 ? `${names.slice(0, shown).join(', ')}, and ${more} more` : enumerated(names)}.`;
    if (text.length <= longest || shown === 1) return text;
  }
  return 'Faults: none took effect.';
}
