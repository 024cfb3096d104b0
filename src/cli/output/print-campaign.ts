import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { briefScopeLines, certifiedScopeOf, testedScopeLines } from '../../campaign/certificate/describe-options.js';
import { CERTIFICATE_FILES } from '../../campaign/certificate/schema.js';
import { givenOptionsOf } from '../../campaign/changed/given-options.js';
import type { StoredCampaign } from '../../campaign/runs/environment.js';
import { isInterrupted, isRepeatedByResume } from '../../campaign/runs/run-summary.js';
import { hasRunsLeft } from '../../campaign/strategies/prove-fix/conclude-proof.js';
import { isVersion } from '../../core/contracts/program-options.js';
import { LEFT_OUT_SCENARIO } from '../../core/contracts/scenario.js';
import type { System } from '../../core/contracts/system.js';
import { traitsByName } from '../../core/contracts/traits.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { withoutJson } from '../../core/kernel/log-lines.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { shellQuote } from '../../core/kernel/quote.js';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';
import { suiteOf } from '../../results/properties/cases.js';
import { propertiesOfCampaign } from '../../results/properties/table.js';
import { isCertification } from '../../results/report/campaign/kind.js';
import { describeUnknownRuns } from '../../results/report/campaign/unknown-runs.js';
import { renderAbridgedStory, renderHeadline, renderProperties, renderStory } from '../../results/report/terminal.js';
import { colours } from '../../results/report/terminal-colours.js';
import { renderUnusual } from '../../results/report/unusual-text.js';
import { namesWithin, wrap, wrapNote } from '../../results/report/wrap.js';
import { BUG_REPLAY_PROFILE } from '../../results/store/bugs.js';
import { describeCalibration } from '../../results/store/calibration.js';
import { CAMPAIGN_FILES, type CampaignRecord, type FoundFailure } from '../../results/store/campaign-record.js';
import { KNOWN_FAILURES_FILE } from '../../results/store/known-failures.js';
import { describeRestarts, describeTimeSpent } from '../../results/store/time-spent.js';
import { describePlugins } from '../../results/store/users-plugins.js';
import { causesOf, describeChanges } from '../../results/verdict/causes.js';
import { nameInSentence, nameOf } from '../../results/verdict/failure.js';
import {
  describeKnown,
  describeKnownRuns,
  listedFailures,
  suggestedKnownEntries,
  verdictForCi,
} from '../../results/verdict/known.js';
import { warningOf } from '../../results/verdict/marks.js';
import { describeNeverTaken } from '../../results/verdict/never-taken.js';
import { byCause, type CountedFailure } from '../../results/verdict/occurrences.js';
import { describeReadings } from '../../results/verdict/read-messages.js';
import { byVerdict, countRuns, describeStop, describeUnknown } from '../../results/verdict/tally.js';
import {
  describeAvoided,
  describeGivenUp,
  describeSymptom,
  describeVariants,
} from '../../results/words/describe-also-found.js';
import {
  describeAssertions,
  describeGaps as describeUntestedAssertions,
} from '../../results/words/describe-assertions.js';
import { describeBugChanges, describeUnexplained } from '../../results/words/describe-bugs.js';
import {
  caveatRows,
  describeExpected,
  describeRunShare,
  summarizeCaveats,
} from '../../results/words/describe-caveats.js';
import { changeLines } from '../../results/words/describe-change.js';
import { confirmedFaultsOf } from '../../results/words/describe-faults-tested.js';
import { describeGaps } from '../../results/words/describe-gaps.js';
import { describeHuntCoverage } from '../../results/words/describe-hunt-coverage.js';
import { joinByReason } from '../../results/words/describe-left-out.js';
import { describeLimits } from '../../results/words/describe-limits.js';
import { describeAllNights, describeMemoryWarning } from '../../results/words/describe-nights.js';
import {
  describeChangedProgram,
  describeUnavailable,
  hasTestedLittle,
  LITTLE_TESTED,
} from '../../results/words/describe-result.js';
import { describeSituations } from '../../results/words/describe-situations.js';
import { UNTESTED_SIZE } from '../../results/words/describe-sizes.js';
import { describeSource, sourceRows } from '../../results/words/describe-sources.js';
import { caseLines, describeDepartures, describeSuite } from '../../results/words/describe-suite.js';
import { describeBackends, describeTested } from '../../results/words/describe-tested.js';
import { describeUnplayedScenarios } from '../../results/words/describe-unplayed-scenarios.js';
import { isOfferAdvice } from '../../run/plan/offers.js';
import { ownFlagName } from '../../run/record/replay-command.js';
import { docsHintForCheckers } from '../docs/hints.js';
import type { Session } from '../session.js';
import { invalidScreen } from './invalid-screen.js';
import { lastScreen } from './last-screen.js';
import { nextStepLines } from './next-step.js';
import { bugLines, otherBugLines } from './print-bugs.js';
import { shortPath, verdictWord } from './print-checks.js';
import {
  debugCommand,
  debugLine,
  fromHere,
  isDefaultResultsFolder,
  pathArgument,
  reportLine,
  runArgumentOf,
  shrinkCommand,
} from './run-commands.js';
import { COLUMNS, type Line, texts } from './screen.js';
import { describeFrequency, failureNotes, isReplayable, mostFrequentFirst, violationsOf } from './violations.js';

