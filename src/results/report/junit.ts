import { count } from '../../core/kernel/count.js';
import { BUG_REPLAY_PROFILE, type BugsState } from '../store/bugs.js';
import type { CampaignRecord, CampaignRun, FoundFailure, TallyRow } from '../store/campaign-record.js';
import type { RunRecord } from '../store/run-record.js';
import { nameOf } from '../verdict/failure.js';
import { preventsValidVerdict } from '../verdict/judge.js';
import { describeKnown, listedFailures, verdictForCi } from '../verdict/known.js';
import { type CheckLabel, checkLabelOf, checkNameOf, hasJudgedNothing } from '../verdict/marks.js';
import { restsOnStatusAlone, STATUS_ONLY_NOTE, STATUS_ONLY_PREFIX } from '../verdict/status-alone.js';
import { byReason, byVerdict, countRuns, describeTally } from '../verdict/tally.js';
import { verdictOfBug } from '../verdict/with-bugs.js';
import { describeAlsoFound } from '../words/describe-also-found.js';
import { stateOf } from '../words/describe-assertions.js';
import { describeBug, describeState, describeUnexplained, wasReplayed } from '../words/describe-bugs.js';
import { describeReproduced } from '../words/describe-reproduced.js';
import { describeBehaviour, describePeriod, describeTraitorActions } from '../words/describe-traitors.js';
import { isCertification, kindOf } from './campaign/kind.js';
import { describeReason, describeUnknownRuns, stableEffectText, unknownRows } from './campaign/unknown-runs.js';
import { type Case, junitXml, type Suite } from './junit-xml.js';
import { type RareOptions, testNameOf } from './test-name.js';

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
  const basis = restsOnStatusAlone(run.checks) ? [STATUS_ONLY_NOTE] : [];
  const cases = run.checks.map((check): Case => {
    const stories = check.anomalies.map((anomaly) => [anomaly.title, ...anomaly.story.map(indented)].join('\n'));
    return {
      name: `${test}: ${checkNameOf(check, run.checks)}`,
      className,
      verdict: caseLabelOf(check, hasJudgedNothing(check)),
      message: check.summary,
      details: [...stories, ...basis, ...describeReproduced(run), `run: ${run.id}`, `replay: ${run.replay}`].join('\n'),
    };
  });
  const explained = cases.some(({ verdict }) => verdict === run.verdict);
  if (run.verdict !== 'valid' && !explained) {
    // Add a test case for the run itself, because no check explains the verdict: the harness failed or the run ended
    // early.
    const message = run.error?.message ?? run.narrative[0] ?? 'the run did not finish';
    const details = [run.error?.wayOut ?? '', `replay: ${run.replay}`].filter(Boolean).join('\n');
    cases.push({ name: `${test}: run`, className, verdict: run.verdict, message, details });
  }
  const properties = (run.counts.treasons ?? []).map(
    (period) =>
      [
        `traitor ${period.node}`,
        `${describeBehaviour(period)} ${describePeriod(period)}, ${describeTraitorActions(period)}`,
      ] as const,
  );
  return junitXml([{ name: test, timestamp: run.startedAt, wallMs: run.wallMs, cases, properties }]);
}

/**
 * A campaign of any kind as JUnit XML: a suite for each listed run (see {@link runJunit}), and one for the campaign as
 * a whole. The XML contains a failure or an error if and only if the verdict is not valid. Unknown runs that the
 * campaign tolerates are skipped.
 */
