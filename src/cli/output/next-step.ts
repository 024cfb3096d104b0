import { traitsByName } from '../../core/contracts/traits.js';
import { unknownRows } from '../../results/report/campaign/unknown-runs.js';
import { colours } from '../../results/report/terminal-colours.js';
import { wrapNote } from '../../results/report/wrap.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { SHORT_STORY_STEPS } from '../../results/story/fewer-steps.js';
import { nameInSentence, nameOf } from '../../results/verdict/failure.js';
import { REPLAY_ADVICE } from '../../results/verdict/judge.js';
import { verdictForCi } from '../../results/verdict/known.js';
import { systemArguments } from '../../run/record/replay-command.js';
import { debugCommand, pathArgument, runArgumentOf, shrinkCommand } from './run-commands.js';
import { COLUMNS } from './screen.js';
import { failedCausesOf, isReplayable, mostFrequentFirst } from './violations.js';

type Step = readonly [advice: string, command?: string | undefined];

const READ_REPORT: Step = ['Open the report for the details.'];

/**
 * The last lines of a hunt, or of an invalid certification: the one thing that its user should do now.
 *
 * @param resume the command that continues the hunt
 */
export function nextStepLines(record: CampaignRecord, results: string, resume: string | undefined): string[] {
  const [advice, command] = nextStep(record, results, resume);
  return [
    '',
    wrapNote(`Next: ${advice}`, COLUMNS).replace('Next:', colours.bold),
    ...(command ? [`  ${command}`] : []),
  ];
}

function nextStep(record: CampaignRecord, results: string, resume: string | undefined): Step {
  const verdict = verdictForCi(record);
  if (verdict === 'invalid') return afterViolation(record, results);
  const advice = verdict === 'unknown' ? afterUnknown(record, results) : undefined;
  if (advice) return advice;
  if (!record.finished) return ['Continue the hunt.', resume];
  if (record.shard)
    return ['Merge the results folders of all shards.', `npx --no assay merge ${pathArgument(results)} OTHER_FOLDERS`];
  return ['Search longer, because more runs may still find a bug.', resume];
}

function afterViolation(record: CampaignRecord, results: string): Step {
  if (record.bugs) {
    const bug = record.bugs.news.find(({ verdict, replay }) => verdict === 'invalid' && replay);
    return bug ? [`Fix ${bug.name}, and then replay the bug to check your fix.`, bug.replay] : READ_REPORT;
  }
  const failure = mostFrequentFirst(record)[0]?.failure;
  const runId = (failure?.story ?? failure?.smallest)?.runId;
  if (!failure) return afterFailedRun(record, results);
  if (!runId) return READ_REPORT;
  const [name, run] = [briefName(nameOf(failure)), runArgumentOf(results, runId)];
  const shrink = `Shrink ${name} to a few faults and operations.`;
  // A program that behaves differently in each replay can be neither shrunk nor stopped at its violation.
  if (!failure.divergence) {
    if (runId === failure.smallest?.runId) return [shrink, shrinkCommand(failure, results, runId)];
    const { story, gaveUp } = failure;
    // A run that was short from the start has nothing to lose.
    const isLong = gaveUp !== undefined || (story?.events.length ?? 0) > SHORT_STORY_STEPS;
    if (story?.isWhole && story.isUnfinished && isLong) return [shrink, `npx --no assay shrink ${run}`];
    if (isReplayable(record))
      return [`Inspect the nodes at the moment of the violation (${name}).`, debugCommand(failure, results, runId)];
  }
  return [`Replay the run, to see whether ${name} occurs again.`, `npx --no assay replay ${run}`];
}

/** A certification shrinks nothing by itself. */
function afterFailedRun(record: CampaignRecord, results: string): Step {
  const [cause] = failedCausesOf(record);
  if (!cause) return READ_REPORT;
  const [name, run] = [briefName(cause.name), runArgumentOf(results, cause.shortest.runId)];
  return traitsByName(cause.shortest.backend).replayable
    ? [`Shrink ${name} to a few faults and operations.`, `npx --no assay shrink ${run}`]
    : [`Replay the run, to see whether ${name} occurs again.`, `npx --no assay replay ${run}`];
}

/** The name of a crash may have its whole message, which stands above already. */
function briefName(name: string): string {
  return name.length <= COLUMNS / 2 ? nameInSentence(name) : 'the first failure';
}

/** Undefined if the hunt only needs to go on. */
function afterUnknown(record: CampaignRecord, results: string): Step | undefined {
  const { system, search, backends, evidence, finished, bugs } = record;
  const { tally } = record;
  const [commonest] = unknownRows(tally);
  if (commonest?.reason === 'harness' && tally.every(({ verdict }) => verdict === 'unknown')) {
    const words = systemArguments({ system, systemOptions: search?.systemOptions ?? {} });
    return ['Check the adapter step by step.', `npx --no assay doctor ${words} --backend ${backends[0]}`];
  }
  if (evidence?.wayOut && evidence.wayOut !== REPLAY_ADVICE) return [evidence.wayOut];
  if (!finished) return undefined;
  if (bugs?.news.some(({ verdict }) => verdict === 'unknown'))
    return ['Replay the stored bugs that are still undecided.', `npx --no assay replay ${pathArgument(bugs.folder)}`];
  const [runId] = commonest?.runIds ?? [];
  const replay = runId ? `npx --no assay replay ${runArgumentOf(results, runId)}` : commonest?.first?.replay;
  return replay ? ['Replay an inconclusive run, to see why it has no verdict.', replay] : READ_REPORT;
}