/** The most causes, failures and changed functions of a kind that the terminal shows, so that everything fits on about one screen. */
const MOST = { causes: 4, failures: 6, functions: 5, propertyLines: 12 } as const;

interface Style {
  /**
   * The tested system. Its options may shadow the command's flags, which changes how printed commands must spell them.
   */
  readonly system?: System | undefined;
  /** Whether to also print details that need no action. The report has them either way. */
  readonly verbose?: boolean | undefined;
}

/** Where the runs are stored, and how much to print. */
interface Place {
  readonly results: string;
  readonly verbose: boolean;
  /** Whether one next step replaces the list of further commands. */
  readonly isBrief: boolean;
}

/** Prints the verdict of a campaign, one count of its runs, what the user should act on, and where the report is. */
export function printCampaign({ record, folder }: StoredCampaign, session: Session, style: Style = {}): void {
  const { system, verbose = false } = style;
  const { shard, evidence, bugs } = record;
  const results = dirname(folder);
  const isHunt = record.hunt !== undefined;
  const isBrief = isHunt && !verbose;
  const place = { results, verbose, isBrief };
  const verdict = verdictForCi(record);
  const offer = `${folder}/${KNOWN_FAILURES_FILE}`;
  const profile = record.search || record.proof ? record.profile : `profile ${record.profile}`;
  const part = shard ? `; shard ${shard.index} of ${shard.of}` : '';
  const time = formatDuration(usFromMs(record.wallMs));
  const changes = record.since && describeChanges(record.since);
  const page = `${folder}/${CAMPAIGN_FILES.html}`;
  const certificate = `${folder}/${CERTIFICATE_FILES.html}`;
  const resume = resumeCommand(record, system);
  // A resumed search gets a new folder. It belongs next to the earlier one, where `assay merge` finds both.
  const keepsResults =
    record.search && (shard || !isDefaultResultsFolder(results)) ? ` --results ${pathArgument(results)}` : '';
  // Test commands often come without an adapter, so their user does not know that it lacks something.
  const isNews = (text: string) => record.hunt?.commands !== undefined && text.includes('`status`');
  const isOfSize = (text: string) => text.startsWith(UNTESTED_SIZE);
  const untested = record.leftOut.filter(
    (text) =>
      verbose ||
      namesWayToTest(text) ||
      isOfferAdvice(text) ||
      isNews(text) ||
      text.startsWith(LEFT_OUT_SCENARIO) ||
      isOfSize(text),
  );
  const unsaid = record.leftOut.length - untested.length;
  const failures = [...(record.failures ?? []), ...record.runs.map(({ failure }) => failure)];
  const found = [...(bugs ? bugLines(record, bugs, place) : failureLines(record, place)), ...causeLines(record, place)];
  const changed = bugs && colours.bold(`Bugs: ${describeBugChanges(bugs)}.`);
  const print = (all: readonly Line[]): void => {
    for (const line of texts(all)) session.print(line);
  };
  if (record.profile === BUG_REPLAY_PROFILE) {
    const tries = `${verdictWord(verdict)}: ${count(countRuns(record.tally), 'attempt')} of ${record.system}, in ${time}.`;
    print([
      changed,
      tries,
      ...found,
      `\nReport: ${shortPath(page)}`,
      `JUnit: ${shortPath(`${folder}/${CAMPAIGN_FILES.junit}`)}`,
    ]);
    return;
  }
  // Name the campaign by its folder, not its id, so that the command also finds one that `--results` put elsewhere.
  const continuation = resume && `${resume} ${pathArgument(folder)}${keepsResults}`;
  const coverage = [
    describeSuite(suiteOf(record)),
    ...describeDepartures(suiteOf(record)),
    ...(verbose ? caseLines(suiteOf(record)).map((line) => `  ${line}`) : []),
    describeAvoided(record),
    describeGivenUp(record),
    describeReadings(record),
    ...describeSituations(record, verbose),
    describeNeverTaken(record),
    verdict !== 'invalid' && describeLimits(record),
    describeGaps(record.functions),
    describeAssertions(record.assertions),
    verbose && record.calibration && describeCalibration(record.calibration),
  ];
  const changedCode = changeLines(record, verbose ? Number.POSITIVE_INFINITY : MOST.functions);
  const knownLines = listedFailures(record).map(
    (entry) => `known: ${describeKnown(entry, record)}${entry.runs > 0 ? `: ${entry.reason}` : ''}`,
  );
  const word = hasTestedLittle(record) ? colours.yellow(verdict) : verdictWord(verdict);
  const label = `${colours.bold(verdict === record.verdict ? word : `${word} except for known failures`)}:${hasTestedLittle(record) ? ` ${LITTLE_TESTED},` : ''}`;
  const stopped =
    !record.finished &&
    `Stopped ${describeStop(record)}. The results are kept.${isCertification(record) ? ' No certificate was written.' : ''}`;
  const result = `${headlineOf(record)} (${record.backends.join(', ')}; ${profile}, seed ${record.seed}${part}), in ${time}.`;
  const ownPlugins = (['workload', 'nemesis', 'scenario'] as const).map((kind) => ownPluginsLine(kind, record, system));
  const usersPlugins = record.usersPlugins && `Your plugins: ${describePlugins(record.usersPlugins)}`;
  const acceptance =
    existsSync(offer) &&
    `To accept these violations as known failures: add reasons to a copy of ${shortPath(offer)}, and pass it to --${ownFlagName('known', system)}`;
  const isResult = record.proof !== undefined || record.exploration !== undefined;
  const hasFindings = existsSync(page) && caveatRows(record.caveats).marked.length > 0;
  const review = hasFindings && pathLine('Findings', `${shortPath(page)}#findings`);
  const pages = [
    existsSync(page) && `Report: ${shortPath(page)}`,
    existsSync(certificate) && pathLine('Certificate', shortPath(certificate)),
  ];
  if (verdict === 'valid' && !verbose && record.properties) {
    print(
      lastScreen(record, {
        opening: texts([changed, ...headlineLines(label, passedOf(record))]),
        news: texts([
          ...((isResult && evidence && wrap(evidence.summary, COLUMNS).split('\n')) || []),
          ...(bugs ? bugLines(record, bugs, { ...place, isTerse: true }) : []),
          changes,
          ...wrap(describeAllNights(record) ?? '', COLUMNS).split('\n'),
          ...texts([...changedCode, ...ownPlugins]).flatMap((line) => wrap(line, COLUMNS).split('\n')),
        ]),
        urgent: texts([
          stopped,
          describeChangedProgram(record.hunt?.changedAfter),
          ...describeDepartures(suiteOf(record)),
          describeUnplayedScenarios(record),
          ...untested.filter(isOfSize).map((text) => `Not tested: ${text}`),
          describeMemoryWarning(record),
          !isResult && !isHunt && isEvidenceNews(record) && evidence?.summary,
          evidence?.wayOut,
          ...describeHuntCoverage(record).filter((text) => text.startsWith('Gap: ')),
          describeUntestedAssertions(record.assertions ?? []),
          describeNeverTaken(record),
        ]),
        notes: texts([
          describeKnownRuns(record),
          ...knownLines,
          ...describeSituations(record, false),
          describeLimits(record),
        ]),
        untested: untested.filter((text) => !isOfSize(text)),
        closing: texts([
          review,
          ...pages,
          ...(isHunt
            ? nextStepLines(record, results, continuation).slice(1)
            : [continuation && `Continue: ${continuation}`]),
        ]),
      }),
    );
    return;
  }
  if (verdict === 'invalid' && !verbose && !isResult) {
    const violations = violationsOf(record, results);
    // The screen has notes only for the first violation.
    const told = [...violations.map(({ heading }) => heading), ...(violations[0]?.notes ?? [])];
    print(
      invalidScreen(record, {
        opening: texts([changed, ...headlineLines(label, result)]),
        violations,
        urgent: texts([
          stopped,
          describeChangedProgram(record.hunt?.changedAfter),
          describeMemoryWarning(record),
          bugs && describeUnexplained(bugs),
          changedCode[0],
          describeKnownRuns(record),
          ...ownPlugins,
        ]),
        notes: texts([
          existsSync(offer) && unnamedLine(record, told),
          ...(bugs ? otherBugLines(bugs) : []),
          ...changedCode.slice(1),
          changes,
          ...knownLines,
          describeAvoided(record),
          describeGivenUp(record),
          usersPlugins,
        ]),
        commands: texts([
          review,
          !isHunt && continuation && pathLine('Continue', continuation),
          !isHunt && acceptance && wrapNote(acceptance, COLUMNS),
        ]),
        closing: texts([...pages, ...nextStepLines(record, results, continuation).slice(1)]),
      }),
    );
    return;
  }
  const table = renderProperties(propertiesOfCampaign(record), {}, verbose ? undefined : MOST.propertyLines);
  const lines = [
    changed,
    `${label} ${result}`,
    ...(table.length > 0 ? ['', ...table, ''] : []),
    unknownLine(record),
    !record.search && describeTested(record),
    ...describeBackends(record).map((text) => `  ${text}`),
    stopped,
    describeKnownRuns(record),
    ...(isHunt ? [] : coverage),
    (verbose || isEvidenceNews(record)) && evidence?.summary,
    !(isHunt && verdict === 'unknown') && evidence?.wayOut,
    ...found,
    ...unknownReasonLines(record, place),
    changes && `\n${changes}`,
    (record.verdict !== 'valid' || (bugs !== undefined && found.some(Boolean))) && '',
    existsSync(offer) && unnamedLine(record, found),
    ...knownLines,
    ...((verbose && sourceRows(record)?.map(describeSource)) || []),
    ...(isHunt
      ? [
          ...changedCode,
          ...describeHuntCoverage(record),
          ...coverage,
          (verbose ? describeTimeSpent : describeRestarts)(record.search?.spentMs),
        ]
      : []),
    usersPlugins,
    ...ownPlugins,
    ...(record.finished ? (verbose ? testedScopeLines : briefScopeLines)(certifiedScopeOf(record)) : []),
    ...caveatLines(record, place),
    ...[...describeUnavailable(record), ...joinByReason(untested.map(rewordForUsers))].map(
      (text) => `Not tested: ${text}`,
    ),
    !isBrief && docsHintForCheckers(failures.flatMap((failure) => failure?.checker ?? [])),
    pages[0],
    existsSync(page) &&
      unsaid > 0 &&
      colours.dim(`  The report lists ${count(unsaid, 'thing')} that this campaign could not test.`),
    pages[1],
    !isBrief && acceptance && colours.dim(acceptance),
    verbose && record.hunt && `Record: ${shortPath(`${folder}/${CAMPAIGN_FILES.json}`)}`,
    !isBrief && continuation && `Continue: ${continuation}`,
    verbose && `Repeat: ${record.command}`,
    ...(isHunt ? nextStepLines(record, results, continuation) : []),
  ];
  print(lines);
}

