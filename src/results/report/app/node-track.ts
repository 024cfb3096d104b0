import type { NodeWords } from '../../../core/contracts/node-words.js';
import { spanIncludes } from '../../../core/history/twins.js';
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { stateLabels, stateText } from '../../words/describe-node.js';
import { formatTime } from '../axis.js';
import { labelColour } from '../page/colours.js';
import type { NodeView, RunView } from '../run-view/run-view.js';
import { FAINT_OPACITY, type TraitorBarRow, traitorBarRows } from '../traitor-strips.js';
import { nodeColour } from './palette.js';
import { type DrawContext, FONT, fitText, SMALL_FONT, type TimelineItem, type Track } from './track.js';

/** Position of the strips, below the node's role. */
const STRIPS_TOP = 19;
const STRIP_HEIGHT = 14;
const STRIP_ROW = STRIP_HEIGHT + 1;

/** One node: its role and term over time. Below them: when it was a traitor, its twin, and which twins it heard. */
export class NodeTrack implements Track {
  readonly height: number;
  readonly title: string;
  private readonly words: NodeWords;
  private readonly rows: readonly TraitorBarRow[];

  constructor(
    private readonly node: NodeView,
    private readonly index: number,
    private readonly view: RunView,
  ) {
    this.title = node.id;
    this.words = view.words;
    this.rows = traitorBarRows(view, node.id);
    this.height = STRIPS_TOP + this.rows.length * STRIP_ROW + 1;
  }

  draw(frame: DrawContext): void {
    this.drawStates(frame);
    for (const [index, row] of this.rows.entries()) this.drawStrips(frame, row, STRIPS_TOP + index * STRIP_ROW);
  }

  private drawStates({ context, labels, palette, left, right, x }: DrawContext): void {
    context.font = SMALL_FONT;
    context.textAlign = 'left';
    for (const { state, term, fromUs, toUs } of this.node.spans) {
      const from = Math.max(left, x(fromUs));
      const to = Math.min(right, x(toUs));
      if (to < left || from > right) continue;
      const width = Math.max(0.8, to - from);
      context.fillStyle = palette.color(state === 'unknown' ? 'faint' : state);
      context.fillRect(from, 2, width, 16);
      if (width < 26) continue;
      context.fillStyle = palette.color(labelColour(state));
      const words = stateLabels(this.words, state, term).find((each) => context.measureText(each).width < width - 9);
      if (words !== undefined) labels.write(words, from + 5, 14);
    }
    context.fillStyle = palette.color(nodeColour(this.index));
    context.fillRect(left - 5, 4, 3, this.height - 8);
  }

  private drawStrips(
    { context, labels, palette, left, right, x }: DrawContext,
    { name, strips }: TraitorBarRow,
    top: number,
  ): void {
    context.font = FONT;
    context.fillStyle = palette.color('muted');
    if (name !== undefined) labels.write(name, 10, top + 11);
    context.font = SMALL_FONT;
    for (const { fromUs, toUs, labels: texts, colour, isFaint } of strips) {
      const from = Math.max(left, x(fromUs));
      const to = Math.min(right, x(toUs ?? this.view.endUs));
      if (to < left || from > right) continue;
      // A gap shows where the sides change.
      const width = Math.max(2, to - from - 1);
      context.globalAlpha = isFaint ? FAINT_OPACITY : 1;
      context.fillStyle = palette.color(colour);
      context.fillRect(from, top, width, STRIP_HEIGHT);
      context.globalAlpha = 1;
      context.fillStyle = palette.color(isFaint ? 'ink' : 'on-traitor');
      const label = texts.find((each) => context.measureText(each).width < width - 9);
      labels.write(label ?? fitText(context, texts.at(-1) ?? '', width - 9), from + 5, top + 10.5);
    }
  }

  hit(
    x: number,
    y: number,
    _frame: Pick<DrawContext, 'scene' | 'x'>,
    timeAt: (x: number) => number,
  ): TimelineItem | undefined {
    const time = timeAt(x);
    const strip = this.rows[Math.floor((y - STRIPS_TOP) / STRIP_ROW)]?.strips.findLast((each) =>
      spanIncludes(each, time),
    );
    if (!strip) return this.hitOfState(time);
    const { title, details, fromUs, toUs } = strip;
    return { key: `${title} ${fromUs}`, title, rows: details, fromUs, toUs: toUs ?? this.view.endUs };
  }

  private hitOfState(time: number): TimelineItem | undefined {
    const span = this.node.spans.find(({ fromUs, toUs }) => fromUs <= time && time < toUs);
    if (!span) return undefined;
    const commit = valueAt(this.node.commit.timeUs, this.node.commit.index, time);
    return {
      key: `node ${this.node.id} ${span.fromUs}`,
      title: `${this.node.id}: ${span.state === 'down' ? 'does not answer' : stateText(this.words, span.state)}`,
      rows: [
        ...(span.term === undefined ? [] : ([[this.words.term, String(span.term)]] as const)),
        ['from', formatTime(span.fromUs, 1000)],
        ['to', formatTime(span.toUs, 1000)],
        ...(commit === undefined ? [] : ([[`${this.words.progress} here`, commit.toLocaleString('en')]] as const)),
      ],
      fromUs: span.fromUs,
      toUs: span.toUs,
    };
  }
}

/** The value of a step function at a time. */
export function valueAt(times: readonly number[], values: readonly number[], timeUs: number): number | undefined {
  return values[firstIndexWhere(times, (each) => each > timeUs) - 1];
}
