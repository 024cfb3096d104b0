// The summary of an invalid hunt or certification: what broke, its story, and the next command.

import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { propertiesOfCampaign } from '../../results/properties/table.js';
import { renderProperties, renderSteps } from '../../results/report/terminal.js';
import { colours } from '../../results/report/terminal-colours.js';
import { hangingIndent, leadingSentences, namesWithin, wrap, wrapNote } from '../../results/report/wrap.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { PropertyRow } from '../../results/store/properties.js';
import { stepsByImportance } from '../../results/story/key-steps.js';
import { caveatRows } from '../../results/words/describe-caveats.js';
import { describeSetAside } from '../../results/words/describe-result.js';
import { COLUMNS, fitted, MOST_LINES, texts } from './screen.js';
import type { Violation } from './violations.js';

export interface InvalidScreenParts {
  /** The verdict's line, and what directly belongs to it. */
  readonly opening: readonly string[];
  readonly violations: readonly Violation[];
  /** Sentences that limit the result. They get room before the story does, and `notes` get what is left. */
  readonly urgent: readonly string[];
  readonly notes: readonly string[];
  /** Further commands, which get room last. */
  readonly commands: readonly string[];
  /** The paths of the pages and the next step, which are always shown. */
  readonly closing: readonly string[];
}

/** `step`: the lines of a step or a headline, unless room is left for all of it. `rows`, `violations`: of each, with a line of their own. */
const MOST = { step: 6, heading: 2, rows: 3, violations: 6 } as const;

/** A text that is shown if it fits. Equal texts are different parts. */
interface Part {
  readonly text: string;
}

const partsOf = (all: readonly string[]): Part[] => all.map((text) => ({ text }));

/** The lines of the screen. It always names the first violation and counts the others. */
export function invalidScreen(record: CampaignRecord, parts: InvalidScreenParts): string[] {
  const { opening, violations, closing } = parts;
  const [first, ...others] = violations;
  const rows = propertiesOfCampaign(record);
  const isOfFirst = (row: PropertyRow) => Number(row.violations.some((kind) => first?.name.startsWith(kind)));
  const broken = rows
    .filter(({ status }) => status === 'broken')
    .sort((one, other) => isOfFirst(other) - isOfFirst(one));
  const table = partsOf(broken.slice(0, MOST.rows).map((row) => rowText(row, broken)));
  const story = first?.story.length ? first.story : undefined;
  const order = stepsByImportance(story ?? []);
  const steps = partsOf(order.map(String));
  const [failingStep = 0] = order;
  const whole: Part = { text: story?.[failingStep] ?? first?.headline ?? '' };
  const details = partsOf(first?.notes.map((text) => hangingIndent('  ', text, COLUMNS)) ?? []);
  // The next step may be one of these commands.
  const isNew = (link: string) => !closing.some((line) => line.trim() !== '' && link.endsWith(`: ${line.trim()}`));
  const links = partsOf(first?.links.filter(isNew) ?? []);
  const headings = partsOf(others.slice(0, MOST.violations).map(({ heading }) => sentence(`Also: ${heading}`)));
  const [urgent, notes] = [partsOf(parts.urgent.map(sentence)), partsOf(parts.notes.map(sentence))];
  const commands = partsOf(parts.commands);
  const counts = texts([describeSetAside(record), describeWarnings(record)]).join(' ');

  const byImportance = [
    ...[table, urgent, links.slice(0, 1), details.slice(0, 1), steps.slice(1), [whole], headings, details.slice(1)],
    ...[links.slice(1), notes, commands],
  ].flat();
  return fitted(byImportance, MOST_LINES.invalid, (shown) => {
    const of = (some: readonly Part[]) => some.filter((part) => shown.has(part)).map(({ text }) => text);
    const short = (text: string, isWhole: boolean) => (isWhole ? text : leadingSentences(text, COLUMNS - 5, MOST.step));
    const told = story
      ? renderSteps(
          story.map((step, index) => short(step, index === failingStep && shown.has(whole))),
          new Set([failingStep, ...of(steps).map(Number)]),
          COLUMNS,
        )
      : hangingIndent('  ', short(whole.text, shown.has(whole)), COLUMNS);
    const unnamed = others.filter((_, index) => !shown.has(headings[index] as Part)).map(({ name }) => name);
    const unlisted = rows.filter((row) => !shown.has(table[broken.indexOf(row)] as Part));
    const unsaid = [...details, ...urgent, ...notes].filter((part) => !shown.has(part)).length;
    return texts([
      ...opening,
      ...of(table),
      describeOtherProperties(unlisted, unlisted.length < rows.length),
      ...(first ? ['', colours.bold(wrap(leadingSentences(first.heading, COLUMNS, MOST.heading), COLUMNS))] : []),
      first?.loss ? hangingIndent('  ', first.loss, COLUMNS) : undefined,
      first && told,
      ...of(details),
      ...of(links),
      '',
      ...of(headings),
      unnamed.length > 0 && describeUnnamed(unnamed),
      ...of(urgent),
      counts !== '' && wrap(counts, COLUMNS),
      ...of(notes),
      unsaid > 0 && `The report and --verbose have ${count(unsaid, 'more note')}.`,
      ...of(commands),
      ...closing,
    ]).flatMap((text) => text.split('\n'));
  });
}

function sentence(text: string): string {
  return wrapNote(text, COLUMNS);
}

/** The names are padded, so that rows which are rendered one by one are aligned. */
function rowText(row: PropertyRow, all: readonly PropertyRow[]): string {
  const name = row.name.padEnd(Math.max(...all.slice(0, MOST.rows).map((each) => each.name.length)));
  return renderProperties([{ ...row, name }], { columns: COLUMNS }).join('\n');
}

const STATUS_WORDS: readonly (readonly [PropertyRow['status'], string])[] = [
  ['broken', 'broken'],
  ['undecided', 'undecided'],
  ['holds', 'held'],
  ['partly', 'held in part'],
  ['unchecked', 'not checked'],
];

/** "Other properties: 5 held, 5 held in part and 3 not checked." */
function describeOtherProperties(rows: readonly PropertyRow[], hasListed: boolean): string | undefined {
  const shares = STATUS_WORDS.flatMap(([status, words]) => {
    const { length } = rows.filter((row) => row.status === status);
    return length > 0 ? `${grouped(length)} ${words}` : [];
  });
  if (shares.length === 0) return undefined;
  return hangingIndent('  ', `${hasListed ? 'Other properties' : 'Properties'}: ${enumerated(shares)}.`, COLUMNS);
}

/** "3 more violations: lost-write, VoteOnce, and 1 more" */
function describeUnnamed(names: readonly string[]): string {
  const head = count(names.length, 'more violation');
  const line = `${head}: ${namesWithin(names, COLUMNS - head.length - 2)}`;
  return line.length <= COLUMNS ? line : `The report has ${head}.`;
}

function describeWarnings(record: CampaignRecord): string | undefined {
  const { length } = caveatRows(record.caveats).warnings;
  return length > 0 ? `The report has ${count(length, 'warning')}.` : undefined;
}
