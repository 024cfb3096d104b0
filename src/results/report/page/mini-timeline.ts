import { count } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { stateText } from '../../words/describe-node.js';
import { describePeriod } from '../../words/describe-traitors.js';
import { formatTime, ticks } from '../axis.js';
import { faultColour } from '../fault-colours.js';
import { type AnomalyTimes, anomalyMoments, type Span } from '../run-view/anomaly-span.js';
import { outcomeOf, textOf } from '../run-view/operation-rows.js';
import type { RunView } from '../run-view/run-view.js';
import { FAINT_OPACITY, type TraitorBar, traitorBarRows } from '../traitor-strips.js';
import { labelColour } from './colours.js';
import {
  clipLabel,
  type FigureSize,
  LETTER_WIDTH,
  labelStart,
  NARROW_FIGURE,
  rowName,
  spacedAxisTimes,
  WIDE_FIGURE,
} from './figure-layout.js';
import { html, Markup } from './markup.js';
import { objectStatesStrip } from './states-strip.js';

const RIGHT = 14;
const OPERATION_ROW = 28;
const BAND_ROW = 20;
const STRIP_ROW = 16;
const MAX_OPERATIONS = 24;
const MAX_FAULTS = 6;
const WRONG_SIGN = '✗';

type Anomaly = AnomalyTimes & Pick<RunView['run']['checks'][number]['anomalies'][number], 'nodes' | 'states'>;

/**
 * The operations that prove an anomaly, the faults in force and the nodes' roles at that time, as an SVG drawing.
 *
 * @param wrong the row of the operation whose answer is wrong, if there is one
 */
export function miniTimeline(
  view: RunView,
  anomaly: Anomaly,
  span: Span,
  rows: readonly number[],
  wrong: number | undefined,
): Markup {
  const left = rows.length - MAX_OPERATIONS;
  // Of many operations, show those that lead up to the wrong one.
  const first = Math.max(0, rows.indexOf(wrong ?? -1) + 1 - MAX_OPERATIONS);
  const shown = rows.slice(first, first + MAX_OPERATIONS);
  return html`<figure class="mini panel">${[WIDE_FIGURE, NARROW_FIGURE].map((size) => draw(view, anomaly, span, { shown, wrong }, size))}
${anomaly.states && objectStatesStrip(anomaly.states)}
<figcaption>${caption(view, rows)}${wrong === undefined ? '' : ` ${WRONG_SIGN} marks the wrong answer.`}${left > 0 ? ` The timeline shows ${count(left, 'more operation')}.` : ''}</figcaption></figure>`;
}

/** The rows of the operations to draw. */
interface DrawnRows {
  readonly shown: readonly number[];
  readonly wrong: number | undefined;
}

