import { count } from '../../../core/kernel/count.js';
import { type Finding, findingsOf, harmFirst, shownAtUs } from '../../verdict/findings.js';
import { describeMark } from '../../words/describe-caveats.js';
import { clientCalls } from '../messages/client-calls.js';
import { closeUp } from '../messages/close-up.js';
import { messageColours } from '../messages/message-colours.js';
import { anomalySpan } from '../run-view/anomaly-span.js';
import { mainCrashOf } from '../run-view/crash-log.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { messagesFigure } from './messages-figure.js';
import { miniTimeline } from './mini-timeline.js';

/** How many items the page lists at most: findings after the first, and further anomalies of one finding. */
const MAX_MORE = 40;
/** The button "Show" opens the timeline this long before an anomaly: a few round trips. */
const CLOSE_US = 40_000;

type Anomaly = RunView['run']['checks'][number]['anomalies'][number];

/**
 * Shows the leading finding in full, and then the others collapsed, in time order. Undefined for a run without anomalies.
 */
export function anomalySection(view: RunView): Markup | undefined {
  const { checks } = view.run;
  const rowsOf = new Map(
    checks.flatMap((check, c) =>
      check.anomalies.map((anomaly, a): [Anomaly, readonly number[]] => [
        anomaly,
        view.anomalyOperations[c]?.[a] ?? [],
      ]),
    ),
  );
  const body = (
    { anomaly, others, times }: Finding,
    isTold = false,
  ) => html`${anomalyBody(view, anomaly, rowsOf.get(anomaly) ?? [], isTold)}
${messagesAround(view, anomaly, rowsOf.get(anomaly) ?? [])}
${othersOf(others, times - 1)}`;
  const [first, ...later] = harmFirst(view.run);
  if (!first) return undefined;
  const more = later.slice(0, MAX_MORE).map(
    (finding) => html`<details class="more"><summary>${finding.anomaly.title} ${kindOf(finding)}</summary>
${body(finding)}</details>`,
  );
  const isTold = view.run.story !== undefined || (view.crashLog && mainCrashOf(view.run)?.anomaly === first.anomaly);
  const unlisted = later.length - more.length;
  return html`<section id="anomaly" aria-labelledby="anomaly-heading">
<h2 id="anomaly-heading">${later.length === 0 ? 'The anomaly' : `The ${first.anomaly === findingsOf(checks)[0]?.anomaly ? 'first' : 'worst'} anomaly`} ${kindOf(first)}</h2>
${body(first, isTold)}
${more.length > 0 ? html`<h3>What else was found</h3>${more}` : undefined}
${unlisted > 0 ? html`<p class="muted">run.json lists ${unlisted} more.</p>` : undefined}
</section>`;
}

/** The findings that do not count, each with its reason and its story. */
export function markedSection({ run }: RunView): Markup | undefined {
  const all = run.checks.flatMap(({ checker, marked = [] }) =>
    marked.map(
      (
        anomaly,
      ) => html`<details class="more"><summary>${describeMark(anomaly.reason)}: ${anomaly.title} ${kindOf({ checker, anomaly, others: [], times: anomaly.times ?? 1 })}</summary>
<ol class="story">${anomaly.story.map((step) => html`<li>${storyStep(step)}</li>`)}</ol>${showButton(anomaly)}</details>`,
    ),
  );
  if (all.length === 0) return undefined;
  return html`<section id="marked"><h2>What was excused</h2>${all.slice(0, MAX_MORE)}
${all.length > MAX_MORE ? html`<p class="muted">run.json lists ${all.length - MAX_MORE} more.</p>` : undefined}</section>`;
}

/** "raft-safety / VoteOnce, 2 times" */
function kindOf({ checker, anomaly, times }: Finding): Markup {
  return html`<span class="kind">${checker} / ${anomaly.kind}${times > 1 ? `, ${count(times, 'time')}` : ''}</span>`;
}

/** Lists the further anomalies of a kind whose first one is shown in full. */
function othersOf(others: readonly Anomaly[], times: number): Markup | undefined {
  if (others.length === 0) return undefined;
  const listed = others.slice(0, MAX_MORE);
  return html`<p>The same happened ${count(times, 'more time')}${times > listed.length ? ', first' : ''}:</p>
<ul>${listed.map((anomaly) => html`<li>${anomaly.title} ${showButton(anomaly)}</li>`)}</ul>`;
}

function showButton(anomaly: Anomaly): Markup | undefined {
  const atUs = shownAtUs(anomaly);
  if (atUs === undefined) return undefined;
  return html`<button type="button" class="small" data-jump="${atUs - CLOSE_US},${atUs}">Show</button>`;
}

/** The space-time diagram of an anomaly. Undefined if the trace has no messages at its time. */
function messagesAround(view: RunView, anomaly: Anomaly, rows: readonly number[]): Markup | undefined {
  const momentUs = shownAtUs(anomaly);
  const exchange = momentUs === undefined ? undefined : closeUp(view.traffic, momentUs);
  if (!exchange) return undefined;
  const { messages } = exchange;
  return html`<h3>Messages between the nodes</h3>
${messagesFigure(exchange, view, { calls: clientCalls(view.operations, rows, exchange), colours: messageColours(view.traffic.messages) })}
<p class="mini-actions"><button type="button" data-jump="${messages[0]?.sentUs},${messages.at(-1)?.sentUs}">Explore the messages on the timeline</button></p>`;
}

/** @param isTold whether a section above has told how it came about. The checker's steps are folded then. */
function anomalyBody(view: RunView, anomaly: Anomaly, rows: readonly number[], isTold: boolean): Markup {
  const span = anomalySpan(view, anomaly, rows);
  const ordered = [...rows].sort((a, b) => a - b);
  // Split the story. Its first steps, one per operation, go above the drawing, and the checker's conclusions go below.
  const { length } = anomaly.operations;
  const steps = length > 0 && span ? anomaly.story.slice(0, length) : anomaly.story;
  const remarks = anomaly.story.slice(steps.length);
  const list = html`<ol class="story">${steps.map((step) => html`<li>${storyStep(step)}</li>`)}</ol>`;
  const proof = isTold ? html`<details class="proof"><summary>The checker’s steps</summary>${list}</details>` : list;
  return html`${steps.length > 0 ? proof : undefined}
${span ? miniTimeline(view, anomaly, span, ordered) : undefined}
${remarks.length > 0 ? html`<ul class="remarks">${remarks.map((remark) => html`<li>${storyStep(remark)}</li>`)}</ul>` : undefined}
${span ? html`<p class="mini-actions"><button type="button" data-jump="${Math.round(span.fromUs)},${Math.round(span.toUs)}">Show on the timeline</button></p>` : undefined}`;
}

/** A step of a story. Lines after the first are quotations, such as a server's log. */
function storyStep(step: string): Markup {
  const [first, ...quoted] = step.split('\n');
  return html`${first}${quoted.length > 0 ? html`<pre class="quoted">${quoted.join('\n')}</pre>` : undefined}`;
}