export function campaignJunit(campaign: CampaignRecord): string {
  const { startedAt: timestamp, wallMs, system, command, bugs } = campaign;
  // The tries of a replay count only through their bugs.
  const isReplay = campaign.profile === BUG_REPLAY_PROFILE;
  const verdict = verdictForCi(campaign);
  const { tally } = campaign;
  const tolerated = new Set(tally.flatMap((row) => (preventsValidVerdict(row) ? [] : (row.runIds ?? []))));
  const suites = (isReplay ? [] : campaign.runs).map(
    (run): Suite => ({
      name: run.title,
      timestamp,
      wallMs: run.wallMs,
      cases: runCases(
        run,
        system,
        tolerated.has(run.runId) || run.isKnown === true || (bugs !== undefined && run.verdict === 'invalid'),
      ),
    }),
  );
  const listed = new Set(campaign.runs.map(({ runId }) => runId));
  const hasSuites = ({ runs, runIds = [] }: TallyRow) => runIds.filter((id) => listed.has(id)).length === runs;
  const own = [
    ...(bugs ? bugCases(bugs, campaign) : (campaign.failures ?? []).map((failure) => failureCase(failure, campaign))),
    ...listedFailures(campaign).map(
      (entry): OwnCase => ({
        name: `${nameOf(entry)}: ${entry.checker} (known)`,
        verdict: 'not-judged',
        message: `${describeKnown(entry, campaign)}: ${entry.reason}`,
        details: `replay: ${entry.replay ?? command}`,
      }),
    ),
    ...unknownRows(isReplay ? [] : tally)
      .filter((row) => !hasSuites(row))
      .map(unknownCase),
    ...conclusionCases(campaign),
  ];
  const cases = [...suites.flatMap((suite) => suite.cases), ...own];
  if (verdict !== 'valid' && !cases.some((each) => each.verdict === verdict)) {
    own.push({ name: 'the verdict is valid', verdict, message: describeTally(tally), details: `replay: ${command}` });
  }
  const properties = propertiesOf(campaign);
  if (own.length + properties.length > 0) {
    const cases = own.map((each) => ({ ...each, className: `assay.${system}` }));
    suites.push({ name: 'campaign', timestamp, wallMs, cases, properties });
  }
  return junitXml(suites);
}

function runCases(run: CampaignRun, system: string, isTolerated: boolean): Case[] {
  const className = `assay.${system}.${run.backend}`;
  const basis = run.headline.includes(STATUS_ONLY_PREFIX) ? [STATUS_ONLY_NOTE] : [];
  const caseOf = (name: string, mark: CheckLabel, message: string, story: readonly string[] = []): Case => ({
    name: `${run.title}: ${name}`,
    className,
    verdict: isTolerated && (mark === 'unknown' || mark === 'invalid') ? 'not-judged' : mark,
    message,
    details: [
      ...story.map(indented),
      ...basis,
      ...describeReproduced(run),
      `run: ${run.runId}`,
      `replay: ${run.replay}`,
    ].join('\n'),
  });
  const cases = run.checks.map((check) =>
    caseOf(checkNameOf(check, run.checks), caseLabelOf(check, check.judgedNothing), check.summary, check.story),
  );
  const isExplained = run.verdict === 'valid' || run.checks.some(({ verdict }) => verdict === run.verdict);
  return isExplained ? cases : [...cases, caseOf('run', run.verdict, run.headline)];
}

/** A test case with a warning passes. So a check that warns is skipped instead if it has judged nothing. */
function caseLabelOf(check: Parameters<typeof checkLabelOf>[0], judgedNothing = false): CheckLabel {
  const label = checkLabelOf(check);
  return label === 'warning' && judgedNothing ? 'not-judged' : label;
}

/** A step of a story, indented. A server's log that the step quotes is indented further. */
function indented(step: string): string {
  return `  ${step.replaceAll('\n', '\n    ')}`;
}

/** A test case of the campaign as a whole. Its name contains no figures, so that CI can track it across runs. */
type OwnCase = Omit<Case, 'className'>;

function failureCase(failure: FoundFailure, campaign: CampaignRecord): OwnCase {
  const { story, smallest } = failure;
  const shown = story ?? smallest;
  const details = [
    ...(story?.events ?? []).map(indented),
    `Found in ${count(failure.runs, 'run')}, first in run ${failure.firstRun}.`,
    ...describeAlsoFound({ failure, signs: [] }, campaign),
    ...describeReproduced(failure),
    ...(shown?.runId === undefined ? [] : [`run: ${shown.runId}`]),
    ...(shown ? [`replay: ${shown.replay}`] : []),
  ];
  const name = `${nameOf(failure)}: ${failure.checker}`;
  return { name, verdict: 'invalid', message: failure.headline, details: details.join('\n') };
}