function draw(view: RunView, anomaly: Anomaly, span: Span, { shown, wrong }: DrawnRows, size: FigureSize): Markup {
  const scale = (timeUs: number) =>
    size.gutter + ((timeUs - span.fromUs) / (span.toUs - span.fromUs)) * (size.width - size.gutter - RIGHT);
  const clamp = (timeUs: number) => Math.min(size.width - RIGHT, Math.max(size.gutter, scale(timeUs)));
  const bar = (from: number, to: number, least: number) => ({
    x: clamp(from),
    width: Math.max(least, clamp(to) - clamp(from)),
  });

  const marks = ticks(span.fromUs, span.toUs, size === WIDE_FIGURE ? 8 : 4);
  const step = (marks[1] ?? span.toUs) - (marks[0] ?? span.fromUs);
  const faults = view.faults
    .filter(({ fromUs, toUs }) => fromUs < span.toUs && toUs > span.fromUs)
    .slice(0, MAX_FAULTS);
  let y = 30;

  const faultBars = faults.map((fault) => {
    const { x, width } = bar(fault.fromUs, fault.toUs, 2);
    const top = y;
    y += BAND_ROW;
    const label = clipLabel(`${fault.kind} ${fault.description}`, size.width - size.gutter - RIGHT);
    return html`<g><title>${fault.nemesis}: ${fault.kind} ${fault.description}, ${formatTime(fault.fromUs, 1000)} to ${formatTime(fault.toUs, 1000)}. ${fault.inject.detail}</title>
<rect x="${x}" y="${top + 2}" width="${width}" height="15" rx="2" fill="var(--${faultColour(fault.kind)})" fill-opacity="0.22"/>
<text x="${labelStart(label, x + 6, size)}" y="${top + 13.5}" font-size="11.5" fill="var(--ink)">${label}</text></g>`;
  });
  const faultsLabel = faults.length > 0 ? gutterLabel(size, 'faults', 44) : undefined;
  y += faults.length > 0 ? 6 : 0;

  const nodeBands = view.nodes.map((node) => {
    const top = y;
    y += BAND_ROW;
    const bands = node.spans
      .filter(({ fromUs, toUs }) => fromUs < span.toUs && toUs > span.fromUs)
      .map(({ state, term, fromUs, toUs }) => {
        const { x, width } = bar(fromUs, toUs, 1);
        const words = stateText(view.words, state, term);
        const label = width > words.length * LETTER_WIDTH + 8 ? words : '';
        return html`<g><title>${node.id}: ${words}</title><rect x="${x}" y="${top + 2}" width="${width}" height="16" fill="var(--${state === 'unknown' ? 'faint' : state})"/><text x="${x + 6}" y="${top + 14}" font-size="11" fill="var(--${labelColour(state)})">${label}</text></g>`;
      });
    const strips = traitorBarRows(view, node.id).flatMap(({ name, strips: all }) => {
      const inSight = all.filter(({ fromUs, toUs }) => fromUs < span.toUs && (toUs ?? view.endUs) > span.fromUs);
      if (inSight.length === 0) return [];
      const rowTop = y;
      y += STRIP_ROW;
      const bars = inSight.map((strip) => stripBar(strip, bar(strip.fromUs, strip.toUs ?? view.endUs, 2), rowTop));
      return name === undefined ? bars : [gutterLabel(size, name, rowTop + 11), ...bars];
    });
    return html`${gutterLabel(size, node.id, top + 14, anomaly.nodes?.includes(node.id))}${bands}${strips}`;
  });
  y += view.nodes.length > 0 ? 10 : 0;

  const operationBars = shown.map((row) => {
    const top = y;
    y += OPERATION_ROW;
    return operationBar(view, row, row === wrong, top, size, bar);
  });
  const height = y + 8;
  const grid = spacedAxisTimes(marks, { x: scale, label: (mark) => formatTime(mark, step) }, size).map(
    (mark) =>
      html`<line x1="${scale(mark)}" x2="${scale(mark)}" y1="22" y2="${height - 4}" stroke="var(--line)"/><text x="${scale(mark)}" y="15" font-size="11.5" text-anchor="middle" fill="var(--muted)">${formatTime(mark, step)}</text>`,
  );
  const moments = anomalyMoments(anomaly, shown).map(
    (timeUs) =>
      html`<line x1="${clamp(timeUs)}" x2="${clamp(timeUs)}" y1="22" y2="${height - 4}" stroke="var(--anomaly)" stroke-width="2" stroke-dasharray="5 3"><title>${formatTime(timeUs, 1)}</title></line>`,
  );
  return html`<svg class="${size.name}" viewBox="0 0 ${size.width} ${height}" role="img" aria-label="${describe(view, { shown, wrong }, span)}">
${grid}${faultsLabel}${faultBars}${nodeBands}${operationBars}${moments}</svg>`;
}

function stripBar(strip: TraitorBar, { x, width }: { x: number; width: number }, top: number): Markup {
  const { title, labels, colour, isFaint } = strip;
  const letters = (width - 8) / LETTER_WIDTH;
  const label = labels.find(({ length }) => length <= letters) ?? '';
  return html`<g><title>${title}, ${describePeriod(strip)}</title><rect x="${x}" y="${top}" width="${Math.max(2, width - 1)}" height="13" fill="var(--${colour})" fill-opacity="${isFaint ? FAINT_OPACITY : 1}"/><text x="${x + 6}" y="${top + 10}" font-size="10.5" fill="var(--${isFaint ? 'ink' : 'on-traitor'})">${label}</text></g>`;
}

