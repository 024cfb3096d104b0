import { count, grouped } from '../../../core/kernel/count.js';
import { BUGS_COPY_FOLDER } from '../../store/bug-folder.js';
import type { BugState, BugsState, BugUpdate, NightlyResult } from '../../store/bugs.js';
import { CAMPAIGN_FILES, type CampaignRecord } from '../../store/campaign-record.js';
import { REPORT_FILE } from '../../store/results.js';
import type { CheckLabel } from '../../verdict/marks.js';
import {
  BISECT_ADVICE,
  describeBug,
  describeMoment,
  describeState,
  describeUnexplained,
  describeWork,
  shortCommit,
  shownBugs,
  testedLittle,
} from '../../words/describe-bugs.js';
import { html, Markup } from '../page/markup.js';
import { foldedSection, plainSection, type Section } from '../page/section.js';
import { verdictBadge } from '../page/verdict-badge.js';
import { readableTime } from '../page/verdict-banner.js';
import { labelledCommand } from './folded-command.js';
import { progressPart } from './progress-part.js';
import { reportUrlOf } from './report-link.js';

const SHOWN_NIGHTS = 30;

/** A state has a letter too, so that the strip can be read without its colours. */
const CELLS: Readonly<Record<BugState, { readonly letter: string; readonly tone: CheckLabel }>> = {
  new: { letter: 'N', tone: 'invalid' },
  returned: { letter: 'R', tone: 'invalid' },
  open: { letter: 'o', tone: 'invalid' },
  undecided: { letter: '?', tone: 'unknown' },
  fixed: { letter: '✓', tone: 'valid' },
};

const STYLE = new Markup(`<style>
.strip { display: flex; flex-wrap: wrap; gap: 2px; margin: 6px 0 10px; padding: 0; list-style: none; }
.strip li { width: 22px; height: 22px; border-radius: 3px; font: 600 12px/22px var(--sans); text-align: center; background: var(--faint); }
.strip li[class] { color: var(--tone); background: var(--tint); box-shadow: inset 0 0 0 1px var(--tone); }
.strip li.new, .strip li.returned { color: var(--paper); background: var(--tone); }
.bug h3 { display: flex; flex-wrap: wrap; align-items: center; gap: 0 10px; }
.bugs .lede, #bugs .lede { max-width: none; overflow-wrap: anywhere; }
.bug p { max-width: 95ch; overflow-wrap: anywhere; }
.bug summary { cursor: pointer; margin-bottom: 8px; color: var(--muted); }
.work { display: block; height: 4px; margin-left: auto; background: var(--accent); }
</style>`);

/** The address of a file of another result. Undefined if that result is not there. */
export type ResultUrlOf = (id: string, file: string) => string | undefined;

/** The bugs and the nights of a folder, for the list of results. */
export function bugFolderSection(bugs: BugsState, heading: string, linkTo: ResultUrlOf): Markup {
  const nights = nightsPart(bugs, linkTo);
  return html`<section class="bugs"><h2>${heading}</h2>${bugsPart(bugs, storedIn(bugs), linkTo, false)}${nights && html`<h3>Nights</h3>${nights}`}</section>`;
}

const ownReportOf: ResultUrlOf = (id, file) => (file === REPORT_FILE ? reportUrlOf(id) : undefined);

export function bugsSection({ id, bugs, search }: CampaignRecord): Section | undefined {
  if (!bugs) return undefined;
  const where = search?.change ? storedBeside(bugs, id) : storedIn(bugs);
  return plainSection({ id: 'bugs', title: 'Bugs' }, bugsPart(bugs, where, ownReportOf, true));
}

/** Folded in the hunt of a change, where the nights are those of the main branch. */
export function nightsSection({ bugs, search }: CampaignRecord): Section | undefined {
  const body = bugs && nightsPart(bugs, ownReportOf);
  if (!body) return undefined;
  const gist = `${count(bugs.nights.length, 'night')}${search?.change ? ' of the main branch' : ''}`;
  return foldedSection({ id: 'nights', title: 'Nights', gist, isOpen: !search?.change }, body);
}

function storedIn({ folder }: BugsState): Markup {
  return html`The bugs are stored in <code>${folder}</code>.`;
}

