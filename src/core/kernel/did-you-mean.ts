import { distance } from 'fastest-levenshtein';

/** If there are more choices than this, a message does not list all of them. */
const MAX_LISTED = 12;

/**
 * The hint for a misspelt name: `Did you mean "partition"?`. If no choice is similar, it lists the choices, or the
 * nearest five of many.
 *
 * @param shownBy command that shows all choices
 */
export function didYouMean(given: string, choices: Iterable<string>, shownBy = 'assay list --verbose'): string {
  const all = [...choices];
  const nearestFirst = all
    .map((choice) => ({ choice, distance: distance(given, choice) }))
    .sort((a, b) => a.distance - b.distance);
  const [best] = nearestFirst;
  if (best === undefined) return 'There are none.';
  const isNear = best.distance <= Math.max(2, Math.floor(best.choice.length / 3));
  const meant = isNear ? best.choice : all.find((choice) => given !== '' && choice.startsWith(given));
  if (meant !== undefined) return `Did you mean "${meant}"?`;
  if (all.length <= MAX_LISTED) return `Choose from: ${all.join(', ')}.`;
  const containing = nearestFirst.filter(({ choice }) => choice.includes(given));
  const nearest = [...containing, ...nearestFirst.filter((each) => !containing.includes(each))].slice(0, 5);
  return `The closest are ${nearest.map(({ choice }) => choice).join(', ')}; \`${shownBy}\` shows all ${all.length}.`;
}
