import { count } from '../kernel/count.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import type { RunRecord } from '../store/run-record.js';
import { type Mark, markOf } from '../verdict/marks.js';
import { restsOnStatusAlone, STATUS_ALONE } from '../verdict/status-alone.js';
import { describeBehaviour, describePeriod } from './describe-traitors.js';
import { type RareOptions, testNameOf } from './test-name.js';

interface Suite {
  readonly name: string;
  readonly timestamp: string;
  readonly wallMs: number;
  readonly cases: readonly Case[];
  readonly properties?: readonly (readonly [name: string, value: string])[];
}

interface Case {
  readonly name: string;
  readonly className: string;
  readonly verdict: Mark;
  readonly message: string;
  readonly details: string;
}

/**
 * One run as JUnit XML, with a test case for each checker. An invalid check is a failure. An unknown check is an error,
 * because a run without enough evidence must not pass in CI. A check that judged nothing is skipped.
 *
 * @param usual values of rare options that the names of the test cases leave out
 */
export function runJunit(run: RunRecord, usual: Partial<RareOptions> = {}): string {
  const { options } = run;
  const className = `assay.${options.system}.${options.backend}`;
  const test = testNameOf(options, usual);
  const basis = restsOnStatusAlone(run.checks) ? [STATUS_ALONE] : [];
  const cases = run.checks.map((check): Case => {
    const stories = check.anomalies.map((anomaly) => [anomaly.title, ...anomaly.story.map(indented)].join('\n'));
    return {
      name: `${test}: ${check.checker}`,
      className,
      verdict: markOf(check),
      message: check.summary,
      details: [...stories, ...basis, `run: ${run.id}`, `replay: ${run.replay}`].join('\n'),
    };
  });
  const explained = cases.some(({ verdict }) => verdict === run.verdict);
  if (run.verdict !== 'valid' && !explained) {
    // The harness failed or the run ended early, which no check reports.
    const message = run.error?.message ?? run.narrative[0] ?? 'the run did not finish';
    const details = [run.error?.wayOut ?? '', `replay: ${run.replay}`].filter(Boolean).join('\n');
    cases.push({ name: `${test}: run`, className, verdict: run.verdict, message, details });
  }
  const properties = (run.counts.treasons ?? []).map(
    (period) =>
      [
        `traitor ${period.node}`,
        `${describeBehaviour(period)} ${describePeriod(period)}, ${count(period.misdeeds, 'misdeed')}`,
      ] as const,
  );
  return document([{ name: test, timestamp: run.startedAt, wallMs: run.wallMs, cases, properties }]);
}

/** A campaign as JUnit XML, with a suite for each run and a test case for each checker; see {@link runJunit}. */
export function campaignJunit(campaign: CampaignRecord): string {
  const suites = campaign.runs.map((run): Suite => {
    const className = `assay.${campaign.system}.${run.backend}`;
    const details = `run: ${run.runId}\nreplay: ${run.replay}`;
    const basis = run.headline.includes(STATUS_ALONE) ? [STATUS_ALONE] : [];
    const cases = run.checks.map(
      (check): Case => ({
        name: `${run.title}: ${check.checker}`,
        className,
        verdict: markOf(check),
        message: check.summary,
        details: [...(check.story ?? []).map(indented), ...basis, details].join('\n'),
      }),
    );
    if (run.verdict !== 'valid' && !cases.some(({ verdict }) => verdict === run.verdict)) {
      cases.push({ name: `${run.title}: run`, className, verdict: run.verdict, message: run.headline, details });
    }
    return { name: run.title, timestamp: campaign.startedAt, wallMs: run.wallMs, cases };
  });
  const own = ownCases(campaign);
  if (own.length > 0) {
    const { startedAt: timestamp, wallMs, reach } = campaign;
    const properties = (reach?.classes ?? []).map(
      ({ kind, name, times, runs }) =>
        [
          `${kind}: ${name}`,
          `${times} ${times === 1 ? 'time' : 'times'} in ${runs} ${runs === 1 ? 'run' : 'runs'}`,
        ] as const,
    );
    suites.push({ name: 'campaign', timestamp, wallMs, cases: own, properties });
  }
  return document(suites);
}