/** The hunt of a change never writes to the folder of bugs. */
function storedBeside({ folder, news }: BugsState, campaign: string): Markup {
  const own = news.some(({ verdict }) => verdict === 'invalid')
    ? html`The bugs that fail this change are stored beside this page, in <code>${campaign}/${BUGS_COPY_FOLDER}</code>. `
    : undefined;
  return html`${own}The main branch’s folder <code>${folder}</code> was only read.`;
}

/** Each bug, with its nights as a strip. */
function bugsPart(bugs: BugsState, where: Markup, linkTo: ResultUrlOf, opensStories: boolean): Markup {
  const nights = bugs.nights.slice(-SHOWN_NIGHTS);
  const unexplained = describeUnexplained(bugs);
  const legend = Object.entries(CELLS)
    .map(([state, { letter }]) => `${letter}\u00a0${state}`)
    .join(', ');
  const hasStrips = bugs.news.length > 0 && nights.length > 0;
  return html`${STYLE}<p class="lede">${where}${hasStrips ? ` Each bug has one square per night, oldest first: ${legend}.` : ''}</p>
${shownBugs(bugs).map((news) => bugPart(news, { ...bugs, nights }, linkTo, opensStories))}
${unexplained && html`<p>${unexplained}</p>`}`;
}

/** How far the nights have come, and what each has tested. */
function nightsPart({ nights }: BugsState, linkTo: ResultUrlOf): Markup | undefined {
  if (nights.length === 0) return undefined;
  return html`${progressPart(nights)}${nightsTable(nights.slice(-SHOWN_NIGHTS), linkTo)}`;
}

function bugPart(news: BugUpdate, bugs: BugsState, linkTo: ResultUrlOf, opensStory: boolean): Markup {
  const { name, state, reason, verdict, runId, replay, bisect } = news;
  const { headline, story = [] } = news.schedules[0] ?? {};
  const report = runId && linkTo(runId, REPORT_FILE);
  return html`<div class="bug"><h3>${verdictBadge(reason ? 'warning' : CELLS[state].tone, describeState(news))}${name}</h3>
<ol class="strip" aria-label="The nights of ${name}">${bugs.nights.map((night) => cell(night, news))}</ol>
<p>${headline}${report && html` <a href="${report}">Open the report</a>`}</p>
<p class="muted">${describeBug(news, bugs).join(' ')}</p>
<details${opensStory && verdict === 'invalid' ? html` open` : ''}><summary>How it happens</summary><ol class="story">${story.map((step) => html`<li>${step}</li>`)}</ol>
${replay && labelledCommand('replay this bug', replay)}${bisect && html`<p class="muted">Git can find the commit that introduced the bug. ${bisect.includes('make ||') ? BISECT_ADVICE : ''}</p>`}${bisect && labelledCommand('find the commit', bisect)}</details></div>`;
}

function cell(night: NightlyResult, { name, splitFrom = name }: BugUpdate): Markup {
  const state = night.states[name] ?? night.states[splitFrom];
  const title = `${state ?? 'not seen'} ${describeMoment(night)}: ${describeWork(night)}`;
  if (!state) return html`<li title="${title}"></li>`;
  return html`<li class="${CELLS[state].tone} ${state}" title="${title}">${CELLS[state].letter}</li>`;
}

function nightsTable(nights: readonly NightlyResult[], linkTo: ResultUrlOf): Markup {
  const figure = (night: NightlyResult, name: 'runs' | 'episodes' | 'operations') => {
    const percent = Math.round((100 * night[name]) / Math.max(1, ...nights.map((each) => each[name])));
    return html`<td class="number" data-label="${name}">${grouped(night[name])}<span class="work" style="width: ${percent}%"></span></td>`;
  };
  const rows = nights.toReversed().map((night) => {
    const page = linkTo(night.campaign, CAMPAIGN_FILES.html);
    const time = readableTime(night.at);
    return html`<tr><td>${verdictBadge(night.verdict)} ${testedLittle(night, nights) ? verdictBadge('warning', 'Tested little') : ''}</td>
<th scope="row">${page ? html`<a href="${page}">${time}</a>` : time} <span class="mono muted">${night.commit && shortCommit(night.commit)}</span></th>
${figure(night, 'runs')}${figure(night, 'episodes')}${figure(night, 'operations')}</tr>`;
  });
  return html`<table class="stack"><thead><tr><th scope="col">Verdict</th><th scope="col">Night and commit</th><th scope="col" class="number">Runs</th><th scope="col" class="number">Episodes</th><th scope="col" class="number">Operations</th></tr></thead><tbody>${rows}</tbody></table>`;
}
