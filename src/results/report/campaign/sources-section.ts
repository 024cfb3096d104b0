import { count, grouped } from '../../../core/kernel/count.js';
import { formatDuration, usFromMs } from '../../../core/kernel/units.js';
import type { SourceRow } from '../../words/describe-sources.js';
import { html, type Markup } from '../page/markup.js';
import { foldedSection, type Section } from '../page/section.js';

export const SOURCES_HEADING = 'Where the episodes came from';

/** What each source of episodes cost and yielded, and what it never tried. */
export function episodeSourcesSection(sources: readonly SourceRow[] | undefined): Section | undefined {
  if (!sources) return undefined;
  const totalMs = sources.reduce((sum, { wallMs }) => sum + wallMs, 0) || 1;
  const timeOf = (ms: number): string => `${formatDuration(usFromMs(ms))} (${Math.round((100 * ms) / totalMs)} %)`;
  const rows = sources.map(
    ({ name, episodes, wallMs, newCoverage, finds, neverTried }) => html`<tr><th scope="row" class="nowrap">${name}</th>
<td class="number" data-label="episodes">${grouped(episodes)}</td>
<td class="number nowrap" data-label="time">${episodes === 0 ? '–' : timeOf(wallMs)}</td>
<td class="number" data-label="new coverage">${grouped(newCoverage)}</td>
<td data-label="found first">${finds.join('; ') || '–'}</td>
<td data-label="never tried">${listed(neverTried)}</td></tr>`,
  );
  const gist = `${grouped(sources.filter(({ episodes }) => episodes > 0).length)} of ${count(sources.length, 'source')} used`;
  return foldedSection(
    { id: 'sources', title: SOURCES_HEADING, gist },
    html`<p class="lede">New coverage counts the functions, kinds of log line and situations of Raft that a source reached first. A failure counts for the episode in which it showed, although an earlier one may have caused it.</p>
<table class="stack"><thead><tr><th scope="col">Source</th><th scope="col" class="number">Episodes</th><th scope="col" class="number">Time</th><th scope="col" class="number">New coverage</th><th scope="col">Found first</th><th scope="col">Never tried</th></tr></thead><tbody>${rows}</tbody></table>`,
  );
}

/** A longer list is folded. */
const MOST_SHOWN = 4;

function listed(scenarios: readonly string[]): Markup | string {
  if (scenarios.length <= MOST_SHOWN) return scenarios.join('; ') || '–';
  return html`<details><summary>${count(scenarios.length, 'scenario')}</summary><ul>${scenarios.map((name) => html`<li>${name}</li>`)}</ul></details>`;
}