/** What is left to say if the last runs have changed a summary that was printed after Ctrl-C: the verdict and the next step. */
export function printAmendment({ record, folder }: StoredCampaign, session: Session): void {
  const results = dirname(folder);
  const verdict = verdictForCi(record);
  const names = violationsOf(record, results).map(({ name }) => name);
  const found = names.length > 0 ? `: ${namesWithin(names, 2 * COLUMNS)}` : '';
  session.print(wrapNote(`With the last runs, the verdict is ${verdict}${found}.`, COLUMNS));
  if (verdict === 'invalid') for (const line of nextStepLines(record, results, undefined).slice(1)) session.print(line);
}

/** A path gets a line of its own if that keeps the terminal from breaking it. */
function pathLine(label: string, path: string): string {
  const line = `${label}: ${path}`;
  return line.length > COLUMNS && path.length + 2 <= COLUMNS ? `${label}:\n  ${path}` : line;
}

/** The figures in brackets get a line of their own if the screen is too narrow. */
function headlineLines(label: string, text: string): string[] {
  const line = `${label} ${text}`;
  const at = line.lastIndexOf(' (');
  return stripVTControlCharacters(line).length <= COLUMNS ? [line] : [line.slice(0, at), ` ${line.slice(at)}`];
}

/** "raft passed the quick certification (129 runs, 1,703 faults, 38 s)." */
function passedOf(record: CampaignRecord): string {
  const { profile, shard, wallMs } = record;
  const time =
    wallMs < 10_000 || wallMs > 119_000 ? formatDuration(usFromMs(wallMs)) : `${Math.round(wallMs / 1000)} s`;
  const faults = confirmedFaultsOf(record).reduce((sum, { confirmed }) => sum + confirmed, 0);
  const figures = `${count(faults, 'fault')}, ${time}`;
  const part = shard ? `shard ${shard.index} of ${shard.of}` : undefined;
  if (!isCertification(record) || record.verdict !== 'valid' || part)
    return `${headlineOf(record)} (${part ? `${part}, ` : ''}${figures}).`;
  return `${subjectOf(record)} passed the ${profile} certification (${count(countRuns(record.tally), 'run')}, ${figures}).`;
}

