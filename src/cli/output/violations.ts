// The violations of a campaign, as its last screen tells them: stored bugs, failures of a search, or causes of failed runs.

import { join } from 'node:path';
import { traitsByName } from '../../core/contracts/traits.js';
import { count, grouped } from '../../core/kernel/count.js';
import { withoutJson } from '../../core/kernel/log-lines.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { hangingIndent } from '../../results/report/wrap.js';
import { BUG_FILES, pathOfBug } from '../../results/store/bug-folder.js';
import type { BugsState } from '../../results/store/bugs.js';
import type { CampaignRecord, FoundFailure } from '../../results/store/campaign-record.js';
import { readRun } from '../../results/store/results.js';
import { checkerStoryOf } from '../../results/story/checker-story.js';
import { causesOf, type RunsWithCause } from '../../results/verdict/causes.js';
import { mainFindingOf, nameInSentence, nameOf } from '../../results/verdict/failure.js';
import { describeRecurrence, type Finding, NOT_REPRODUCED_NOTE } from '../../results/verdict/findings.js';
import { byCause, type CountedFailure } from '../../results/verdict/occurrences.js';
import { describeAlsoFound, describeSymptom, describeVariants } from '../../results/words/describe-also-found.js';
import { BISECT_ADVICE, describeBug, describeState, shownBugs } from '../../results/words/describe-bugs.js';
import { lossApart } from '../../results/words/describe-reproduced.js';
import { splitHeadline } from '../../results/words/headline.js';
import { debugCommand, debugLine, fromHere, pathArgument, reportLine, runArgumentOf } from './run-commands.js';
import { COLUMNS, texts } from './screen.js';

export interface Violation {
  readonly name: string;
  /** The name, and how often it occurred or what its state is. */
  readonly heading: string;
  /** The steps that lead to it. Empty if there is only `headline`. */
  readonly story: readonly string[];
  readonly headline: string;
  /** What a disk lost before it, if that is the likely cause. It stands above the steps. */
  readonly loss?: string;
  /** Sentences, the most important first. */
  readonly notes: readonly string[];
  /** Lines with a path or a command, the most useful first. */
  readonly links: readonly string[];
}

/** Each violation that fails the campaign. The first is the one that the next step is about. */
export function violationsOf(record: CampaignRecord, results: string): Violation[] {
  if (record.bugs) return ofBugs(record, record.bugs, results);
  return [
    ...mostFrequentFirst(record).map((counted) => ofFailure(counted, record, results)),
    ...failedCausesOf(record).map((cause, index) => ofCause(cause, results, index === 0)),
  ];
}

export function mostFrequentFirst(record: CampaignRecord): CountedFailure[] {
  return byCause(record).sort((left, right) => right.failure.runs - left.failure.runs);
}

/** The listed runs with a violation that is not known, by cause. */
export function failedCausesOf({ runs }: CampaignRecord): RunsWithCause[] {
  return causesOf(runs.filter(({ verdict, isKnown }) => verdict === 'invalid' && !isKnown));
}

export function isReplayable({ backends }: CampaignRecord): boolean {
  return backends.every((backend) => traitsByName(backend).replayable);
}

/** What follows a failure's name: " (linearizability) in 5 runs, first in run 2" */
export function describeFrequency({ checker, runs, firstRun, after }: FoundFailure): string {
  return ` (${checker}) in ${count(runs, 'run')}, first in run ${grouped(firstRun)}${after ? `, each time after ${after}` : ''}`;
}

/** Sentences about whether a failure can be repeated, and what came with it. */
export function failureNotes(counted: CountedFailure, record: CampaignRecord): string[] {
  const { story, reproduced, divergence, gaveUp, cameBack } = counted.failure;
  return texts([
    story && reproduced === false && NOT_REPRODUCED_NOTE,
    divergence,
    cameBack && describeRecurrence(cameBack),
    gaveUp,
    ...describeAlsoFound(counted, record),
  ]);
}

