import { LEADER_WORDS } from '../../../core/contracts/node-words.js';
import { count, grouped, pluralOf } from '../../../core/kernel/count.js';
import { withoutJson } from '../../../core/kernel/log-lines.js';
import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { BUG_REPLAY_PROFILE } from '../../store/bugs.js';
import type { CampaignRecord } from '../../store/campaign-record.js';
import { preventsValidVerdict } from '../../verdict/judge.js';
import { describeKnownRuns, verdictForCi } from '../../verdict/known.js';
import { byVerdict, countRuns, describeReasons, describeStop } from '../../verdict/tally.js';
import { runsOfUnaccepted } from '../../verdict/with-bugs.js';
import { describeBugChanges } from '../../words/describe-bugs.js';
import { caveatRows, describeToReview } from '../../words/describe-caveats.js';
import { confirmedFaultsOf, describeFaultsTested } from '../../words/describe-faults-tested.js';
import { describeReproduced } from '../../words/describe-reproduced.js';
import { hasTestedLittle, LITTLE_TESTED } from '../../words/describe-result.js';
import { describeUnplayedScenarios } from '../../words/describe-unplayed-scenarios.js';
import { splitHeadline } from '../../words/headline.js';
import { html, type Markup } from '../page/markup.js';
import { VERDICT_WORDS, verdictSign } from '../page/verdict-badge.js';
import { leadParagraphs, readableTime, systemLabel } from '../page/verdict-banner.js';
import { foldedCommand } from './folded-command.js';
import { hasCertificate, isCertification, kindOf } from './kind.js';
import { reportUrlOf } from './report-link.js';
import { judgedRuns, leaderChangesOf, sumCounts } from './sum-counts.js';

/** The section "What was tested" has all kinds. */
const LONGEST_FAULTS = 80;

/** The verdict in a word. Even a stopped campaign has a verdict if it found a violation. */
export function verdictWordOf(campaign: CampaignRecord): string {
  const verdict = verdictForCi(campaign);
  const little = hasTestedLittle(campaign) ? `, but ${LITTLE_TESTED}` : '';
  if (verdict !== campaign.verdict) return `${VERDICT_WORDS[verdict]} except for known failures${little}`;
  return campaign.finished || verdict !== 'unknown' ? VERDICT_WORDS[verdict] + little : 'Unfinished';
}

/** The head of a campaign's page: the verdict with its reason, and the figures. */
export function campaignBanner(campaign: CampaignRecord): Markup {
  const { startedAt, shard, bugs } = campaign;
  const mark = hasTestedLittle(campaign) ? 'warning' : verdictForCi(campaign);
  const setting = [
    ...(isCertification(campaign) ? [`profile ${campaign.profile}`] : []),
    `seed ${campaign.seed}`,
    ...(shard ? [`shard ${shard.index} of ${shard.of}`] : []),
    `${formatDuration(campaign.wallMs * 1000)} of real time`,
  ];
  const system = systemLabel(campaign.system, campaign);
  const [opening, ...others] = [bugs && `Bugs: ${describeBugChanges(bugs)}.`, ...narrative(campaign)].filter(Boolean);
  const faults = campaign.properties && describeFaultsTested(confirmedFaultsOf(campaign), LONGEST_FAULTS);
  return html`<header class="verdict ${mark === 'warning' ? 'unknown' : mark} brief"><div class="column">
<p class="eyebrow"><span><b>Assay</b> ${kindOf(campaign).noun} report</span>${hasCertificate(campaign) ? html`<a href="certificate.html">Certificate</a>` : undefined}<time datetime="${startedAt}">${readableTime(startedAt)}</time></p>
<h1>${verdictSign(mark)}<span>${verdictWordOf(campaign)}</span></h1>
${leadParagraphs([opening])}${others.map((text) => html`\n<p class="lead">${text}</p>`)}
${leadingLinks(campaign)}<p class="subject">${system} on ${campaign.backends.join(' and ')}: ${setting.join(', ')}${faults && `. ${faults}`}</p>
<dl class="figures">${figuresOf(campaign).map(([label, value]) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>
${foldedCommand(`repeat this ${kindOf(campaign).noun}`, campaign.command)}
</div></header>`;
}

/** Links to what the reader should look at first. */
function leadingLinks(campaign: CampaignRecord): Markup | undefined {
  const runId = verdictForCi(campaign) === 'invalid' ? firstFailingRunOf(campaign) : undefined;
  const { caveats } = campaign;
  const { warnings } = caveatRows(caveats);
  const toReview = [describeToReview(caveats), warnings.length > 0 && count(warnings.length, 'warning')].filter(
    Boolean,
  );
  const links = [
    ...(runId ? [html`<a href="${reportUrlOf(runId)}">Open the report of the first failure</a>`] : []),
    ...(toReview.length > 0 ? [html`<a href="#findings">${toReview.join(', and ')}</a>`] : []),
  ];
  return links.length > 0 ? html`<p class="next">${links}</p>\n` : undefined;
}

