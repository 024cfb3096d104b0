import { count } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { formatTime } from '../axis.js';
import { faultColour } from '../fault-colours.js';
import { messageColours } from '../messages/message-colours.js';
import type { LocalStep, Message } from '../messages/messages.js';
import type { ColourName } from '../page/colours.js';
import type { RunView } from '../run-view/run-view.js';
import { type DrawContext, SMALL_FONT, type TimelineItem, type Track } from './track.js';

const TOP = 30;
/** Where the arrow of a lost message ends, as a share of its full length. */
const LOST_AT = 0.62;
/** Arrowheads and steps are drawn only up to this many messages in view. With more, they would be clutter. */
const MAX_DETAILED = 400;
/** The hit radius of the pointer, in pixels. */
const REACH = 5;

type Arrow = readonly [fromX: number, fromY: number, toX: number, toY: number];

/** The space-time diagram: nodes are lines, and messages are arrows between them. */
export class MessageTrack implements Track {
  readonly title = 'messages';
  readonly height: number;
  private readonly rows: ReadonlyMap<string, number>;
  private readonly colours: ReadonlyMap<string, ColourName>;

  constructor(private readonly view: RunView) {
    const row = Math.max(14, Math.min(44, 132 / view.nodes.length));
    this.rows = new Map(view.nodes.map(({ id }, index) => [id, TOP + Math.round(index * row)]));
    this.height = TOP + Math.round((view.nodes.length - 1) * row) + 12;
    this.colours = messageColours(view.traffic.messages);
  }

  draw(frame: DrawContext): void {
    const { context, labels, palette, scene, left, right, x } = frame;
    const { fromUs, toUs } = scene.viewport;
    context.font = SMALL_FONT;
    context.textAlign = 'right';
    for (const [node, y] of this.rows) labels.write(node, left - 8, y + 4);
    context.beginPath();
    context.rect(left, 0, right - left, this.height);
    context.clip();
    this.drawNodes(frame);
    const inSight = this.inSight(frame);
    const isDetailed = inSight.length <= MAX_DETAILED;
    const drawn = new Set<string>();
    context.lineWidth = isDetailed ? 1.4 : 1;
    for (const message of inSight) {
      const arrow = this.arrowOf(message, x);
      // In a crowded view, arrows on the same pixels are drawn only once.
      const pixels = `${arrow[0] >> 1} ${arrow[1]} ${arrow[2] >> 1} ${arrow[3]}`;
      if (!isDetailed && drawn.has(pixels)) continue;
      drawn.add(pixels);
      context.strokeStyle = palette.color(this.colours.get(message.type) ?? 'ink');
      drawArrow(context, arrow, message.receivedUs === undefined ? 'cross' : isDetailed ? 'head' : 'none');
    }
    const pinned =
      scene.pinned?.key.startsWith('message ') && inSight.find((each) => keyOf(each) === scene.pinned?.key);
    context.fillStyle = context.strokeStyle = palette.color('ink');
    context.lineWidth = 3;
    if (pinned) drawArrow(context, this.arrowOf(pinned, x), pinned.receivedUs === undefined ? 'cross' : 'head');
    for (const { node, timeUs } of isDetailed ? this.view.traffic.steps : []) {
      if (timeUs >= fromUs && timeUs <= toUs) context.fillRect(x(timeUs) - 2, this.y(node) - 2, 5, 5);
    }
  }

  hit(x: number, y: number, frame: Pick<DrawContext, 'scene' | 'x'>): TimelineItem | undefined {
    const inSight = this.inSight(frame);
    const steps = this.view.traffic.steps.filter(
      ({ node, timeUs }) => Math.abs(this.y(node) - y) <= 3 && Math.abs(frame.x(timeUs) - x) <= 3,
    );
    if (steps[0] && inSight.length <= MAX_DETAILED) return stepsItem(steps[0], steps);
    let best: Message | undefined;
    let nearest = REACH;
    for (const message of inSight) {
      const distance = distanceTo(this.arrowOf(message, frame.x), x, y);
      if (distance < nearest) [best, nearest] = [message, distance];
    }
    return best && messageItem(best);
  }

