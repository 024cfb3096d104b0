// The table of properties as lines of text.
import { groupBy } from '../../core/kernel/maps.js';
import { printable } from '../../core/kernel/printable.js';
import type { PropertyRow, PropertyStatus } from '../store/properties.js';
import { hangingIndent, namesWithin } from './wrap.js';

export const STATUS_SIGNS: Readonly<Record<PropertyStatus, string>> = {
  holds: '✓',
  partly: '◐',
  broken: '✗',
  undecided: '?',
  unchecked: '–',
};

/** How the line begins that names the rows for which there is no room. */
const FOLDED: Readonly<Record<PropertyStatus, string>> = {
  holds: 'Hold',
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

/** If the rows need more than `mostLines`, the last ones share a line for each status. A broken or undecided one never does. No row is cut. */
export function propertyLines(rows: readonly PropertyRow[], layout: Layout): string[] {
  const order = rows.filter(({ status }) => status !== 'broken' && status !== 'undecided').reverse();
  let lines = linesOf(rows, [], layout);
  for (let folded = 1; lines.length > (layout.mostLines ?? lines.length) && folded <= order.length; folded++)
    lines = linesOf(rows, order.slice(0, folded), layout);
  return lines;
}

function linesOf(rows: readonly PropertyRow[], folded: readonly PropertyRow[], layout: Layout): string[] {
  const { columns, paint = (_, sign) => sign } = layout;
  const groups = groupBy(
    rows.filter((row) => folded.includes(row)),
    ({ status }) => status,
  );
  const widthOf = (some: readonly PropertyRow[]) =>
    Math.min(WIDEST_NAME, Math.max(...some.map(({ name }) => name.length)));
  // A short row by itself needs no more room than the line that would name it.
  const fitsOneLine = ({ name, summary }: PropertyRow) =>
    '  ✓   '.length + Math.max(name.length, widthOf(rows)) + summary.length <= columns;
  const shown = rows.filter(
    (row) => !folded.includes(row) || (groups.get(row.status)?.length === 1 && fitsOneLine(row)),
  );
  const lineOf = (status: PropertyStatus, head: string, text: string) =>
    hangingIndent(`  ${STATUS_SIGNS[status]} ${printable(head)}`, text, columns)
      .replace(STATUS_SIGNS[status], (sign) => paint(status, sign))
      .split('\n');
  return [
    ...shown.flatMap((row, index) => {
      const isRepeat = row.status === 'unchecked' && shown[index - 1]?.summary === row.summary;
      return lineOf(
        row.status,
        `${row.name.padEnd(widthOf(shown))}  `,
        isRepeat ? 'not checked, as above' : row.summary,
      );
    }),
    ...[...groups].flatMap(([status, alike]) => {
      const head = `${status === 'holds' && shown.some((row) => row.status === status) ? 'Also hold' : FOLDED[status]}: `;
      const names = alike.filter((row) => !shown.includes(row)).map(({ name }) => name);
      return names.length > 0 ? lineOf(status, head, namesWithin(names, columns - 4 - head.length)) : [];
    }),
  ];
}
