import { type Fragment, html, Markup } from './markup.js';

/** A section of a page, which the page's contents can list. */
export class Section extends Markup {
  /** @param link the URL that leads to the section, and opens it if it is folded */
  constructor(
    { text }: Markup,
    readonly title: string,
    readonly link: string,
  ) {
    super(text);
  }
}

export interface Heading {
  readonly id: string;
  readonly title: string;
}

interface Fold extends Heading {
  /** A few words beside the title, which often save opening the section. */
  readonly gist: Fragment;
  readonly isOpen?: boolean;
}

export function plainSection({ id, title }: Heading, body: Fragment): Section {
  return new Section(html`<section id="${id}"><h2>${title}</h2>${body}</section>`, title, `#${id}`);
}

/** A section that is collapsed to one line. */
export function foldedSection({ id, title, gist, isOpen }: Fold, body: Fragment): Section {
  const link = linkIntoFold(id);
  return new Section(
    html`<section id="${id}" class="folded"><details class="fold"${isOpen ? html` open` : undefined}><summary><h2>${title}</h2> <span class="gist">${gist}</span></summary>
<div id="${link.slice(1)}">${body}</div></details></section>`,
    title,
    link,
  );
}

/** A browser opens a `details` element without a script if a link leads to something inside it. */
export function linkIntoFold(id: string): string {
  return `#${id}-details`;
}

/** The contents, and then the sections. */
export function mainWithContents(all: readonly (Section | undefined)[]): Markup {
  const sections = all.filter((section) => section !== undefined);
  return html`<nav class="contents" aria-label="Contents"><ul class="column">${sections.map(({ title, link }) => html`<li><a href="${link}">${title}</a></li>`)}</ul></nav>
<main class="column">${sections.map((section) => html`${section}\n`)}</main>`;
}
