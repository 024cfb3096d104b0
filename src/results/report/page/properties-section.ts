// The table of properties on a page, and the definitions to which its rows link.
import { count, grouped } from '../../../core/kernel/count.js';
import { describeEvidence, describeExcused } from '../../properties/table.js';
import { OUTCOMES, type Outcome, type PropertyRow, type PropertyStatus, runsOf } from '../../store/properties.js';
import { anchorOf } from '../anchors.js';
import { html, type Markup } from './markup.js';
import { foldedSection, Section } from './section.js';
import { type Mark, verdictBadge } from './verdict-badge.js';

const MARKS: Readonly<Record<PropertyStatus, readonly [Mark, string]>> = {
  holds: ['valid', 'Holds'],
  partly: ['partly', 'In part'],
  broken: ['invalid', 'Broken'],
  undecided: ['unknown', 'Undecided'],
  unchecked: ['not-judged', 'Not checked'],
};

const OUTCOME_WORDS: Readonly<Record<Outcome, string>> = {
  broken: 'Broken',
  undecided: 'Undecided',
  held: 'Held',
  partly: 'Checked in part',
  unchecked: 'Not checked',
};

/** The id of a property's definition on the page. Names are unique in a table, but may differ only in signs. */
export function definitionIdOf({ name }: Pick<PropertyRow, 'name'>): string {
  return anchorOf('property', name);
}

/** Broken properties come first. Undefined if there are no rows. */
export function propertiesTable(rows: readonly PropertyRow[]): Markup | undefined {
  if (rows.length === 0) return undefined;
  const sorted = rows.toSorted((left, right) => Number(right.status === 'broken') - Number(left.status === 'broken'));
  return html`<table class="stack properties"><thead><tr><th scope="col">Result</th><th scope="col">Property</th><th scope="col">Meaning</th><th scope="col">Evidence</th></tr></thead><tbody>${sorted.map(
    (row) =>
      html`<tr data-status="${row.status}"><td class="nowrap">${verdictBadge(...MARKS[row.status])}</td><th scope="row"><a href="#${definitionIdOf(row)}">${row.name}</a></th><td class="muted">${row.statement}</td><td>${row.summary.replace(/^not checked: /, '')}</td></tr>`,
  )}</tbody></table>`;
}

/**
 * The table of a campaign's page and of a certificate.
 *
 * @param foldsUnbroken whether a broken property folds the others, so that the failures below stay in view
 */
export function propertiesSection(rows: readonly PropertyRow[], { foldsUnbroken = false } = {}): Section | undefined {
  if (rows.length === 0) return undefined;
  const broken = rows.filter(({ status }) => status === 'broken');
  const folded = foldsUnbroken && broken.length > 0 ? rows.filter((row) => !broken.includes(row)) : [];
  const others = html`<details class="proof"><summary>${count(folded.length, 'other property')}</summary>${propertiesTable(folded)}</details>`;
  const body = folded.length > 0 ? [propertiesTable(broken), others] : propertiesTable(rows);
  return new Section(
    html`<section id="properties" aria-label="Properties">${body}</section>`,
    'Properties',
    '#properties',
  );
}

/** The names alone, each with its sign. */
export function propertiesStrip(rows: readonly PropertyRow[]): Markup | undefined {
  if (rows.length === 0) return undefined;
  return html`<p class="strip">${rows.map((row) => {
    const [mark, word] = MARKS[row.status];
    return html`<a href="#${definitionIdOf(row)}" aria-label="${row.name}: ${word}" title="${row.statement} ${word}: ${row.summary}.">${verdictBadge(mark, row.name)}</a> `;
  })}</p>`;
}

/** A page loads nothing, and may be opened on a machine without Assay. So it has the definitions, and names their files. */
export function definitionsList(rows: readonly PropertyRow[]): Markup {
  return html`<dl class="facts definitions">${rows.map(
    (row) =>
      html`<dt id="${definitionIdOf(row)}">${row.name}</dt><dd>${row.statement} ${sourceOf(row)}<div class="checkfacts">${outcomesOf(row)}</div></dd>`,
  )}</dl>`;
}

/** @param replays how often the campaign replayed stored bugs */
export function definitionsSection(rows: readonly PropertyRow[], replays = 0): Section | undefined {
  if (rows.length === 0) return undefined;
  const note = html`<p class="lede">Assay also made ${count(replays, 'replay')} of stored bugs. Here, a replay counts as a run if it broke a property or left it undecided.</p>`;
  return foldedSection(
    {
      id: 'definitions',
      title: 'Definitions',
      gist: 'where each property is defined, and in how many runs it was checked',
    },
    [replays > 0 ? note : undefined, definitionsList(rows)],
  );
}

function sourceOf({ link }: PropertyRow): Markup | undefined {
  if (link === undefined) return undefined;
  return /^https?:\/\//.test(link)
    ? html`<a href="${link}" rel="noreferrer">Definition</a>`
    : html`Defined in <code>${link}</code>.`;
}

/** "Held in 15 of 129 runs, on 15 runs. Not checked in 114 of 129 runs: … Checks: steady-service." */
export function outcomesOf(row: PropertyRow): string {
  const all = runsOf(row);
  const sentences = OUTCOMES.flatMap((outcome) => {
    const runs = row.runs[outcome];
    if (!runs) return [];
    const { run: _, ...evidence } =
      (outcome === 'held' && row.evidence) || (outcome === 'partly' && row.partialEvidence) || {};
    const why = outcome === 'broken' ? row.violations.join(', ') : row.lacks[outcome];
    const share = all > 1 ? ` in ${grouped(runs)} of ${count(all, 'run')}` : '';
    const basis = Object.keys(evidence).length > 0 ? `, over ${describeEvidence(evidence)}` : '';
    return `${OUTCOME_WORDS[outcome]}${share}${basis}${why ? ` (${runs > 1 && outcome !== 'broken' ? 'in the first: ' : ''}${why})` : ''}.`;
  });
  return [
    ...(all > 0 ? sentences : [`Not checked: ${row.lacks.unchecked}.`]),
    ...describeExcused(row).map((text) => `${text}.`),
    ...(row.checks.length > 0 ? [`Judged by ${row.checks.join(', ')}.`] : []),
  ].join(' ');
}
