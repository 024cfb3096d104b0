import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';

/** What led to the violation, from the start of the cluster on. Undefined unless the run has a story. */
export function storySection({ run }: RunView): Markup | undefined {
  if (run.story === undefined) return undefined;
  return html`<section id="story" aria-labelledby="story-heading">
<h2 id="story-heading">How it happened</h2>
<ol class="story">${run.story.map((event) => html`<li>${event}</li>`)}</ol>
</section>`;
}
