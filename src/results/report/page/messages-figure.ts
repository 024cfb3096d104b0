import { groupBy } from '../../../core/kernel/maps.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { formatTime } from '../axis.js';
import { faultColour } from '../fault-colours.js';
import { gaplessScale } from '../messages/gapless-scale.js';
import type { ClientCall, LocalStep, Message, MessageWindow } from '../messages/messages.js';
import type { RunView } from '../run-view/run-view.js';
import type { ColourName } from './colours.js';
import { clipLabel, type FigureSize, LETTER_WIDTH, rowName, spacedAxisTimes } from './figure-layout.js';
import { html, type Markup } from './markup.js';

const RIGHT = 12;
const MARGIN = 16;
/** The minimum distance between two time labels above the drawing. */
const MARK_ROOM = 50;
const TOP = 44;
const ROW = 58;
const CLIENT_ROW = 36;
/** How many steps one dot lists at most. */
const MAX_STEPS = 8;
/** Where the arrow of a lost message ends, as a share of its full length. */
const LOST_AT = 0.62;

interface Drawing {
  readonly size: FigureSize;
  readonly exchange: MessageWindow;
  /** Operations to draw below the nodes. Each has a row of its own, so that their labels cannot overlap. */
  readonly calls: readonly ClientCall[];
}

type Cluster = Pick<RunView, 'nodes' | 'faults'>;
type Colours = ReadonlyMap<string, ColourName>;

/** The messages around an anomaly: nodes and clients are lines, time runs to the right, and each arrow is a message. */
export function messagesFigure(drawings: readonly Drawing[], cluster: Cluster, colours: Colours): Markup {
  const drawn = drawings.map((each) => draw(each, cluster, colours));
  return html`<figure class="mini panel">${drawn.map(({ svg }) => svg)}
<figcaption>${drawn[0]?.legend}<br>The dashed line marks the anomaly. Idle time is compressed. A cross is a lost message, and a dot is a protocol step. A dotted arrow is a client’s request or its answer. A node’s line is shaded while the node was killed, paused or without power. Point at an arrow or a dot to see its content.</figcaption></figure>`;
}

function draw(
  { size, exchange, calls }: Drawing,
  { nodes, faults }: Cluster,
  colours: Colours,
): Record<'svg' | 'legend', Markup> {
  const { momentUs, messages, steps } = exchange;
  const times = [
    momentUs,
    ...messages.flatMap(({ sentUs, receivedUs = sentUs }) => [sentUs, receivedUs]),
    ...steps.map(({ timeUs }) => timeUs),
  ];
  const [fromUs, toUs] = [Math.min(...times), Math.max(...times)];
  const isShown = (timeUs: number) => timeUs >= fromUs && timeUs <= toUs;
  times.push(...calls.flatMap(({ invokeUs, endUs }) => [invokeUs, endUs]).filter(isShown));
  const place = gaplessScale(times);
  const x = (timeUs: number) =>
    Math.round(size.gutter + MARGIN + place(timeUs) * (size.width - size.gutter - 2 * MARGIN - RIGHT));
  const rows = new Map(nodes.map(({ id }, index) => [id, TOP + index * ROW]));
  const lastNodeY = TOP + (nodes.length - 1) * ROW;
  const callY = (index: number) => lastNodeY + ROW + index * CLIENT_ROW;
  const y = (node: string) => rows.get(node) ?? TOP;
  const height = (calls.length > 0 ? callY(calls.length - 1) : lastNodeY) + 30;

  const types = [...new Set(messages.map(({ type }) => type))];
  const colourOf = (type: string) => colours.get(type) ?? 'ink';
  const held = faults.filter(
    (fault) => faultColour(fault.kind) === 'process' && fault.fromUs < toUs && fault.toUs > fromUs,
  );
  const lines = [...rows.keys()].map((id) => {
    const bars = held
      .filter((fault) => fault.nodes.includes(id))
      .map((fault) => {
        const from = x(Math.max(fault.fromUs, fromUs));
        const width = x(Math.min(fault.toUs, toUs)) - from;
        return html`<rect x="${from}" y="${y(id) - 8}" width="${width}" height="16" fill="var(--process)" fill-opacity="0.3"><title>${fault.kind} ${fault.description}</title></rect>`;
      });
    return html`${rowLine(id, y(id), size)}${bars}`;
  });
  const cuts = faults.filter((fault) => fault.kind === 'cut' && fault.fromUs < toUs && fault.toUs > fromUs);
  const shades = cuts.map(
    (cut) =>
      html`<rect x="${x(cut.fromUs)}" y="${TOP - 16}" width="${x(cut.toUs) - x(cut.fromUs)}" height="${lastNodeY - TOP + 32}" fill="var(--cut)" fill-opacity="0.13"><title>cut ${cut.description}</title></rect>`,
  );
  const grid = spacedAxisTimes(times, { x, label: (mark) => formatTime(mark, 1000), room: MARK_ROOM }, size).map(
    (mark) =>
      html`<line x1="${x(mark)}" x2="${x(mark)}" y1="22" y2="${height - 4}" stroke="var(--line)"/><text x="${x(mark)}" y="15" font-size="11.5" text-anchor="middle" fill="var(--muted)">${formatTime(mark, 1000)}</text>`,
  );
  const arrows = messages.map((message) => {
    const colour = colourOf(message.type);
    const start = { x: x(message.sentUs), y: y(message.from) };
    const isLost = message.receivedUs === undefined;
    const way = y(message.to) - start.y;
    const end = isLost
      ? { x: start.x + 14, y: Math.round(start.y + way * LOST_AT) }
      : { x: x(message.receivedUs ?? message.sentUs), y: y(message.to) };
    return html`<g stroke="var(--${colour})" fill="var(--${colour})"><title>${titleOf(message)}</title>
<line x1="${start.x}" y1="${start.y}" x2="${end.x}" y2="${end.y}" stroke-width="1.6"/><line x1="${start.x}" y1="${start.y}" x2="${end.x}" y2="${end.y}" stroke-width="9" stroke-opacity="0"/>${isLost ? cross(end) : head(start, end)}</g>`;
  });
  // Steps at the same spot share one dot, because only the topmost of several dots could show its tooltip.
  const spots = groupBy(steps, (step) => `${x(step.timeUs)} ${y(step.node)}`);
  const dots = [...spots].map(
    ([spot, together]) =>
      html`<circle transform="translate(${spot})" r="3.4" fill="var(--ink)"><title>${stepsTitle(together)}</title></circle>`,
  );
  const keys = types.map(
    (type) => html`<span class="nowrap"><span style="color: var(--${colourOf(type)})">▬</span> ${type}</span> `,
  );
  const lost = messages.filter(({ receivedUs }) => receivedUs === undefined).length;
  const svg = html`<svg class="${size.name}" viewBox="0 0 ${size.width} ${height}" role="img" aria-label="${messages.length} messages in ${formatDuration(toUs - fromUs)}, of which ${lost} did not arrive">
${shades}${grid}${lines}${calls.map((call, index) => clientCall(call, callY(index), { x, rows, isShown, size }))}${arrows}${dots}
<line x1="${x(momentUs)}" x2="${x(momentUs)}" y1="22" y2="${height - 4}" stroke="var(--anomaly)" stroke-width="2" stroke-dasharray="5 3"><title>${formatTime(momentUs, 1)}</title></line></svg>`;
  const legend = html`${keys}${cuts.map(({ description }) => html`<span><span style="color: var(--cut)">▒</span> cut ${description}</span> `)}`;
  return { svg, legend };
}

