import type { CheckLabel } from '../../verdict/marks.js';
import { html, type Markup } from './markup.js';

/** The name of each verdict and caveat. It is always shown with the colour, never the colour alone. */
export const VERDICT_WORDS: Readonly<Record<CheckLabel, string>> = {
  valid: 'Valid',
  invalid: 'Invalid',
  unknown: 'Unknown',
  'not-judged': 'Not checked',
  warning: 'Warning',
};

/** `partly` is for a property that was checked only in part. */
export type Mark = CheckLabel | 'partly';

const RING = html`<circle cx="20" cy="20" r="17.5" fill="none" stroke="currentColor" stroke-width="4"/>`;
const DISC = html`<circle cx="20" cy="20" r="19.5" fill="currentColor"/>`;

const GROUNDS: Readonly<Record<Mark, Markup>> = {
  valid: DISC,
  invalid: html`<rect x="1" y="1" width="38" height="38" rx="8" fill="currentColor"/>`,
  unknown: DISC,
  'not-judged': RING,
  partly: RING,
  warning: html`<path d="M20 3L38 37H2z" fill="currentColor" stroke="currentColor" stroke-width="4" stroke-linejoin="round"/>`,
};

const SHAPES: Readonly<Record<Mark, Markup>> = {
  valid: html`<path d="M10 20.5l7 7 13.5-15" fill="none" stroke="var(--panel)" stroke-width="4.2" stroke-linecap="round" stroke-linejoin="round"/>`,
  invalid: html`<path d="M13 13l14 14M27 13L13 27" fill="none" stroke="var(--panel)" stroke-width="4.2" stroke-linecap="round"/>`,
  unknown: html`<path d="M14.5 15.6c.3-3.2 2.6-4.9 5.6-4.9 3.3 0 5.6 2 5.6 4.8 0 4.2-5.4 4.3-5.4 8.4" fill="none" stroke="var(--panel)" stroke-width="4" stroke-linecap="round"/><circle cx="20.2" cy="30" r="2.6" fill="var(--panel)"/>`,
  'not-judged': html`<path d="M12 20h16" stroke="currentColor" stroke-width="4.2" stroke-linecap="round"/>`,
  partly: html`<path d="M20 3a17 17 0 0 0 0 34z" fill="currentColor"/>`,
  warning: html`<path d="M20 13.5v11" stroke="var(--panel)" stroke-width="4.2" stroke-linecap="round"/><circle cx="20" cy="32" r="2.6" fill="var(--panel)"/>`,
};

/**
 * The mark's symbol: a disc with a tick, a square with a cross, a disc with a question mark, a ring with a dash, a half-filled ring, or a triangle
 * with an exclamation mark.
 */
export function verdictSign(mark: Mark): Markup {
  return html`<svg viewBox="0 0 40 40" aria-hidden="true">${GROUNDS[mark]}${SHAPES[mark]}</svg>`;
}

export function verdictBadge(mark: Mark, word = mark === 'partly' ? 'In part' : VERDICT_WORDS[mark]): Markup {
  const tone = mark === 'warning' || mark === 'partly' ? 'unknown' : mark === 'not-judged' ? 'muted' : undefined;
  return html`<span class="badge ${mark}"${tone && html` style="--tone: var(--${tone})"`}>${verdictSign(mark)}${word}</span>`;
}
