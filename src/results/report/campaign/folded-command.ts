import { commandWords } from '../page/command-words.js';
import { html, type Markup } from '../page/markup.js';

/** A command in a collapsed block, because the command of a random run can fill several lines. */
export function foldedCommand(label: string, command: string): Markup {
  return html`<details><summary class="checkfacts">${label}</summary>${selectable(label, command)}</details>`;
}

/** A short command under its label. */
export function labelledCommand(label: string, command: string): Markup {
  return html`<div class="checkfacts" aria-hidden="true">${label}</div>${selectable(label, command)}`;
}

function selectable(label: string, command: string): Markup {
  return html`<code class="pick" tabindex="0" role="group" aria-label="${label}">${commandWords(command)}</code>`;
}
