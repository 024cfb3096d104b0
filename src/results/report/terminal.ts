import { count } from '../../core/kernel/count.js';
import { withoutJson } from '../../core/kernel/log-lines.js';
import { claimsOf, isBuiltInCheck } from '../properties/claims.js';
import { propertiesOfRun } from '../properties/table.js';
import type { PropertyRow } from '../store/properties.js';
import type { RunRecord } from '../store/run-record.js';
import { type Cause, causeOfRun, ruleSentenceOf } from '../story/cause.js';
import { checkerStoryOf } from '../story/checker-story.js';
import { describeCaseSteps, describeFailedCase, failedCaseOf } from '../story/failed-case.js';
import { keySteps } from '../story/key-steps.js';
import { splitIntoStretches } from '../story/story-event.js';
import {
  describeError,
  describeFinding,
  describeSpecificationUse,
  type Finding,
  worstFindingsFirst,
} from '../verdict/findings.js';
import { type CheckLabel, checkLabelOf, checkNameOf, warningOf } from '../verdict/marks.js';
import { describeBugEffects } from '../words/describe-bug-effects.js';
import { describeMarked } from '../words/describe-caveats.js';
import { openingSentencesOf } from '../words/describe-reproduced.js';
import { describeSetting } from '../words/describe-run.js';
import { describeTraitors } from '../words/describe-traitors.js';
import { splitHeadline } from '../words/headline.js';
import { headlineStatistics } from './head-figures.js';
import { propertyLines } from './properties-text.js';
import { colours } from './terminal-colours.js';
import { hangingIndent, wrap } from './wrap.js';

export interface TerminalStyle {
  /** Width of a line. Default 100. */
  readonly columns?: number;
  /** Whether to list every check with its summary, also those whose result the table of properties has. */
  readonly verbose?: boolean | undefined;
}

/** The sign of a check in the list of checks. */
const SIGNS: Readonly<Record<CheckLabel, string>> = {
  valid: '✓',
  invalid: '✗',
  unknown: '?',
  'not-judged': '–',
  warning: '!',
};

/** The colour of each mark on a terminal. */
export const MARK_COLOURS: Readonly<Record<CheckLabel, (text: string) => string>> = {
  valid: colours.green,
  invalid: colours.red,
  unknown: colours.yellow,
  'not-judged': colours.dim,
  warning: colours.yellow,
};

/**
 * What the terminal shows at the end of a run: the worst finding with its story, the other findings, the
 * figures, the properties, and what else the checks say. The caller adds the path of the report and the replay command.
 */
export function renderVerdict(run: RunRecord, style: TerminalStyle = {}): string {
  const columns = style.columns ?? 100;
  const word = run.finished ? run.verdict.toUpperCase() : 'UNFINISHED';
  const lead = run.finished ? openingSentencesOf(run) : run.narrative;
  const headline = hangingIndent(`${word}  `, lead.join('\n'), columns);
  const lines = [headline.replace(word, colours.bold(MARK_COLOURS[run.verdict](word)))];

  const findings = worstFindingsFirst(run);
  const [cause] = findings;
  if (cause) {
    const { steps, remarks } = run.story ? { steps: run.story, remarks: [] } : checkerStoryOf(cause, 'brief');
    lines.push(...causeLines(run, steps, columns), '', renderStory(steps, columns));
    if (remarks.length > 0) lines.push('', ...remarks.map((text) => colours.dim(hangingIndent('  ', text, columns))));
    const others = untold(findings, lead.join(' '));
    if (others.length > 0) lines.push('', 'Also found:');
    for (const text of others.slice(0, MAX_OTHER_FINDINGS)) lines.push(hangingIndent('   - ', text, columns));
    const more = others.length - MAX_OTHER_FINDINGS;
    if (more > 0) lines.push(colours.dim(`     The report shows ${count(more, 'more anomaly', 'more anomalies')}.`));
    if (run.error) lines.push('', wrap(describeError(run.error), columns));
  } else {
    // Show the log that the harness quoted when it gave up, such as that of a server that did not start.
    const [, ...quoted] = run.error?.message.split('\n') ?? [];
    if (quoted.length > 0) lines.push('', wrap(quoted.join('\n'), columns));
  }

  const figures = headlineStatistics(run).map(({ label, value }) => `${label} ${value}`);
  lines.push('', wrap(describeSetting(run), columns), colours.dim(wrap(figures.join(' · '), columns)));
  for (const judge of describeSpecificationUse(run.checks)) lines.push(wrap(judge, columns));
  if (run.counts.treasons) lines.push(wrap(describeTraitors(run.counts.treasons), columns));
  if (run.counts.bugEffects) lines.push(wrap(describeBugEffects(run.counts.bugEffects), columns));

  const listed = run.checks.filter((check) => style.verbose || saysMore(check, run, lead.join(' ')));
  // The row of a check that names no property would only repeat its line.
  const rows = propertiesOfRun(run).filter(({ name }) => !listed.some(({ checker }) => checker === name));
  if (rows.length > 0) lines.push('', ...renderProperties(rows, { ...style, columns }));
  const told = run.checks.filter((check) => listed.includes(check) || describeMarked(check).length > 0);
  const width = Math.max(...told.map((check) => checkNameOf(check, run.checks).length));
  if (told.length > 0) lines.push('');
  for (const check of told) {
    const mark = checkLabelOf(check);
    const sign = listed.includes(check) ? SIGNS[mark] : ' ';
    const head = `${sign} ${checkNameOf(check, run.checks).padEnd(width)}  `;
    const [first = '', ...others] = listed.includes(check)
      ? [check.summary, ...describeMarked(check, check.summary)]
      : describeMarked(check);
    lines.push(hangingIndent(head, first, columns).replace(sign, MARK_COLOURS[mark](sign)));
    for (const text of others) lines.push(colours.dim(hangingIndent(' '.repeat(head.length), text, columns)));
  }
  return lines.join('\n');
}