function ofFailure(counted: CountedFailure, record: CampaignRecord, results: string): Violation {
  const { failure, signs } = counted;
  const { runId } = failure.story ?? failure.smallest ?? {};
  return {
    name: nameOf(failure),
    heading: nameInSentence(nameOf(failure)) + describeFrequency(failure),
    story: failure.story?.events ?? [],
    headline: failure.headline,
    notes: [
      ...failureNotes(counted, record),
      ...signs.map((sign) => describeSymptom(sign, failure, record)),
      ...describeVariants(counted).map(({ text }) => text),
    ],
    links: texts([
      runId && reportLine(results, runId),
      runId && isReplayable(record) && `  Debug: ${debugCommand(failure, results, runId)}`,
      runId && `  Replay: npx --no assay replay ${runArgumentOf(results, runId)}`,
      failure.unstored && !failure.gaveUp && `  Replay the smallest run so far: ${fromHere(failure.unstored, results)}`,
    ]),
  };
}

function ofCause({ name, runs, shortest }: RunsWithCause, results: string, needsStory: boolean): Violation {
  const { runId, headline, backend } = shortest;
  const { story = [], title, anomalies = [] } = (needsStory && storedStoryOf(join(results, runId))) || {};
  const sentences = splitHeadline(headline, Number.POSITIVE_INFINITY);
  // The story ends with the violation. The further sentences name the faults, the nodes and what a disk lost.
  const [loss, rest] = lossApart(
    anomalies,
    title && sentences.headline.includes(title.slice(1)) ? sentences.rest : headline,
  );
  // Beside such a loss, the harm says more than the other faults.
  const harmAt = loss ? rest.search(/\b[\d.]+ m?s later: /) : -1;
  const notes = harmAt > 0 ? [rest.slice(harmAt), rest.slice(0, harmAt).trim()] : [rest];
  return {
    name,
    heading: `${nameInSentence(name)} in ${count(runs.length, 'run')}, first in ${rewordForUsers(runs[0]?.title ?? '')}`,
    story,
    headline,
    loss,
    notes: story.length > 0 && rest ? notes : [],
    links: texts([
      reportLine(results, runId),
      traitsByName(backend).replayable && `  ${debugLine(results, runId)}`,
      `  Replay: npx --no assay replay ${runArgumentOf(results, runId)}`,
    ]),
  };
}

/** Undefined if the run's folder is gone or damaged: the campaign's record still has the headline. */
function storedStoryOf(
  folder: string,
): { story: readonly string[]; title: string; anomalies: Finding['anomaly'][] } | undefined {
  try {
    const run = readRun(folder);
    const finding = mainFindingOf(run);
    return (
      finding && {
        story: run.story ?? checkerStoryOf(finding, 'brief').steps,
        anomalies: run.story ? [] : [finding.anomaly],
        title: withoutJson(finding.anomaly.title),
      }
    );
  } catch {
    return undefined;
  }
}

function ofBugs(record: CampaignRecord, bugs: BugsState, results: string): Violation[] {
  return shownBugs(bugs)
    .filter(({ verdict }) => verdict === 'invalid')
    .map((news) => {
      const { name, runId, replay, bisect, notes } = news;
      const { headline = '', story = [] } = news.schedules[0] ?? {};
      const reason = pathArgument(join(pathOfBug(bugs.folder, news), BUG_FILES.reason));
      return {
        name,
        heading: `${describeState(news)}: ${name}`,
        story,
        headline,
        notes: [...new Set([...notes, ...describeBug(news, bugs)])],
        links: texts([
          runId && reportLine(results, runId),
          runId && isReplayable(record) && `  ${debugLine(results, runId)}`,
          bisect &&
            `  Bisect: ${bisect}${bisect.includes('make ||') ? `\n${hangingIndent('    ', BISECT_ADVICE, COLUMNS)}` : ''}`,
          replay &&
            !record.search?.change &&
            hangingIndent('  ', `To accept this bug as known, write a reason into ${reason}`, COLUMNS),
        ]),
      };
    });
}
