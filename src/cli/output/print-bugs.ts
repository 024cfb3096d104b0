import { join } from 'node:path';
import { traitsByName } from '../../core/contracts/traits.js';
import { count } from '../../core/kernel/count.js';
import { renderAbridgedStory, renderHeadline } from '../../results/report/terminal.js';
import { colours } from '../../results/report/terminal-colours.js';
import { BUG_FILES, pathOfBug } from '../../results/store/bug-folder.js';
import type { BugsState, BugUpdate } from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { runsOfUnaccepted } from '../../results/verdict/with-bugs.js';
import {
  BISECT_ADVICE,
  describeBug,
  describeState,
  describeUnexplained,
  shownBugs,
  staysFixed,
} from '../../results/words/describe-bugs.js';
import { debugLine, pathArgument, reportLine } from './run-commands.js';
import type { Line } from './screen.js';

const MOST_ACCEPTED = 2;

/** A line for each bug that does not fail the campaign, but for those that were fixed before. */
export function otherBugLines(bugs: BugsState): string[] {
  return shownBugs(bugs)
    .filter((news) => news.verdict !== 'invalid' && !staysFixed(news, bugs))
    .map((news) => `${describeState(news)}: ${news.name}`);
}

/**
 * A paragraph for each bug, but for those that were fixed before. Only a new or returned bug gets its story.
 * With `isTerse`, the first accepted bugs that are still open get one line each, and the others are counted.
 */
export function bugLines(
  { backends, shard, search }: CampaignRecord,
  bugs: BugsState,
  { results, verbose, isTerse }: { readonly results: string; readonly verbose: boolean; readonly isTerse?: boolean },
): Line[] {
  const isReplayable = backends.every((backend) => traitsByName(backend).replayable);
  const shown = shownBugs(bugs);
  const accepted = isTerse ? shown.filter(({ reason, state }) => reason !== undefined && state === 'open') : [];
  const unnamed = search?.change ? [] : accepted.slice(MOST_ACCEPTED);
  const linesOf = (news: BugUpdate): Line[] => {
    const { name, state, verdict, runId, replay, bisect } = news;
    const { headline = '', story = [] } = news.schedules[0] ?? {};
    const colour = verdict === 'invalid' ? colours.red : state === 'fixed' ? colours.green : colours.yellow;
    if (accepted.includes(news)) return [`${colour(describeState(news))}: ${colours.bold(name)}`];
    const hasStory = story.length > 0 && (verbose || state === 'new' || state === 'returned');
    const folder = pathOfBug(bugs.folder, news);
    const reason = pathArgument(join(folder, BUG_FILES.reason));
    return [
      `\n${colour(describeState(news))}: ${colours.bold(name)}`,
      hasStory ? renderAbridgedStory(story) : renderHeadline(headline),
      ...describeBug(news, bugs).map((sentence) => `  ${sentence}`),
      runId && reportLine(results, runId),
      runId && isReplayable && verdict === 'invalid' && `  ${debugLine(results, runId)}`,
      replay && `  Replay: ${replay}`,
      bisect && `  Bisect: ${bisect}`,
      bisect?.includes('make ||') && colours.dim(`    ${BISECT_ADVICE}`),
      replay && !search?.change && colours.dim(`  To accept this bug as known, write a reason into ${reason}`),
      verdict === 'unknown' &&
        bugs.nights.length > 0 &&
        !search?.change &&
        colours.dim(
          `  If this bug stays undecided, accept it by writing a reason into ${reason}, or delete its folder.`,
        ),
    ];
  };
  const unexplained = describeUnexplained(bugs);
  return [
    ...shown.flatMap((news) => ((staysFixed(news, bugs) && !verbose) || unnamed.includes(news) ? [] : linesOf(news))),
    unnamed.length > 0 && `… and ${count(unnamed.length, 'more accepted bug')}`,
    unexplained && `\n${unexplained}`,
    ...runsOfUnaccepted(bugs).others.map((runId) => reportLine(results, runId)),
    shard &&
      !search?.change &&
      `\nA shard does not change ${bugs.folder}. \`assay merge\` updates that folder, and gives new bugs their permanent names.`,
  ];
}