/** "etcd 3.5.21" */
function subjectOf(record: CampaignRecord): string {
  const { release } = givenOptionsOf(record);
  return `${record.system}${isVersion(release) ? ` ${release}` : ''}`;
}

const OWN_PLUGINS = {
  workload: { plural: 'workloads', counts: 'ownWorkloads' },
  nemesis: { plural: 'nemeses', counts: 'ownNemeses' },
  scenario: { plural: 'scenarios', counts: 'ownScenarios' },
} as const;

/** How many runs of a hunt had each of the user's plugins of this kind. */
function ownPluginsLine(kind: keyof typeof OWN_PLUGINS, record: CampaignRecord, system: System | undefined): Line {
  const { plural, counts } = OWN_PLUGINS[kind];
  const own = Object.entries(record.search?.[counts] ?? {});
  const shares = own.map(([name, runs]) => `${name} in ${grouped(runs)} of ${count(countRuns(record.tally), 'run')}`);
  const isImpossible = (name: string) =>
    record.leftOut.some((text) => text.startsWith(`${LEFT_OUT_SCENARIO}${name} (`));
  const [unused] = own.find(([name, runs]) => runs === 0 && !isImpossible(name)) ?? [];
  const advice = unused
    ? ` To test only ${unused}, pass --${ownFlagName(kind, system)} ${shellQuote(unused)}${kind === 'scenario' ? ' to `assay run`' : ''}.`
    : '';
  return own.length > 0 && `Your ${plural}: ${shares.join('; ')}.${advice}`;
}