/** A step of a story, indented. A server's log that the step quotes is indented further. */
function indented(step: string): string {
  return `  ${step.replaceAll('\n', '\n    ')}`;
}

/** Test cases of the campaign as a whole. */
function ownCases({ finished, progress, runs, evidence, reach, system, command }: CampaignRecord): Case[] {
  const className = `assay.${system}`;
  const details = `replay: ${command}`;
  if (!finished || runs.length === 0) {
    const made = progress ? `${progress.done} of ${progress.of}` : runs.length;
    const message = `the campaign ended after ${made} runs`;
    return [{ name: 'every run of the campaign was made', className, verdict: 'unknown', message, details }];
  }
  if (evidence === undefined) return [];
  const { summary: message, wayOut } = evidence;
  // Only traces show what the runs reached.
  const verdict = evidence.verdict === 'valid' && reach === undefined ? 'not-judged' : evidence.verdict;
  const more = wayOut === undefined ? details : `${wayOut}\n${details}`;
  return [{ name: 'the runs reached what the profile requires', className, verdict, message, details: more }];
}

function document(suites: readonly Suite[]): string {
  const all = suites.flatMap(({ cases }) => cases);
  const lines = suites.flatMap((suite) => [
    `  <testsuite name="${escaped(suite.name)}" ${counts(suite.cases)} time="${seconds(suite.wallMs)}" timestamp="${escaped(suite.timestamp)}">`,
    ...propertyLines(suite.properties ?? []),
    // Only the run's time is known, not each checker's: the first case carries it, so that the suite's sum is right.
    ...suite.cases.flatMap((each, index) => caseLines(each, index === 0 ? suite.wallMs : 0)),
    '  </testsuite>',
  ]);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="assay" ${counts(all)}>`,
    ...lines,
    '</testsuites>',
    '',
  ].join('\n');
}

function propertyLines(properties: NonNullable<Suite['properties']>): string[] {
  if (properties.length === 0) return [];
  const lines = properties.map(
    ([name, value]) => `      <property name="${escaped(name)}" value="${escaped(value)}"/>`,
  );
  return ['    <properties>', ...lines, '    </properties>'];
}

function caseLines({ name, className, verdict, message, details }: Case, wallMs: number): string[] {
  const open = `    <testcase name="${escaped(name)}" classname="${escaped(className)}" time="${seconds(wallMs)}"`;
  if (verdict === 'valid') return [`${open}><system-out>${escaped(message)}</system-out></testcase>`];
  if (verdict === 'warning') return [`${open}><system-err>Warning: ${escaped(message)}</system-err></testcase>`];
  if (verdict === 'not-judged') return [`${open}><skipped message="${escaped(message)}"/></testcase>`];
  const kind = verdict === 'invalid' ? 'failure' : 'error';
  return [
    `${open}>`,
    `      <${kind} type="${verdict}" message="${escaped(message)}">${escaped(details)}</${kind}>`,
    '    </testcase>',
  ];
}

function counts(cases: readonly Case[]): string {
  const failures = cases.filter(({ verdict }) => verdict === 'invalid').length;
  const errors = cases.filter(({ verdict }) => verdict === 'unknown').length;
  const skipped = cases.filter(({ verdict }) => verdict === 'not-judged').length;
  return `tests="${cases.length}" failures="${failures}" errors="${errors}"${skipped > 0 ? ` skipped="${skipped}"` : ''}`;
}

function seconds(milliseconds: number): string {
  return (milliseconds / 1000).toFixed(3);
}

/** Escapes markup, and replaces control characters: XML 1.0 cannot hold most of them, and a CI log would obey the others. */
function escaped(text: string): string {
  return text
    .replace(/[^\t\n\r\u0020-\u007E\u00A0-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu, '\uFFFD')
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(/"/g, '&quot;')
    .replace(/\n/g, '&#10;');
}
