// The table of properties as lines of text.
import { groupBy } from '../../core/kernel/maps.js';
import { printable } from '../../core/kernel/printable.js';
import type { PropertyRow, PropertyStatus } from '../store/properties.js';
import { clippedLines } from './wrap.js';

export const STATUS_SIGNS: Readonly<Record<PropertyStatus, string>> = {
  holds: '✓',
  partly: '◐',
  broken: '✗',
  undecided: '?',
  unchecked: '–',
};

/** How the line begins that names the rows for which there is no room. */
const FOLDED: Readonly<Record<PropertyStatus, string>> = {
  holds: 'Also',
  partly: 'In part',
  broken: 'Broken',
  undecided: 'Undecided',
  unchecked: 'Not checked',
};

interface Layout {
  readonly columns: number;
  /** Default: every row is shown in full. */
  readonly mostLines?: number | undefined;
  readonly paint?: (status: PropertyStatus, sign: string) => string;
}

/** A longer name does not widen the first column. */
const WIDEST_NAME = 28;

/** If the rows need more than `mostLines`, the last ones share a line for each status. A broken or undecided one never does. */
export function propertyLines(rows: readonly PropertyRow[], layout: Layout): string[] {
  const order = rows.filter(({ status }) => status !== 'broken' && status !== 'undecided').reverse();
  let lines = linesOf(rows, [], layout);
  for (let folded = 2; lines.length > (layout.mostLines ?? lines.length) && folded <= order.length; folded++)
    lines = linesOf(rows, order.slice(0, folded), layout);
  return lines;
}

function linesOf(rows: readonly PropertyRow[], folded: readonly PropertyRow[], layout: Layout): string[] {
  const { columns, mostLines, paint = (_, sign) => sign } = layout;
  const groups = groupBy(
    rows.filter((row) => folded.includes(row)),
    ({ status }) => status,
  );
  // A row by itself needs no more room than the line that would name it.
  const shown = rows.filter((row) => !folded.includes(row) || groups.get(row.status)?.length === 1);
  const width = Math.min(WIDEST_NAME, Math.max(...shown.map(({ name }) => name.length)));
  const lineOf = (status: PropertyStatus, head: string, text: string, most?: number) =>
    clippedLines(`  ${STATUS_SIGNS[status]} ${printable(head)}`, text, columns, most).map((line, index) =>
      index === 0 ? line.replace(STATUS_SIGNS[status], (sign) => paint(status, sign)) : line,
    );
  return [
    ...shown.flatMap((row, index) => {
      const isRepeat = row.status === 'unchecked' && shown[index - 1]?.summary === row.summary;
      const text = isRepeat ? 'not checked, as above' : row.summary;
      return lineOf(row.status, `${row.name.padEnd(width)}  `, text, mostLines && (folded.includes(row) ? 1 : 2));
    }),
    ...[...groups].flatMap(([status, alike]) => {
      const head = `${FOLDED[status]}: `;
      return alike.length > 1 ? lineOf(status, head, namesWithin(alike, columns - 4 - head.length), 1) : [];
    }),
  ];
}

/** "Catch-up, Stability at rest, and 2 more" */
function namesWithin(rows: readonly PropertyRow[], longest: number): string {
  const names = rows.map(({ name }) => name);
  const told = (shown: number) =>
    [...names.slice(0, shown), ...(shown < names.length ? [`and ${names.length - shown} more`] : [])].join(', ');
  let shown = names.length;
  while (shown > 1 && told(shown).length > longest) shown--;
  return told(shown);
}