const MOST_CASE_STEPS = 10;

/** The case with its steps, and the first rule that broke, unless `story` quotes it. */
function causeLines(run: RunRecord, story: readonly string[], columns: number): string[] {
  const [failed, { first } = {} as Partial<Cause>] = [run.story ? undefined : failedCaseOf(run), causeOfRun(run)];
  const rule = first?.isDeparture ? ruleSentenceOf(first) : undefined;
  const steps = failed
    ? describeCaseSteps(failed, MOST_CASE_STEPS).map((step) => hangingIndent('   - ', step, columns))
    : [];
  return [
    ...(rule && !story.includes(rule) ? ['', wrap(rule, columns)] : []),
    ...(failed ? ['', wrap(describeFailedCase(failed), columns), ...steps] : []),
  ];
}

/** Whether the summary of a check says something that the opening sentences, the story and the table do not. */
function saysMore(check: RunRecord['checks'][number], run: RunRecord, lead: string): boolean {
  const { checker, summary, anomalies, properties } = check;
  switch (checkLabelOf(check)) {
    case 'warning':
    case 'unknown':
      return !lead.includes(warningOf(summary).slice(1));
    case 'invalid':
      return !anomalies.some(({ title }) => summary.includes(title.slice(1)));
    case 'valid':
    case 'not-judged': {
      const isPlain = !isBuiltInCheck(checker) && !properties?.length && !checker.endsWith('-steps');
      // The figures above the table are those of the check `evidence`.
      return isPlain || (claimsOf(check, run).length === 0 && checker !== 'evidence');
    }
  }
}

/** The table of properties, with coloured signs. Without `mostLines`, it is complete. */
export function renderProperties(rows: readonly PropertyRow[], style: TerminalStyle, mostLines?: number): string[] {
  const { green, red, yellow, dim } = colours;
  const paints = { holds: green, partly: yellow, broken: red, undecided: yellow, unchecked: dim };
  const columns = style.columns ?? 100;
  return propertyLines(rows, { columns, mostLines, paint: (status, sign) => paints[status](sign) });
}

/** How many findings the verdict names beside the one whose story it tells. */
export const MAX_OTHER_FINDINGS = 5;

/** Each occurrence that the lead does not tell: the first of each kind, then the second of each, and so on. */
function untold(findings: readonly Finding[], lead: string): string[] {
  return findings
    .flatMap(({ checker, anomaly, others }) =>
      [anomaly, ...others].map((each, rank) => ({ checker, anomaly: each, rank })),
    )
    .filter(({ anomaly, rank }) => rank > 0 || !lead.includes(withoutJson(anomaly.title).slice(1)))
    .sort((left, right) => left.rank - right.rank)
    .map((each) => withoutJson(describeFinding(each)));
}

/** What a campaign says of a failure: its headline, and below it the rest, dimmed. Both are indented. */
export function renderHeadline(text: string, columns = 100): string {
  const { headline, rest } = splitHeadline(text);
  return [
    hangingIndent('  ', headline, columns),
    ...(rest ? [colours.dim(hangingIndent('  ', rest, columns))] : []),
  ].join('\n');
}

/** The events of a story as a numbered list. */
export function renderStory(story: readonly string[], columns = 100): string {
  return story.map((step, index) => numbered(step, index, columns)).join('\n');
}

/** As {@link renderStory}, but of a long story only the {@link keySteps}. It was not shrunk, or not for long enough. */
export function renderAbridgedStory(story: readonly string[], columns = 100): string {
  return renderSteps(story, keySteps(story), columns, 'campaign.json');
}

/** The steps of a story with these indexes, under their own numbers. The others are counted, and said to be in `where`. */
export function renderSteps(
  story: readonly string[],
  shown: ReadonlySet<number>,
  columns: number,
  where = 'the report',
): string {
  return splitIntoStretches(story.keys(), (before, index) => !shown.has(before) && !shown.has(index))
    .map(({ first: from, last: to }) =>
      shown.has(from)
        ? numbered(story[from] ?? '', from, columns)
        : `     … ${count(to - from + 1, 'more step')}, in ${where}`,
    )
    .join('\n');
}

function numbered(step: string, index: number, columns: number): string {
  return hangingIndent(`${`${index + 1}.`.padStart(4)} `, step, columns);
}
