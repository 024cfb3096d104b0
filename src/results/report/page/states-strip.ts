import type { RunRecord } from '../../store/run-record.js';
import { formatTime } from '../axis.js';
import { html, type Markup } from './markup.js';

type States = NonNullable<RunRecord['checks'][number]['anomalies'][number]['states']>;

/** The maximum number of changes to draw. The last ones explain the violation. */
const MAX_CHANGES = 5;

/**
 * Shows the object's state after each operation that changed it, and then the answer that no order of the operations
 * explains.
 */
export function objectStatesStrip({ object, before, steps, refused }: States): Markup {
  const changes = steps.filter(({ state }, index) => state !== (steps[index - 1]?.state ?? before));
  const shown = changes.slice(-MAX_CHANGES);
  const first = changes.at(-MAX_CHANGES - 1)?.state ?? before;
  const by = ({ operation, process, atUs }: States['refused']) =>
    html`<span class="by"><code>${operation}</code><small>process ${process}, ${formatTime(atUs, 1000)}</small></span>`;
  return html`<div class="states"><p>This order of operations explains every answer before ${formatTime(refused.atUs, 1000)}. The boxes show the value of ${object}:</p>
<ol><li><code class="held">${first}</code></li>
${shown.map((step) => html`<li>${by(step)}<code class="held">${step.state}</code></li>`)}
<li class="refused">${by(refused)}<b class="held">✗ no order allows this</b></li></ol></div>`;
}
