import { grouped } from '../../../core/kernel/count.js';
import { formatDuration, usFromMs } from '../../../core/kernel/units.js';
import type { NightlyResult, NightProgress } from '../../store/bugs.js';
import { describeMoment } from '../../words/describe-bugs.js';
import {
  describeProgress,
  describeRunTime,
  describeSlowdown,
  NIGHTLY_TIMES,
  slowdownOf,
} from '../../words/describe-nights.js';
import { html, Markup } from '../page/markup.js';
import { verdictBadge } from '../page/verdict-badge.js';

interface Plot {
  readonly title: string;
  readonly of: (progress: NightProgress) => number | undefined;
  readonly shown: (value: number) => string;
  /** The top of its scale. Default: its largest value. */
  readonly top?: (progress: NightProgress) => number | undefined;
  readonly time?: keyof typeof NIGHTLY_TIMES;
}

const asTime = (ms: number): string => formatDuration(usFromMs(ms));

// biome-ignore format: a table
const PLOTS: readonly Plot[] = [
  { title: 'Scenarios tried',             of: (night) => night.scenarios?.tried, shown: grouped, top: (night) => night.scenarios?.of },
  { title: 'Functions reached',           of: (night) => night.functions || undefined,  shown: grouped },
  { title: 'Protocol situations reached', of: (night) => night.situations || undefined, shown: grouped },
  { title: 'Time since something new',    of: (night) => night.sinceNewMs, shown: describeRunTime },
  { title: 'Time for the untried rest',   of: (night) => night.restMs,     shown: describeRunTime },
  { title: 'Time to replace a leader',    of: (night) => night.electionMs, shown: asTime, time: 'electionMs' },
  { title: 'Time to serve after faults',  of: (night) => night.recoveryMs, shown: asTime, time: 'recoveryMs' },
];

const SIZE = { width: 240, height: 64, margin: 5 } as const;

const STYLE = new Markup(`<style>
.plots { display: grid; grid-template-columns: repeat(auto-fill, minmax(220px, 1fr)); gap: 16px 24px; margin: 10px 0 16px; }
.plots figure { margin: 0; padding: 0; border: 0; color: var(--accent); }
.plots figure.slower { color: var(--unknown); }
.plots figcaption { margin: 0; color: var(--muted); font-size: 13px; }
.plots figcaption b { display: block; color: var(--ink); font-size: 16px; }
.plots svg { display: block; width: 100%; border-bottom: 1px solid var(--line); }
.plots polyline { fill: none; stroke: currentColor; stroke-width: 2; stroke-linejoin: round; }
.plots circle { fill: currentColor; }
.lost { overflow-wrap: anywhere; }
</style>`);

/** How far the nights have come, what they no longer reach, and what has become slower. Undefined without a memory. */
export function progressPart(all: readonly NightlyResult[]): Markup | undefined {
  const nights = all.filter(({ progress }) => progress);
  const last = nights.at(-1)?.progress;
  if (!last) return undefined;
  const slowdowns = (Object.keys(NIGHTLY_TIMES) as (keyof typeof NIGHTLY_TIMES)[]).map((time) => {
    const slowdown = slowdownOf(nights, time);
    return (
      slowdown &&
      html`<p>${verdictBadge('warning', 'Slower')} Since the night ${describeMoment(slowdown.since)}, ${describeSlowdown(slowdown, time)}.</p>`
    );
  });
  return html`${STYLE}<p>${describeProgress(last)}</p>
<div class="plots">${PLOTS.map((plot) => figureOf(plot, nights))}</div>${slowdowns}${lostPart(last)}`;
}

/** Each night is a dot, oldest first. The scale begins at 0. A single value gets no chart. */
function figureOf({ title, of, shown, top, time }: Plot, nights: readonly NightlyResult[]): Markup | undefined {
  const { width, height, margin } = SIZE;
  const values = nights.flatMap((night, index) => {
    const value = night.progress && of(night.progress);
    return value === undefined ? [] : { night, index, value };
  });
  const latest = values.at(-1);
  if (!latest) return undefined;
  const all = latest.night.progress && top?.(latest.night.progress);
  const most = Math.max(1, all ?? 0, ...values.map(({ value }) => value));
  const dots = values.map(({ night, index, value }) => ({
    x: (margin + ((width - 2 * margin) * index) / Math.max(1, nights.length - 1)).toFixed(1),
    y: (height - margin - ((height - 2 * margin) * value) / most).toFixed(1),
    label: `${shown(value)} ${describeMoment(night)}`,
  }));
  const chart = html`<svg viewBox="0 0 ${width} ${height}" role="img" aria-label="${title}, by night: ${values.map(({ value }) => shown(value)).join(', ')}">
<polyline points="${dots.map(({ x, y }) => `${x},${y}`).join(' ')}"/>
${dots.map(({ x, y, label }) => html`<circle cx="${x}" cy="${y}" r="2.5"><title>${label}</title></circle>`)}</svg>`;
  return html`<figure${time && slowdownOf(nights, time) ? html` class="slower"` : ''}><figcaption>${title} <b>${shown(latest.value)}${all ? ` of ${shown(all)}` : ''}</b></figcaption>
${dots.length > 1 ? chart : undefined}</figure>`;
}

function lostPart({ lost }: NightProgress): Markup | undefined {
  if (!lost) return undefined;
  const more = lost.count - lost.names.length;
  return html`<p>${verdictBadge('warning', 'No longer reached')} Three or more earlier nights reached these, and the last three did not. A change of the program or the adapter may keep the hunt from them. Short nights also miss what is rare.</p>
<ul class="lost mono">${lost.names.map((name) => html`<li>${name}</li>`)}${more > 0 ? html`<li>and ${grouped(more)} more</li>` : ''}</ul>`;
}