function firstFailingRunOf({ bugs, runs, failures: [failure] = [] }: CampaignRecord): string | undefined {
  const [ofBug] = bugs ? Object.values(runsOfUnaccepted(bugs)).flat() : [];
  const listed = runs.find(({ verdict, isKnown }) => verdict === 'invalid' && !isKnown);
  return ofBug ?? listed?.runId ?? (failure?.story ?? failure?.smallest)?.runId;
}

type Figure = [label: string, value: string];

function figuresOf(campaign: CampaignRecord): Figure[] {
  const { search, words = LEADER_WORDS } = campaign;
  const { tally } = campaign;
  const ofRuns = Object.entries({ runs: countRuns(tally), ...byVerdict(tally) }).map(
    ([label, runs]): Figure => [label, grouped(runs)],
  );
  if (search) {
    const confirmed = confirmedFaultsOf(campaign).reduce((sum, each) => sum + each.confirmed, 0);
    // Older versions counted only the injected faults.
    const faults: Figure = search.faultKinds
      ? ['faults confirmed', `${grouped(confirmed)} of ${grouped(search.faults)}`]
      : ['faults', grouped(search.faults)];
    return [...ofRuns, ['operations', grouped(search.operations)], faults];
  }
  const sums = sumCounts(judgedRuns(campaign));
  return [
    ...ofRuns,
    ['operations', grouped(sums.operations)],
    ['acknowledged under faults', grouped(sums.acknowledgedUnderFaults)],
    ['faults confirmed', `${grouped(sums.confirmed)} of ${grouped(sums.injected)}`],
    [pluralOf(words.change), grouped(leaderChangesOf(campaign))],
  ];
}

/** The campaign's verdict in a few short paragraphs, which name the first run that decided it. */
function narrative(campaign: CampaignRecord): (string | undefined)[] {
  const { runs, verdict, finished, evidence, failures = [] } = campaign;
  const { tally } = campaign;
  const all = count(countRuns(tally), 'run');
  const stopped = finished ? undefined : `The ${kindOf(campaign).noun} was stopped ${describeStop(campaign)}.`;
  const { invalid, unknown } = byVerdict(tally);
  const found = `${countRuns(tally) === 1 && invalid === 1 ? 'The only run' : `${grouped(invalid)} of ${all}`} found a violation.`;
  if (campaign.profile === BUG_REPLAY_PROFILE) return [`Assay replayed the bugs’ schedules in ${all}.`, stopped];
  if (campaign.bugs && verdict === 'invalid') return [found, describeKnownRuns(campaign), stopped];
  if (verdict === 'invalid') {
    const run = runs.find((each) => each.verdict === 'invalid' && !each.isKnown);
    const [failure] = failures;
    const first = run ?? (failure && { ...failure, title: `run ${grouped(failure.firstRun)}` });
    return [
      // The rest of a run's headline is told with its failure.
      ...(first ? [splitHeadline(first.headline, Number.POSITIVE_INFINITY).headline] : []),
      sentences(
        found,
        ...(first
          ? [
              `The first run with a violation: ${rewordForUsers(first.title)}.`,
              ...describeReproduced(first, first.headline),
            ]
          : []),
      ),
      describeKnownRuns(campaign),
      campaign.proof && evidence?.summary,
      stopped,
    ];
  }
  if (verdict === 'valid') {
    return [
      unknown === 0
        ? `No violation in ${all}.${hasTestedLittle(campaign) ? '' : ' Each run tested enough to count as valid.'}`
        : `No violation in ${all}, of which ${grouped(unknown)} ${unknown === 1 ? 'was' : 'were'} inconclusive.`,
      describeUnplayedScenarios(campaign),
      (campaign.proof ?? campaign.exploration) && evidence?.summary,
      stopped,
    ];
  }
  const open = tally.filter(preventsValidVerdict);
  const first = open[0]?.first;
  if (first) {
    const prevent = countRuns(open) === 1 ? 'prevents' : 'prevent';
    return [
      `No violation was found, but ${grouped(countRuns(open))} of ${all} ${prevent} a valid verdict: ${describeReasons(open)}.`,
      sentences(`The first inconclusive run: ${rewordForUsers(first.title)}.`, asSentence(withoutJson(first.summary))),
      stopped,
      evidence?.summary,
    ];
  }
  const isUndecided = finished && campaign.bugs?.news.some((news) => news.verdict === 'unknown');
  if (evidence?.verdict !== 'unknown')
    return [
      isUndecided
        ? `No violation in ${all}, but Assay could not decide whether a stored bug is fixed.`
        : 'There is no verdict yet.',
      stopped,
    ];
  return [
    `No violation in ${all}, but the runs tested too little for a valid verdict.`,
    evidence.summary,
    stopped,
    evidence.wayOut,
  ];
}

function sentences(...parts: readonly string[]): string {
  return parts.join(' ');
}

/**
 * Turns an error message into a sentence. It gets a prefix and a full stop, because it has none and may begin with a
 * node's name.
 */
function asSentence(summary: string): string {
  return summary.endsWith('.') ? summary : `Its error: ${summary}.`;
}