function operationBar(
  view: RunView,
  row: number,
  isWrong: boolean,
  top: number,
  size: FigureSize,
  bar: (from: number, to: number, least: number) => { x: number; width: number },
): Markup {
  const { operations } = view;
  const outcome = outcomeOf(operations, row);
  const fromUs = operations.invokeUs[row] ?? 0;
  const toUs = operations.endUs[row] ?? fromUs;
  const { x, width } = bar(fromUs, toUs, 4);
  const text = textOf(view.operations, row);
  const node = operations.words[operations.node[row] ?? 0] ?? '';
  const label = clipLabel(
    `${isWrong ? `${WRONG_SIGN} ` : ''}${text}${node === '' ? '' : ` (${node})`}`,
    size.width - size.gutter - RIGHT,
  );
  const room = label.length * LETTER_WIDTH + 16;
  const open = outcome === 'info' || outcome === 'pending';
  const end = open ? size.width - RIGHT : x + width;
  const place =
    !open && size.width - RIGHT - end > room
      ? { x: end + 7, anchor: 'start' }
      : x - size.gutter > room
        ? { x: x - 7, anchor: 'end' }
        : { x: labelStart(label, x, size), anchor: 'start', isAbove: true };
  const middle = top + (place.isAbove ? 22.5 : 13);
  return html`<g${isWrong ? html` class="wrong"` : undefined}><title>process ${operations.process[row]}: ${text}. ${formatTime(fromUs, 1)}, ${formatDuration(toUs - fromUs)}</title>
${isWrong ? html`<rect x="3" y="${top}" width="${size.width - 6}" height="${OPERATION_ROW}" rx="4" fill="var(--invalid-tint)" stroke="var(--anomaly)" stroke-width="1.5"/>` : undefined}
${gutterLabel(size, `process ${operations.process[row]}`, top + 17)}
${open ? html`<line x1="${x}" x2="${size.width - RIGHT}" y1="${middle}" y2="${middle}" stroke="var(--info)" stroke-width="3" stroke-dasharray="2 5"/>` : undefined}
<rect x="${x}" y="${top + (place.isAbove ? 19 : 6)}" width="${width}" height="${place.isAbove ? 7 : 14}" rx="2" fill="var(--${isWrong ? 'anomaly' : outcome})"/>
<text x="${place.x}" y="${top + (place.isAbove ? 14 : 17.5)}" text-anchor="${place.anchor}" font-size="12" font-family="var(--mono)" font-weight="${isWrong ? 700 : 400}" fill="var(--ink)" paint-order="stroke" stroke="var(--${isWrong ? 'invalid-tint' : 'panel'})" stroke-width="3">${label}</text></g>`;
}

function gutterLabel(size: FigureSize, text: string, y: number, emphasized = false): Markup {
  const style = emphasized ? new Markup('font-weight="700" fill="var(--anomaly)"') : new Markup('fill="var(--muted)"');
  return html`<text x="${size.gutter - 8}" y="${y}" text-anchor="end" font-size="12" ${style}>${rowName(text, size)}</text>`;
}

function describe(view: RunView, { shown, wrong }: DrawnRows, span: Span): string {
  const operations = shown.map(
    (row) =>
      `process ${view.operations.process[row]} at ${formatTime(view.operations.invokeUs[row] ?? 0, 1)}: ${textOf(view.operations, row)}${row === wrong ? ', which is wrong' : ''}`,
  );
  return `From ${formatTime(span.fromUs, 1000)} to ${formatTime(span.toUs, 1000)}. ${operations.join('. ')}`;
}

function caption({ operations, nodes }: RunView, rows: readonly number[]): string {
  if (rows.length === 0) return 'The nodes’ roles around the anomaly. The dashed line marks the anomaly.';
  const what = rows.length === 1 ? 'The operation that proves' : `The ${rows.length} operations that prove`;
  const isOpen = rows.some((row) => ['info', 'pending'].includes(outcomeOf(operations, row)));
  return `${what} the anomaly${nodes.length > 0 ? ', with the active faults and the nodes’ roles' : ''}. Each bar runs from the request to the answer.${isOpen ? ' A dashed line means that the operation may take effect later, or never.' : ''}`;
}
