// The summary of a valid campaign: what holds, and what the user should act on. `--verbose` and the report have the rest.

import { count, grouped } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { suiteOf } from '../../results/properties/cases.js';
import { propertiesOfCampaign } from '../../results/properties/table.js';
import { renderProperties } from '../../results/report/terminal.js';
import { colours } from '../../results/report/terminal-colours.js';
import { wrap, wrapNote } from '../../results/report/wrap.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { warningOf } from '../../results/verdict/marks.js';
import { caveatRows } from '../../results/words/describe-caveats.js';
import { confirmedFaultsOf, describeFaultsTested } from '../../results/words/describe-faults-tested.js';
import { joinByReason } from '../../results/words/describe-left-out.js';
import { describeSetAside, describeUnavailable, describeWhere } from '../../results/words/describe-result.js';
import { describeSuite } from '../../results/words/describe-suite.js';
import { COLUMNS, fitted, heightOf, MOST_LINES } from './screen.js';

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

/** The lines of the screen. Notes share the room that the table leaves, and are counted if it runs out. */
export function lastScreen(record: CampaignRecord, parts: ScreenParts): string[] {
  const { opening, news, closing } = parts;
  const setAside = describeSetAside(record);
  const suite = describeSuite(suiteOf(record));
  const facts = [
    describeFaultsTested(confirmedFaultsOf(record), COLUMNS),
    ...(suite ? wrap(suite, COLUMNS).split('\n') : []),
    `Tested ${describeWhere(record.backends)}. The report has the limits.`,
    ...(setAside ? wrap(setAside, COLUMNS).split('\n') : []),
  ];
  const rows = propertiesOfCampaign(record);
  const room = MOST_LINES.valid - heightOf([...opening, '', '', ...facts, ...news, ...closing]);
  const table = (mostLines: number) => renderProperties(rows, { columns: COLUMNS }, Math.max(1, mostLines));
  const warnings = warningsOf(record);
  const noteOf = (text: string): Note => ({ text });
  const pressing = [...parts.urgent.map(noteOf), ...warnings];
  // The table folds further rather than hide an urgent note or a warning. One more line counts the other notes.
  const needed = Math.min(MOST_URGENT_LINES, heightOf(pressing.map(({ text }) => wrapNote(text, COLUMNS))) + 1);
  const notes = noteLines(
    [...pressing, ...[...notTestedOf(record, parts), ...parts.notes].map(noteOf)],
    Math.max(needed, FEWEST_LINES.notes, room - Math.min(FEWEST_LINES.table, table(room).length)),
  );
  return [...opening, '', ...table(room - notes.length), '', ...facts, ...news, ...notes, ...closing];
}

interface Note {
  readonly text: string;
  /** What is shown if the text does not fit. */
  readonly brief?: string;
}

function warningsOf(record: CampaignRecord): Note[] {
  return caveatRows(record.caveats).warnings.map(({ checker, runs, example }) => {
    const head = `warning: ${checker}, in ${count(runs, 'run')}`;
    return { text: `${head}: ${warningOf(example.summary)}`, brief: `${head}. The report has the reason.` };
  });
}

function notTestedOf(record: CampaignRecord, { untested }: ScreenParts): string[] {
  // The first part of such a reason is enough. The rest names a socket and the system's error.
  const unavailable = describeUnavailable(record).map((text) => text.replace(/ at \S+:\/\/.*\)$/s, ')'));
  const leftOut = [...unavailable, ...joinByReason(untested.map(rewordForUsers))];
  return leftOut.map((text) => `Not tested: ${text}`);
}

/** No note is cut: it is shown whole, in its brief form, or counted in the last line. Brief forms get room first. */
function noteLines(notes: readonly Note[], room: number): string[] {
  const forms = notes.map(({ text, brief }) => ({ whole: { text }, brief: brief && { text: brief } }));
  const pressing = forms.slice(0, forms.findLastIndex(({ brief }) => brief) + 1);
  const parts = new Set([...pressing.map(({ whole, brief }) => brief || whole), ...forms.map(({ whole }) => whole)]);
  return fitted([...parts], room, (shown) => {
    const told = forms.flatMap(({ whole, brief }) => [whole, brief].find((form) => form && shown.has(form)) || []);
    const lines = told.flatMap(({ text }) =>
      wrapNote(text, COLUMNS)
        .replace(/^warning/, colours.yellow)
        .split('\n'),
    );
    const more = notes.length - told.length;
    return more > 0 ? [...lines, `… and ${grouped(more)} more, which the report and --verbose show.`] : lines;
  });
}