function rowLine(name: string, y: number, size: FigureSize): Markup {
  return html`<text x="${size.gutter - 8}" y="${y + 4}" text-anchor="end" font-size="12" fill="var(--ink)">${rowName(name, size)}</text>
<line x1="${size.gutter}" x2="${size.width - RIGHT}" y1="${y}" y2="${y}" stroke="var(--muted)" stroke-width="1.2"/>`;
}

interface Layout {
  readonly size: FigureSize;
  x(timeUs: number): number;
  readonly rows: ReadonlyMap<string, number>;
  isShown(timeUs: number): boolean;
}

/**
 * Draws an operation as a bar on its client's line. The arrows are vertical, because a history does not say when the
 * node saw the request.
 */
function clientCall(
  { client, node, invokeUs, endUs, isAnswered, text, proves }: ClientCall,
  y: number,
  { x, rows, isShown, size }: Layout,
): Markup {
  const nodeY = rows.get(node);
  const arrow = (timeUs: number, fromY: number | undefined, toY: number | undefined) => {
    if (fromY === undefined || toY === undefined || !isShown(timeUs)) return undefined;
    const at = x(timeUs);
    return html`<path d="M${at} ${fromY}V${toY}" stroke-width="1.4" stroke-dasharray="2 3"/>${head({ x: at, y: fromY }, { x: at, y: toY })}`;
  };
  const colour = proves ? 'anomaly' : 'muted';
  const label = clipLabel(text, 32 * LETTER_WIDTH);
  // The label ends with the bar, because the arrows of later operations cross this row further right.
  const labelX = Math.round(Math.max(size.gutter, x(endUs) - 4 - label.length * LETTER_WIDTH));
  return html`${rowLine(client, y, size)}<g stroke="var(--${colour})" fill="var(--${colour})"><title>${formatTime(invokeUs, 1)} to ${formatTime(endUs, 1)}: ${client} ${text}</title>
<rect x="${x(invokeUs)}" y="${y - 3}" width="${Math.max(2, x(endUs) - x(invokeUs))}" height="6"/>${arrow(invokeUs, y, nodeY)}${isAnswered ? arrow(endUs, nodeY, y) : undefined}
<text x="${labelX}" y="${y + 18}" font-size="12" font-family="var(--mono)" stroke="none" fill="var(--ink)">${label}</text></g>`;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

function titleOf({ from, to, sentUs, receivedUs, content }: Message): string {
  const arrived = receivedUs === undefined ? 'did not arrive' : `arrived after ${formatDuration(receivedUs - sentUs)}`;
  return `${formatTime(sentUs, 1)}: ${from} to ${to}, ${arrived}. ${content}`;
}

function stepsTitle(steps: readonly LocalStep[]): string {
  const told = steps
    .slice(0, MAX_STEPS)
    .map(({ node, timeUs, name, content }) => `${formatTime(timeUs, 1)}: ${node} ${name} ${content}`);
  return [...told, ...(steps.length > MAX_STEPS ? [`and ${steps.length - MAX_STEPS} more`] : [])].join('\n');
}

/** The head of an arrow from `start` to `end`. */
function head(start: Point, end: Point): Markup {
  const angle = Math.atan2(end.y - start.y, end.x - start.x);
  const corner = (turn: number) =>
    `${(end.x - 9 * Math.cos(angle + turn)).toFixed(1)},${(end.y - 9 * Math.sin(angle + turn)).toFixed(1)}`;
  return html`<polygon points="${end.x},${end.y} ${corner(0.36)} ${corner(-0.36)}" stroke="none"/>`;
}

function cross({ x, y }: Point): Markup {
  return html`<path d="M${x - 5} ${y - 5}l10 10M${x + 5} ${y - 5}l-10 10" stroke-width="2.2" fill="none"/>`;
}
