import { formatDuration, usFromMs } from '../../core/kernel/units.js';
import { suiteOf } from '../properties/cases.js';
import { propertiesOfCampaign } from '../properties/table.js';
import type { BugsState, BugUpdate } from '../store/bugs.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import type { PropertyRow } from '../store/properties.js';
import { causesOf } from '../verdict/causes.js';
import { nameOf } from '../verdict/failure.js';
import { describeKnownRuns, verdictForCi } from '../verdict/known.js';
import { byCause } from '../verdict/occurrences.js';
import { describeTally } from '../verdict/tally.js';
import {
  BISECT_ADVICE,
  describeBug,
  describeBugChanges,
  describeState,
  describeUnexplained,
  describeWork,
  shownBugs,
  staysFixed,
  testedLittle,
} from '../words/describe-bugs.js';
import { changeLines } from '../words/describe-change.js';
import { confirmedFaultsOf, describeFaultsTested } from '../words/describe-faults-tested.js';
import { describeAllNights, describeMemoryWarning } from '../words/describe-nights.js';
import { describeUnavailable } from '../words/describe-result.js';
import {
  CASE_WORDS,
  describeCaseEnd,
  describeDepartures,
  describeSuite,
  listedCases,
} from '../words/describe-suite.js';
import { describeUnplayedScenarios } from '../words/describe-unplayed-scenarios.js';
import { verdictWordOf } from './campaign/banner.js';
import { isCertification, kindOf } from './campaign/kind.js';
import { testedTotalsOf } from './campaign/sum-counts.js';
import { STATUS_SIGNS } from './properties-text.js';

const MOST_CHANGED_FUNCTIONS = 50;

type Block = string | false | undefined;

/** `summary.md`: a campaign in a few paragraphs, for the page of a job in CI. */
export function renderSummary(campaign: CampaignRecord): string {
  const { bugs, system, seed, wallMs, evidence, command } = campaign;
  const verdict = verdictWordOf(campaign);
  const tonight = bugs?.nights.find(({ at }) => at === bugs.at);
  const sentences = [
    `${kindOf(campaign).title} of ${system}, seed ${seed}: ${describeWork(testedTotalsOf(campaign))} in ${formatDuration(usFromMs(wallMs))}.`,
    bugs &&
      tonight &&
      testedLittle(tonight, bugs.nights) &&
      'This campaign tested much less than earlier campaigns did.',
    describeUnplayedScenarios(campaign),
    describeTally(campaign.tally),
    describeKnownRuns(campaign),
    verdictForCi(campaign) === 'unknown' && evidence?.summary,
    bugs && describeUnexplained(bugs),
  ];
  const blocks: Block[] = [
    bugs ? `## Bugs: ${describeBugChanges(bugs)}` : `## ${plain(system)}`,
    `**${verdict}.** ${plain(sentences.filter(Boolean).join(' '))}`,
    ...changeLines(campaign, MOST_CHANGED_FUNCTIONS).map(plain),
    ...[describeMemoryWarning(campaign), describeAllNights(campaign)].map((text) => text && plain(text)),
    propertiesTable(propertiesOfCampaign(campaign)),
    plain(describeScope(campaign)),
    ...suiteBlocks(campaign),
    ...(bugs
      ? shownBugs(bugs).flatMap((news) => (staysFixed(news, bugs) ? [] : bugBlocks(news, bugs)))
      : failureBlocks(campaign)),
    'To repeat the campaign:',
    code(command),
  ];
  return `${blocks.filter(Boolean).join('\n\n')}\n`;
}

function propertiesTable(rows: readonly PropertyRow[]): Block {
  const lines = rows.map(({ status, name, statement, link, summary }) => {
    const defined = link === undefined ? '' : ` (${plain(link).replace('\\#', '#')})`;
    return `| ${STATUS_SIGNS[status]} | ${plain(name)} | ${plain(summary)} | ${plain(statement)}${defined} |`;
  });
  return rows.length > 0 && ['| | property | evidence | meaning |', '| --- | --- | --- | --- |', ...lines].join('\n');
}

/** One line, and for a certification the table of cases. */
function suiteBlocks(campaign: CampaignRecord): Block[] {
  const suite = suiteOf(campaign);
  const lines = listedCases(isCertification(campaign) ? suite : undefined).map((row) => {
    const result = [CASE_WORDS[row.result], describeCaseEnd(row)].filter(Boolean).join(', ');
    return `| ${[row.name, row.rule, row.section, result].map(plain).join(' | ')} |`;
  });
  const head = ['| case | rule | section | result |', '| --- | --- | --- | --- |'];
  return [
    plain(describeSuite(suite) ?? ''),
    ...describeDepartures(suite).map(plain),
    lines.length > 0 && [...head, ...lines].join('\n'),
  ];
}

/** The faults, and what was missing on the machine. */
function describeScope(campaign: CampaignRecord): string {
  if (campaign.properties === undefined) return '';
  const missing = describeUnavailable(campaign).map((text) => `Not tested: ${text}.`);
  return [describeFaultsTested(confirmedFaultsOf(campaign)), ...missing].join(' ');
}

function bugBlocks(news: BugUpdate, bugs: BugsState): Block[] {
  const { name, schedules, verdict, replay, bisect } = news;
  const { headline = '', story = [] } = schedules[0] ?? {};
  return [
    `### ${plain(name)}: ${describeState(news)}`,
    verdict === 'invalid' && story.length > 0
      ? story.map((step, at) => `${at + 1}. ${plain(step)}`).join('\n')
      : plain(headline),
    plain(describeBug(news, bugs).join(' ')),
    replay && code(replay),
    bisect && `To find the commit that introduced the bug:\n\n${code(bisect)}`,
    bisect?.includes('make ||') && BISECT_ADVICE,
  ];
}

function failureBlocks(campaign: CampaignRecord): Block[] {
  const found = byCause(campaign).map(({ failure }) => ({
    ...failure,
    replay: (failure.story ?? failure.smallest)?.replay,
    name: nameOf(failure),
  }));
  const invalid = campaign.runs.filter(({ verdict, isKnown }) => verdict === 'invalid' && !isKnown);
  const listed = causesOf(invalid).map(({ name, shortest }) => ({ ...shortest, name }));
  return [...found, ...listed].flatMap(({ name, headline, replay }) => [
    `### ${plain(name)}`,
    plain(headline),
    replay && code(replay),
  ]);
}

/** A story may quote what a server has logged, which must not become a link or a tag. */
function plain(text: string): string {
  return text.replace(/[\s\p{Cc}]+/gu, ' ').replace(/[\\`*_[\]<>&|~#@$]/g, '\\$&');
}

function code(command: string): string {
  return command.replace(/^/gm, '    ');
}
