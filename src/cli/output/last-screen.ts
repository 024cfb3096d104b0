// The summary of a valid campaign: what holds, and what the user should act on. `--verbose` and the report have the rest.

import { stripVTControlCharacters } from 'node:util';
import { count, grouped } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { suiteOf } from '../../results/properties/cases.js';
import { propertiesOfCampaign } from '../../results/properties/table.js';
import { renderProperties } from '../../results/report/terminal.js';
import { colours } from '../../results/report/terminal-colours.js';
import { clippedLines, wrap } from '../../results/report/wrap.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { caveatsOf } from '../../results/verdict/caveats.js';
import { warningOf } from '../../results/verdict/marks.js';
import { caveatRows } from '../../results/words/describe-caveats.js';
import { confirmedFaultsOf, describeFaultsTested } from '../../results/words/describe-faults-tested.js';
import { joinByReason } from '../../results/words/describe-left-out.js';
import { describeSetAside, describeUnavailable, describeWhere } from '../../results/words/describe-result.js';
import { describeSuite } from '../../results/words/describe-suite.js';

export const SCREEN = { lines: 24, columns: 80 } as const;

/** Notes leave the table this many lines, which are ten rows and two for all others, unless they then get too few. */
const FEWEST_LINES = { table: 12, notes: 3 } as const;

const MOST_URGENT_LINES = 8;

export interface ScreenParts {
  /** The verdict's line, and what directly belongs to it. */
  readonly opening: readonly string[];
  /** Results that are never cut, such as a fixed bug. */
  readonly news: readonly string[];
  /** Sentences that limit the verdict. They come before the checks' warnings, and `notes` come after those. */
  readonly urgent: readonly string[];
  readonly notes: readonly string[];
  /** The entries of `leftOut` that name a way to test more. */
  readonly untested: readonly string[];
  /** Paths and commands. They are never broken into lines, so that they can be copied. */
  readonly closing: readonly string[];
}

/** The lines of the screen. Notes share the room that the table leaves, and are cut or counted if it runs out. */
export function lastScreen(record: CampaignRecord, parts: ScreenParts): string[] {
  const { opening, news, closing } = parts;
  const setAside = describeSetAside(record);
  const suite = describeSuite(suiteOf(record));
  const facts = [
    describeFaultsTested(confirmedFaultsOf(record), SCREEN.columns),
    ...(suite ? wrap(suite, SCREEN.columns).split('\n') : []),
    `Tested ${describeWhere(record.backends)}. The report has the limits.`,
    ...(setAside ? wrap(setAside, SCREEN.columns).split('\n') : []),
  ];
  const rows = propertiesOfCampaign(record);
  const room = SCREEN.lines - heightOf([...opening, '', '', ...facts, ...news, ...closing]);
  const table = (mostLines: number) => renderProperties(rows, { columns: SCREEN.columns }, Math.max(1, mostLines));
  const warnings = warningsOf(record);
  // The table folds further rather than hide an urgent note or a warning. One more line counts the other notes.
  const needed = Math.min(MOST_URGENT_LINES, parts.urgent.length + warnings.length + 1);
  const notes = noteLines(
    [...parts.urgent, ...warnings, ...notTestedOf(record, parts), ...parts.notes],
    Math.max(needed, room - Math.min(FEWEST_LINES.table, table(room).length)),
  );
  return [...opening, '', ...table(room - notes.length), '', ...facts, ...news, ...notes, ...closing];
}

function warningsOf(record: CampaignRecord): string[] {
  return caveatRows(caveatsOf(record)).warnings.map(
    ({ checker, runs, example }) => `warning: ${checker}, in ${count(runs, 'run')}: ${warningOf(example.summary)}`,
  );
}

function notTestedOf(record: CampaignRecord, { untested }: ScreenParts): string[] {
  // The first part of such a reason is enough. The rest names a socket and the system's error.
  const unavailable = describeUnavailable(record).map((text) => text.replace(/ at \S+:\/\/.*\)$/s, ')'));
  const leftOut = [...unavailable, ...joinByReason(untested.map(rewordForUsers))];
  return leftOut.map((text) => `Not tested: ${text}`);
}

/** Each note gets up to three lines. If even one each is too many, the last line counts those that have none. */
function noteLines(notes: readonly string[], room: number): string[] {
  const linesOf = (note: string, most: number) => clippedLines('  ', note, SCREEN.columns, most);
  const most = Math.max(FEWEST_LINES.notes, room);
  const shown = notes.length > most ? notes.slice(0, most - 1) : notes;
  let spare = most - shown.length - (shown.length < notes.length ? 1 : 0);
  const lines = shown.flatMap((note) => {
    const [first = '', ...rest] = linesOf(note, 1 + Math.max(0, Math.min(2, spare)));
    spare -= rest.length;
    return [first.slice(2).replace(/^warning/, colours.yellow), ...rest];
  });
  const more = notes.length - shown.length;
  return more > 0 ? [...lines, `… and ${grouped(more)} more, which the report and --verbose show.`] : lines;
}

/** How many lines of the screen these take, if the terminal breaks the long ones. */
function heightOf(texts: readonly string[]): number {
  const lines = texts.flatMap((text) => stripVTControlCharacters(text).split('\n'));
  return lines.reduce((sum, { length }) => sum + Math.max(1, Math.ceil(length / SCREEN.columns)), 0);
}
