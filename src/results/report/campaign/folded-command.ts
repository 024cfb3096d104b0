import { commandWords } from '../page/command-words.js';
import { html, type Markup } from '../page/markup.js';

/** A command that the reader unfolds when it is needed. That of a drawn run can fill several lines. */
export function foldedCommand(label: string, command: string): Markup {
  return html`<details><summary class="checkfacts">${label}</summary><code class="pick">${commandWords(command)}</code></details>`;
}
