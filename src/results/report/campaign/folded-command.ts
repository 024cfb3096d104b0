import { commandWords } from '../page/command-words.js';
import { html, type Markup } from '../page/markup.js';

/** A command in a collapsed block, because the command of a random run can fill several lines. */
export function foldedCommand(label: string, command: string): Markup {
  return html`<details><summary class="checkfacts">${label}</summary><code class="pick">${commandWords(command)}</code></details>`;
}