  /**
   * Draws each node's line. It is bold where the page includes the messages, and shaded while the node is killed or
   * paused.
   */
  private drawNodes({ context, labels, palette, scene, left, right, x }: DrawContext): void {
    const { traffic, faults } = this.view;
    const band = ({ fromUs, toUs }: { fromUs: number; toUs: number }, y: number, height: number) => {
      const [from, to] = [Math.max(left, x(fromUs)), Math.min(right, x(toUs))];
      if (to > from) context.fillRect(from, y, to - from, height);
    };
    for (const [node, y] of this.rows) {
      context.fillStyle = palette.color('line');
      band(scene.viewport, y, 1);
      context.fillStyle = palette.color('muted');
      for (const span of traffic.spans) band(span, y, 1);
      context.fillStyle = palette.color('process');
      context.globalAlpha = 0.3;
      for (const fault of faults) {
        if (faultColour(fault.kind) === 'process' && fault.nodes.includes(node)) band(fault, y - 6, 13);
      }
      context.globalAlpha = 1;
    }
    if (traffic.spans.some(({ fromUs, toUs }) => fromUs <= scene.viewport.fromUs && toUs >= scene.viewport.toUs))
      return;
    context.fillStyle = palette.color('muted');
    context.textAlign = 'left';
    labels.write('Messages are shown only in the highlighted spans', left + 16, 16);
  }

  /**
   * Messages that are sent or arrive in the visible span. Those that only cross it are omitted, because the many that
   * wait for a paused node would hide the rest.
   */
  private inSight({ scene: { viewport } }: Pick<DrawContext, 'scene'>): Message[] {
    const isVisible = (timeUs: number) => timeUs >= viewport.fromUs && timeUs <= viewport.toUs;
    return this.view.traffic.messages.filter(
      ({ sentUs, receivedUs = sentUs }) => isVisible(sentUs) || isVisible(receivedUs),
    );
  }

  private arrowOf({ from, to, sentUs, receivedUs }: Message, x: DrawContext['x']): Arrow {
    const [fromX, fromY] = [x(sentUs), this.y(from)];
    return receivedUs === undefined
      ? [fromX, fromY, fromX + 8, fromY + (this.y(to) - fromY) * LOST_AT]
      : [fromX, fromY, x(receivedUs), this.y(to)];
  }

  private y(node: string): number {
    return this.rows.get(node) ?? TOP;
  }
}

function drawArrow(
  context: CanvasRenderingContext2D,
  [fromX, fromY, x, y]: Arrow,
  end: 'head' | 'cross' | 'none',
): void {
  context.beginPath();
  context.moveTo(fromX, fromY);
  context.lineTo(x, y);
  const angle = Math.atan2(y - fromY, x - fromX);
  for (const side of [-1, 1]) {
    if (end === 'cross') {
      context.moveTo(x - 3.5, y - 3.5 * side);
      context.lineTo(x + 3.5, y + 3.5 * side);
    } else if (end === 'head') {
      context.moveTo(x, y);
      context.lineTo(x - 8 * Math.cos(angle + 0.4 * side), y - 8 * Math.sin(angle + 0.4 * side));
    }
  }
  context.stroke();
}

function distanceTo([fromX, fromY, toX, toY]: Arrow, x: number, y: number): number {
  const [wide, tall] = [toX - fromX, toY - fromY];
  const share = Math.max(0, Math.min(1, ((x - fromX) * wide + (y - fromY) * tall) / (wide ** 2 + tall ** 2 || 1)));
  return Math.hypot(fromX + share * wide - x, fromY + share * tall - y);
}

function keyOf({ from, to, sentUs, content }: Pick<Message, 'from' | 'to' | 'sentUs' | 'content'>): string {
  return `message ${from} ${to} ${sentUs} ${content}`;
}

export function messageItem({ from, to, type, content, sentUs, receivedUs }: Message): TimelineItem {
  return {
    key: keyOf({ from, to, sentUs, content }),
    title: `${type} from ${from} to ${to}`,
    rows: [
      ['sent', formatTime(sentUs, 1)],
      ['arrived', receivedUs === undefined ? 'no' : `after ${formatDuration(receivedUs - sentUs)}`],
      ['content', content],
    ],
    fromUs: sentUs,
    toUs: receivedUs ?? sentUs,
    momentUs: sentUs,
  };
}

/** The tooltip of a dot. It lists several steps, because a node often takes several at the same instant. */
export function stepsItem({ node, timeUs }: LocalStep, steps: readonly LocalStep[]): TimelineItem {
  return {
    key: `steps ${node} ${timeUs}`,
    title: `${node} at ${formatTime(timeUs, 1)}: ${count(steps.length, 'step')}`,
    rows: steps.slice(0, 8).map(({ name, content }) => [name, content]),
    fromUs: timeUs,
    toUs: timeUs,
    momentUs: timeUs,
  };
}