/** Names the entries of the offered file that no line has named, so that nobody accepts a failure unseen. */
function unnamedLine(record: CampaignRecord, lines: readonly Line[]): Line {
  const wordsOf = (text: string) =>
    ` ${stripVTControlCharacters(text)
      .replace(/[^\w-]+/g, ' ')
      .trim()} `;
  const told = wordsOf(lines.join(' '));
  const names = suggestedKnownEntries(record)
    .slice(record.known?.failures.length ?? 0)
    .filter((entry) => !told.includes(wordsOf(nameOf(entry))))
    .map((entry) => `${nameOf(entry)} (${entry.checker})`);
  return names.length > 0 && `The runs also had ${enumerated([...new Set(names)])}.`;
}

/**
 * Whether an entry of `leftOut` names a flag, such as `--durable`, with which this backend would test the omitted
 * thing.
 */
function namesWayToTest(leftOut: string): boolean {
  return /--(?!backend)[a-z]/.test(leftOut);
}

/**
 * Whether the summary of the evidence is worth printing. It is if it states a result, explains the verdict or limits
 * it; plain figures are not.
 */
function isEvidenceNews({ evidence, proof, exploration, hunt, budget }: CampaignRecord): boolean {
  const isLimited = hunt?.changedAfter !== undefined || (budget?.leftOut.length ?? 0) > 0;
  return evidence?.verdict !== 'valid' || proof !== undefined || exploration !== undefined || isLimited;
}

