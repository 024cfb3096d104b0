import type { RunRecord } from '../../store/run-record.js';
import { html, type Markup } from './markup.js';

/** The known bug of a run, as a diff of the correct source. */
export function mutantDiff({ name, summary, origin, patch }: NonNullable<RunRecord['mutant']>): Markup {
  const lines = patch.split('\n').map((line) => html`${diffLine(line)}\n`);
  return html`<details class="known-bug"><summary>The known bug <code>${name}</code>: ${summary}</summary>
<p>Origin: ${origin}. <code>tookEffect()</code> counts how often the bug is triggered, and always returns true.</p>
<pre tabindex="0" role="group" aria-label="The bug as a diff">${lines}</pre></details>`;
}

function diffLine(line: string): Markup {
  if (line.startsWith('--- ')) return html`<b>${line}</b>`;
  if (line.startsWith('-')) return html`<del>${line}</del>`;
  return line.startsWith('+') ? html`<ins>${line}</ins>` : html`${line}`;
}
