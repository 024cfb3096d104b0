import { type Fragment, html } from './markup.js';

/** Renders a command so that lines break between its words, not after the dashes of an option. */
export function commandWords(command: string): Fragment {
  return command
    .split(/(--[\w-]+)/)
    .map((part, index) => (index % 2 === 1 ? html`<span class="nowrap">${part}</span>` : part));
}
