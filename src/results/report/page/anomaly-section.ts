import { causeOfRun } from '../../story/cause.js';
import { checkerStoryOf } from '../../story/checker-story.js';
import {
  describeTimes,
  type Finding,
  findingsOf,
  isWrongAnswer,
  shownAtUs,
  worstFindingsFirst,
} from '../../verdict/findings.js';
import { violationAnchorOf } from '../anchors.js';
import { clientCalls } from '../messages/client-calls.js';
import { closeUpExchange } from '../messages/close-up.js';
import { messageColours } from '../messages/message-colours.js';
import { anomalySpan, provingRows, wrongRow } from '../run-view/anomaly-span.js';
import { mainCrashOf } from '../run-view/crash-log.js';
import { anomalyKey, stepKey } from '../run-view/item-keys.js';
import type { RunView } from '../run-view/run-view.js';
import { NARROW_FIGURE, WIDE_FIGURE } from './figure-layout.js';
import { html, type Markup } from './markup.js';
import { messagesFigure } from './messages-figure.js';
import { miniTimeline } from './mini-timeline.js';
import { showInTimelineButton } from './show-button.js';

/** How many items the page lists at most: findings after the first, and further anomalies of one finding. */
const MAX_MORE = 40;
/** How many messages the narrow drawing of a space-time diagram can show legibly. */
const NARROW_MESSAGES = 15;

type Anomaly = RunView['run']['checks'][number]['anomalies'][number];

/**
 * Shows the leading finding in full, and then the others collapsed, in time order. Undefined for a run without anomalies.
 */
export function anomalySection(view: RunView): Markup | undefined {
  const { checks } = view.run;
  const body = (finding: Finding, isTold = false) => html`${anomalyBody(view, finding, isTold)}
${othersOf(view, finding)}`;
  const [first, ...later] = worstFindingsFirst(view.run);
  if (!first) return undefined;
  const cause = view.checked ? undefined : causeOfRun(view.run);
  const harm = cause?.effects.find(isWrongAnswer)?.anomaly;
  const more = later.slice(0, MAX_MORE).map(
    (
      finding,
    ) => html`<details class="more"${finding.anomaly === harm ? html` open` : undefined}><summary>${finding.anomaly.title} ${kindOf(view, finding)}</summary>
${body(finding)}</details>`,
  );
  const isTold =
    view.run.story !== undefined ||
    (cause && !cause.first.isDeparture) ||
    (view.crashLog && mainCrashOf(view.run)?.anomaly === first.anomaly);
  const unlisted = later.length - more.length;
  return html`<section id="anomaly" aria-labelledby="anomaly-heading">
<h2 id="anomaly-heading">${later.length === 0 ? 'The anomaly' : `The ${first.anomaly === findingsOf(checks)[0]?.anomaly ? 'first' : 'worst'} anomaly`} ${kindOf(view, first)}</h2>
${body(first, isTold)}
${more.length > 0 ? html`<h3>What else was found</h3>${more}` : undefined}
${unlisted > 0 ? html`<p class="muted">${fullListOf(view)} lists ${unlisted} more.</p>` : undefined}
</section>`;
}

export function fullListOf({ checked }: RunView): string {
  return checked ? '`assay check --json`' : 'run.json';
}

/** "raft-safety / VoteOnce, 2 times". Other pages link to the first of each kind. */
function kindOf({ run }: RunView, finding: Finding): Markup {
  const { checker, anomaly, times } = finding;
  const isFirst = worstFindingsFirst(run).find((each) => each.anomaly.kind === anomaly.kind)?.anomaly === anomaly;
  return html`<span class="kind"${isFirst ? html` id="${violationAnchorOf(anomaly.kind)}"` : undefined}>${checker} / ${anomaly.kind}${times > 1 ? `, ${describeTimes(finding)}` : ''}</span>`;
}

/** Lists the further anomalies of a kind whose first one is shown in full. */
function othersOf(view: RunView, finding: Finding): Markup | undefined {
  const { others, times } = finding;
  if (others.length === 0) return undefined;
  const listed = others.slice(0, MAX_MORE);
  return html`<details class="proof"><summary>The same happened ${describeTimes(finding, { isBesideFirst: true })}${times - 1 > listed.length ? ` (the first ${listed.length} are listed)` : ''}</summary>
<ul>${listed.map((anomaly) => html`<li>${anomaly.title} ${showInTimelineButton(anomalyKey(view, anomaly))}</li>`)}</ul></details>`;
}

/** The space-time diagram of an anomaly. Undefined if the trace has no messages at its time. */
function messagesAround(view: RunView, anomaly: Anomaly, rows: readonly number[]): Markup | undefined {
  const momentUs = shownAtUs(anomaly);
  const exchange = momentUs === undefined ? undefined : closeUpExchange(view.traffic, momentUs);
  if (!exchange) return undefined;
  const { messages } = exchange;
  const drawings = [
    { size: WIDE_FIGURE, exchange },
    { size: NARROW_FIGURE, exchange: closeUpExchange(view.traffic, exchange.momentUs, NARROW_MESSAGES) ?? exchange },
  ].map((each) => ({ ...each, calls: clientCalls(view.operations, rows, each.exchange) }));
  return html`<details class="proof"><summary>Messages between the nodes</summary>
${messagesFigure(drawings, view, messageColours(view.traffic.messages))}
<p class="mini-actions"><button type="button" data-jump="${messages[0]?.sentUs},${messages.at(-1)?.sentUs},${exchange.momentUs}">Explore the messages on the timeline</button></p></details>`;
}

/** @param isTold whether a section above has told how it came about. The checker's steps are folded then. */
function anomalyBody(view: RunView, finding: Finding, isTold: boolean): Markup {
  const { anomaly } = finding;
  const rows = provingRows(view, anomaly);
  const key = anomalyKey(view, anomaly);
  const span = anomalySpan(view, anomaly, rows);
  const ordered = [...rows].sort((a, b) => a - b);
  const { steps, remarks } = checkerStoryOf(finding);
  const list = html`<ol class="story">${steps.map((step, at) => html`<li${at === steps.length - 1 ? html` class="failure"` : undefined}>${storyStep(step, span && showInTimelineButton(stepKey(at, key)))}</li>`)}</ol>`;
  const proof = isTold ? html`<details class="proof"><summary>The checker’s steps</summary>${list}</details>` : list;
  return html`${proof}
${span ? miniTimeline(view, anomaly, span, ordered, wrongRow(view, finding)) : undefined}
${span ? html`<p class="mini-actions"><button type="button" data-select="${key}">Show on the timeline</button></p>` : undefined}
${remarks.length > 0 ? html`<details class="proof"><summary>What the checker concluded</summary><ul class="remarks">${remarks.map((remark) => html`<li>${storyStep(remark)}</li>`)}</ul></details>` : undefined}
${messagesAround(view, anomaly, rows)}`;
}

/** A step of a story. Lines after the first are quotations, such as a server's log. */
export function storyStep(step: string, button?: Markup): Markup {
  const [first, ...quoted] = step.split('\n');
  return html`${first}${button && html` ${button}`}${quoted.length > 0 ? html`<pre class="quoted">${quoted.join('\n')}</pre>` : undefined}`;
}