/** The warnings, what was excused, and a line for the checks that did not judge every run. */
function caveatLines(record: CampaignRecord, { results }: Place): Line[] {
  const { caveats } = record;
  const { marked, unjudged } = summarizeCaveats(caveats, propertiesOfCampaign(record));
  const expected = describeExpected(caveats);
  return [
    ...caveatRows(caveats).warnings.flatMap((row) => [
      `${verdictWord('warning')}: ${describeRunShare(row, caveats)}. The first: ${warningOf(row.example.summary)}`,
      record.search && row.example.runId && reportLine(results, row.example.runId),
    ]),
    ...marked.map((line) => `${colours.yellow('to review')}: ${line}`),
    expected,
    unjudged !== '' && `${verdictWord('not-judged')}, or only in part: ${unjudged}`,
    unjudged !== '' &&
      record.tested &&
      colours.dim(
        '  A check skips a run, or a part of it, that lacks what the check needs. `assay docs checks` explains each check.',
      ),
  ];
}

/**
 * The line with a run's replay command. By default it names the stored run or its schedule. `--verbose` prints the full
 * command, which also works on other machines but can fill several lines.
 */
function replayLine(run: { readonly replay: string; readonly runId?: string | undefined }, place: Place): string {
  const { replay, runId } = run;
  if (place.verbose || replay.startsWith('npx --no assay replay '))
    return `  Replay: ${fromHere(replay, place.results)}`;
  if (runId === undefined) return "  This run was not stored. The campaign's report has the command that repeats it.";
  return `  Replay: npx --no assay replay ${runArgumentOf(place.results, runId)}`;
}

function headlineOf(record: CampaignRecord): string {
  const { search } = record;
  const knownRuns = record.known?.runs ?? 0;
  const invalid = byVerdict(record.tally).invalid - knownRuns;
  const runs = `${count(countRuns(record.tally), 'run')} of ${subjectOf(record)}`;
  if (invalid <= 0 && record.bugs?.verdict === 'invalid')
    return `a stored bug occurred again, but no other violation in ${runs}`;
  if (invalid <= 0) return `no ${knownRuns > 0 ? 'new ' : ''}violation in ${runs}`;
  const found =
    search && !record.bugs ? count(byCause(record).length, 'violation', 'different violations') : 'a violation';
  return `${found} in ${grouped(invalid)} of ${runs}`;
}

/** Counts the unknown runs, and says why they leave a certification or a proof valid. */
function unknownLine(record: CampaignRecord): Line {
  const { tally } = record;
  const unknown = describeUnknown(tally);
  if (unknown === undefined || record.search || record.verdict !== 'valid') return unknown;
  return `${unknown} The verdict is based on the ${count(byVerdict(tally).valid, 'valid run')}.`;
}

