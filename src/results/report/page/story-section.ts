import { debugCommand } from '../debug-command.js';
import { stepKey } from '../run-view/item-keys.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { showInTimelineButton } from './show-button.js';

/** What led to the violation, from the start of the cluster on. Undefined unless the run has a story. */
export function storySection({ run }: RunView): Markup | undefined {
  const { story } = run;
  if (story === undefined) return undefined;
  const debug = debugCommand(run);
  const steps = story.map((step, at) => {
    const command = debug && `${debug} --at step:${at + 1}`;
    const copy = command
      ? html`<button type="button" class="small" data-copy="${command}" title="${command}" aria-live="polite">Copy debug command</button>`
      : undefined;
    return html`<li${at === story.length - 1 ? html` class="failure"` : undefined}><p>${step} ${showInTimelineButton(stepKey(at))}</p>${copy}</li>`;
  });
  return html`<section id="story" aria-labelledby="story-heading">
<h2 id="story-heading">How it happened</h2>
<ol class="story steps">${steps}</ol>
</section>`;
}
