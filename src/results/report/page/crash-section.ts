import { isFrame, ownFrameIn } from '../../../core/history/stack-frames.js';
import { showTime } from '../../../core/kernel/units.js';
import { mainCrashOf } from '../run-view/crash-log.js';
import { anomalyKey } from '../run-view/item-keys.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';

/** What a node logged as it crashed, with its panic marked and its own innermost frame in bold. */
export function crashSection(view: RunView): Markup | undefined {
  const { run, crashLog } = view;
  const anomaly = mainCrashOf(run)?.anomaly;
  if (anomaly === undefined || crashLog === undefined) return undefined;
  const { node, before, reason, after } = crashLog;
  const { fromUs = 0, story } = anomaly;
  const own = ownFrameIn([...before, reason, ...after]);
  const isOwn = (line: string) =>
    own !== undefined && isFrame(line) && line.replace(/\(\*?(\w+)\)/, '$1').includes(own);
  const frame = after.findIndex(isOwn);
  // The first step lists faults, and the last one has the log.
  const remarks = story.slice(1, -1);
  return html`<section id="crash" aria-labelledby="crash-heading">
<h2 id="crash-heading">The log of ${node} as it crashed <span class="kind">${showTime(fromUs)}</span></h2>
<pre class="crash panel" tabindex="0" role="group" aria-label="The log of ${node}">${before.map((line) => html`<span>${line}</span>`)}<mark>${reason}</mark>${after.map((line, at) => (at === frame ? html`<b>${line}</b>` : html`<span>${line}</span>`))}</pre>
${remarks.map((remark) => html`<p>${remark}</p>`)}
<p class="mini-actions"><button type="button" data-select="${anomalyKey(view, anomaly)}">Show all logs on the timeline</button></p>
</section>`;
}