/** Only a fixed bug that was played passes. An accepted one is skipped. */
function bugCases(bugs: BugsState, campaign: CampaignRecord): OwnCase[] {
  const cases = bugs.news.map((news): OwnCase => {
    const { name, state, schedules, runId, replay, bisect } = news;
    const verdict = verdictOfBug(news, campaign);
    const commands = Object.entries({ run: runId, replay, bisect }).flatMap(([label, text]) =>
      text ? `${label}: ${text}` : [],
    );
    return {
      name: `bug ${name}`,
      verdict: verdict === 'valid' && !(state === 'fixed' && wasReplayed(news, bugs)) ? 'not-judged' : verdict,
      message: `${describeState(news)}: ${describeBug(news, bugs).join(' ')}`,
      details: [...(schedules[0]?.story ?? []).map(indented), ...commands].join('\n'),
    };
  });
  const message = describeUnexplained(bugs);
  const details = `replay: ${campaign.command}`;
  if (!message) return cases;
  const hasViolation = bugs.wasInvalid || bugs.unexplained.length > 0;
  const name = hasViolation ? 'each violation has an entry' : 'each bug is still in its folder';
  return [...cases, { name, verdict: hasViolation ? 'invalid' : 'not-judged', message, details }];
}

/** CI systems track and mute tests by name, so names keep these words. */
const REASONS_IN_NAMES = {
  'probe-failed': 'with a failed probe',
  harness: 'not finished by the harness',
  spun: 'with a node that spins',
};

function unknownCase(row: TallyRow): OwnCase {
  const { first } = row;
  return {
    name: `runs ${describeReason(row, REASONS_IN_NAMES)}: ${stableEffectText(row)}`,
    verdict: preventsValidVerdict(row) ? 'unknown' : 'not-judged',
    message: `${describeUnknownRuns(row)}.${first ? ` The first such run: ${first.title}: ${first.summary}` : ''}`,
    details: first?.replay === undefined ? '' : `replay: ${first.replay}`,
  };
}

/** The test cases for whether the campaign finished, and whether its runs together are enough evidence. */
function conclusionCases(campaign: CampaignRecord): OwnCase[] {
  const { finished, verdict, progress, evidence, reach, failures = [], command } = campaign;
  const { noun, aim } = kindOf(campaign);
  const details = `replay: ${command}`;
  const cases: OwnCase[] = [];
  if (!finished) {
    const made = progress ? `${progress.done} of ${progress.of}` : countRuns(campaign.tally);
    cases.push({
      name: `every run of the ${noun} was made`,
      // If there is a verdict, the missing runs are not an error: `--fail-fast` skips them on purpose.
      verdict: verdict === 'unknown' ? 'unknown' : 'not-judged',
      message: `the ${noun} ended after ${made} runs`,
      details,
    });
  }
  if (evidence && failures.length === 0) {
    // Skip the case if a certification has neither traces nor episodes, because only these show what its runs reached.
    const isUnseen = evidence.verdict === 'valid' && isCertification(campaign) && !reach && !campaign.plan?.needs;
    cases.push({
      name: aim,
      verdict: isUnseen ? 'not-judged' : evidence.verdict,
      message: evidence.summary,
      details: evidence.wayOut === undefined ? details : `${evidence.wayOut}\n${details}`,
    });
  }
  return cases;
}

/** The suite's properties: the number of runs by verdict and by reason, and their coverage. */
function propertiesOf({ tally, reach, assertions = [] }: CampaignRecord): [name: string, value: string][] {
  const runs = {
    runs: countRuns(tally),
    ...byVerdict(tally),
    ...Object.fromEntries(byReason(tally).map(({ reason, runs }) => [`unknown: ${reason}`, runs])),
  };
  return [
    ...Object.entries(runs).map(([name, value]): [string, string] => [name, String(value)]),
    ...assertions.map((each): [string, string] => [`${each.type}: ${each.message}`, stateOf(each)]),
    ...(reach?.classes ?? []).map(({ kind, name, times, runs }): [string, string] => [
      `${kind}: ${name}`,
      `${times} ${times === 1 ? 'time' : 'times'} in ${runs} ${runs === 1 ? 'run' : 'runs'}`,
    ]),
  ];
}