/** The failures of a search, the most frequent first. */
function failureLines(record: CampaignRecord, place: Place): Line[] {
  const { results, isBrief } = place;
  const byRuns = mostFrequentFirst(record);
  const others = byRuns.slice(MOST.failures).flatMap(({ failure, signs }) => [failure, ...signs]);
  const debugOf = (failure: FoundFailure, indent: string): Line => {
    const { runId } = failure.story ?? failure.smallest ?? {};
    return isReplayable(record) && runId && `${indent}Debug: ${debugCommand(failure, results, runId)}`;
  };
  const linesOf = (counted: CountedFailure) => {
    const { failure, signs } = counted;
    const { headline, smallest, story } = failure;
    const shown = story ?? smallest;
    const origin = smallest?.runId;
    return [
      `\n${colours.bold(nameInSentence(nameOf(failure)))}${describeFrequency(failure)}`,
      story ? (place.verbose ? renderStory : renderAbridgedStory)(story.events) : renderHeadline(headline),
      ...failureNotes(counted, record).map((sentence) => `  ${sentence}`),
      failure.unusual && renderUnusual(failure.unusual),
      shown?.runId && reportLine(results, shown.runId),
      shown && replayLine(shown, place),
      debugOf(failure, '  '),
      !isBrief &&
        origin &&
        (shown?.runId === origin
          ? `  Shrink: ${shrinkCommand(failure, results, origin)}`
          : `  ${story?.isWhole ? 'Converted to a schedule, but not shrunk' : 'Shrunk from'}: ${origin}`),
      !isBrief &&
        story?.isUnfinished &&
        story.runId !== origin &&
        `  ${story.isWhole ? 'Shrink' : 'Shrink further'}: npx --no assay shrink ${runArgumentOf(results, story.runId)}`,
      failure.unstored &&
        !(isBrief && failure.gaveUp) &&
        `  ${failure.gaveUp ? 'Its schedule' : 'Replay the smallest run so far'}: ${fromHere(failure.unstored, results)}`,
      ...signs.flatMap((sign) => [
        `  ${describeSymptom(sign, failure, record)}`,
        sign.smallest && `  ${replayLine(sign.smallest, place)}`,
        debugOf(sign, '    '),
      ]),
      ...describeVariants(counted).flatMap(({ text, runId }) => [`  ${text}`, `  ${reportLine(results, runId)}`]),
    ];
  };
  return [
    ...byRuns.slice(0, MOST.failures).flatMap(linesOf),
    others.length > 0 && `\n${count(others.length, 'more violation')}: ${others.map(nameOf).join(', ')}`,
  ];
}

/** Why the listed runs were not valid. */
function causeLines({ runs, bugs }: CampaignRecord, place: Place): Line[] {
  const causes = causesOf(
    runs.filter((run) => !isInterrupted(run) && !run.isKnown && !(bugs && run.verdict === 'invalid')),
  );
  return [
    ...causes
      .slice(0, MOST.causes)
      .flatMap(({ name, verdict, runs: alike, shortest }) => [
        `\n${verdictWord(verdict)}: ${verdict === 'invalid' ? nameInSentence(name) : name} in ${count(alike.length, 'run')}, first in ${rewordForUsers(alike[0]?.title ?? '')}`,
        `  ${shortest.headline}`,
        shortest.unusual && renderUnusual(shortest.unusual),
        reportLine(place.results, shortest.runId),
        replayLine(shortest, place),
        verdict === 'invalid' &&
          traitsByName(shortest.backend).replayable &&
          `  ${debugLine(place.results, shortest.runId)}`,
      ]),
    causes.length > MOST.causes && `\nThe report shows ${count(causes.length - MOST.causes, 'more cause')}.`,
  ];
}

/**
 * Lines for the inconclusive runs that are not listed elsewhere. Runs with too little evidence or a failed probe are
 * shown only if the verdict of a search is unknown.
 */
function unknownReasonLines(record: CampaignRecord, place: Place): Line[] {
  const showsAll = record.search !== undefined && verdictForCi(record) === 'unknown';
  return record.tally.flatMap((row) => {
    const { reason, first, runIds = [] } = row;
    const isListed = !record.search && runIds.length > 0;
    if (!reason || !first || isListed || (!showsAll && (reason === 'thin-evidence' || reason === 'probe-failed')))
      return [];
    return [
      `\n${describeUnknownRuns(row)}, first in ${rewordForUsers(first.title)}`,
      `  ${withoutJson(first.summary)}`,
      ...runIds.slice(0, MOST.failures).map((runId) => reportLine(place.results, runId)),
      first.replay && replayLine({ replay: first.replay, runId: runIds[0] }, place),
    ];
  });
}

/** The command that continues the campaign. Undefined if nothing is left to do. */
function resumeCommand(record: CampaignRecord, system: System | undefined): string | undefined {
  const { profile, search, exploration, proof, finished, budget, runs } = record;
  if (proof) return hasRunsLeft(record) ? 'npx --no assay prove-fix --resume' : undefined;
  if (!search)
    return !finished ||
      budget?.leftOut.length ||
      (budget?.isUsedUp && verdictForCi(record) !== 'invalid') ||
      runs.some(isRepeatedByResume)
      ? 'npx --no assay certify --resume'
      : undefined;
  const isExplored = exploration?.faults !== undefined && exploration.position.systematic.faults > exploration.faults;
  return isExplored ? undefined : `npx --no assay ${profile} ${record.system} --${ownFlagName('resume', system)}`;
}
