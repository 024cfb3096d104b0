import { type Fragment, html, type Markup } from './markup.js';

interface Fold {
  readonly id: string;
  readonly title: string;
  /** A few words beside the title, which often save opening the section. */
  readonly gist: Fragment;
  readonly isOpen?: boolean;
}

/** A section below the timeline, collapsed to one line. */
export function foldedSection({ id, title, gist, isOpen }: Fold, body: Fragment): Markup {
  return html`<section id="${id}" class="folded"><details class="fold"${isOpen ? html` open` : undefined}><summary><h2>${title}</h2> <span class="gist">${gist}</span></summary>
${body}</details></section>`;
}
