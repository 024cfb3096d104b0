import { count, grouped } from '../../../core/kernel/count.js';
import type { CampaignRecord, FoundFailure } from '../../store/campaign-record.js';
import { nameOf } from '../../verdict/failure.js';
import { describeRecurrence } from '../../verdict/findings.js';
import { byCause, type CountedFailure } from '../../verdict/occurrences.js';
import { describeAlsoFound, describeSymptom, describeVariants } from '../../words/describe-also-found.js';
import { describeReproduced } from '../../words/describe-reproduced.js';
import { splitHeadline } from '../../words/headline.js';
import { violationAnchorOf } from '../anchors.js';
import { html, type Markup } from '../page/markup.js';
import { foldedSection, plainSection, type Section } from '../page/section.js';
import { unusualPart } from '../page/unusual-section.js';
import { foldedCommand, labelledCommand } from './folded-command.js';
import { reportUrlOf } from './report-link.js';

/** What a hunt or an exploration found: each failure once, with its story and the run that shows it. */
export function failuresSection(record: CampaignRecord): Section | undefined {
  const failures = byCause(record);
  if (failures.length === 0) return undefined;
  const body = failures.map((each) => failurePart(each, record));
  if (!record.bugs) return plainSection({ id: 'failures', title: count(failures.length, 'failure') }, body);
  // The bugs above tell the same more briefly, unless a violation belongs to none of them.
  const isOpen = record.bugs.unexplained.length > 0 || record.bugs.news.length === 0;
  const gist = failures.map(({ failure }) => nameOf(failure)).join(', ');
  return foldedSection({ id: 'failures', title: 'Violations before shrinking', gist, isOpen }, body);
}

function failurePart(counted: CountedFailure, record: CampaignRecord): Markup {
  const { failure, signs } = counted;
  const { story, smallest } = failure;
  const shown = story ?? smallest;
  const origin = smallest?.runId === shown?.runId ? undefined : smallest?.runId;
  const events = story?.events ?? [];
  const headline = events.length === 0 ? failure.headline : '';
  return html`<h3>${nameOf(failure)}<span class="kind">${failure.checker}</span></h3>
<p class="lede">${[`Found in ${count(failure.runs, 'run')}, first in run ${grouped(failure.firstRun)}.`, ...describeAlsoFound(counted, record), ...describeReproduced(failure, headline), ...[failure.divergence ?? [], failure.gaveUp ?? []].flat(), ...(failure.cameBack ? [describeRecurrence(failure.cameBack)] : [])].join(' ')}</p>
${events.length > 0 ? html`<ol class="story">${events.map((event) => html`<li>${event}</li>`)}</ol>` : html`<p>${headline}</p>`}
${unusualPart(failure.unusual)}
${shown?.runId && html`<p><a href="${reportUrlOf(shown.runId)}">Open the report</a>${origin && html`, or <a href="${reportUrlOf(origin)}">the report of the run ${story?.isWhole ? 'that found the failure' : 'before shrinking'}</a>`}.</p>`}
${shown && replayPart(shown.replay)}${signs.map((sign) => signPart(sign, failure, record))}${describeVariants(counted).map(({ text, runId }) => html`<p>${text} <a href="${reportUrlOf(runId)}">Open its report</a>.</p>`)}`;
}

function replayPart(command: string): Markup {
  const isShort = command.startsWith('npx --no assay replay ');
  return (isShort ? labelledCommand : foldedCommand)('repeat this run', command);
}

function signPart(sign: FoundFailure, cause: FoundFailure, record: CampaignRecord): Markup {
  const runId = sign.smallest?.runId;
  return html`<p>${describeSymptom(sign, cause, record)} ${splitHeadline(sign.headline, Number.POSITIVE_INFINITY).headline}${runId && html` <a href="${reportUrlOf(runId, violationAnchorOf(sign.rule))}">Open its report</a>.`}</p>`;
}
