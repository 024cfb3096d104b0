import type { ConformanceCase } from '../../../scenarios/conformance/index.js';
import type { Suite } from '../suite.js';

type Cases = readonly ConformanceCase[];

/** By size of cluster: so many runs may come before its first. A run of five nodes costs about as much as two of three. */
const MOST_RUNS_BEFORE: Readonly<Record<number, number>> = { 4: 1, 5: 4 };

/**
 * The runs of a hunt's cases, in their order. The time may not last for all, so the textbook's rules come first, and each
 * size of cluster comes early. The first run has the cheapest cases, and so shows at little cost whether the server is small.
 *
 * @param due the least tried first, and then the cheapest
 * @param triesOf how many earlier nights have played the case
 */
export function orderedBatches(suite: Suite, due: Cases, triesOf: (each: ConformanceCase) => number): Cases[] {
  const [cheapest] = suite.batchesOf(due);
  if (!cheapest) return [];
  const others = due
    .filter((each) => !cheapest.includes(each))
    .sort((left, right) => triesOf(left) - triesOf(right) || tierOf(left) - tierOf(right));
  const batches = [cheapest, ...suite.batchesOf(others)];
  const ranked = batches.map((batch, index) => {
    const first = batch[0] as ConformanceCase;
    const isFirstOfSize = batches.find(([other]) => other?.nodes === first.nodes) === batch;
    const latest = (isFirstOfSize ? MOST_RUNS_BEFORE[first.nodes] : undefined) ?? Infinity;
    return { batch, tries: triesOf(first), place: Math.min(index, latest - 0.5) };
  });
  return ranked.sort((left, right) => left.tries - right.tries || left.place - right.place).map(({ batch }) => batch);
}

/** Lowest for a case that is from the paper, and stands for a guard of the specification. Snapshots need runs of their own. */
function tierOf({ section, covers, settings, needs }: ConformanceCase): number {
  if (settings?.outrunsLog || needs.includes('remove-member')) return 3;
  return Number(section.includes('thesis')) + Number(covers === undefined);
}
