import type { NodeWords } from '../../../core/contracts/node-words.js';
import type { TraitorPeriod } from '../../../core/history/traitors.js';
import { firstAt } from '../../../core/kernel/binary-search.js';
import { count, grouped } from '../../../core/kernel/count.js';
import { stateLabels, stateText } from '../../words/describe-node.js';
import { describeBehaviour } from '../../words/describe-traitors.js';
import { formatTime } from '../axis.js';
import { labelColour } from '../page/colours.js';
import type { NodeView, RunView } from '../run-view/run-view.js';
import { nodeColour } from './palette.js';
import { type Frame, fitText, type Hit, SMALL_FONT, type Track } from './track.js';

/** Position of the traitor's strip, below the node's role. */
const TRAITOR_TOP = 19;
const TRAITOR_HEIGHT = 14;

/** One node: its role and term over time, and below them when it was a traitor. */
export class NodeTrack implements Track {
  readonly height: number;
  readonly title: string;
  private readonly words: NodeWords;
  private readonly traitors: readonly TraitorPeriod[];

  constructor(
    private readonly node: NodeView,
    private readonly index: number,
    private readonly view: RunView,
  ) {
    this.title = node.id;
    this.words = view.words;
    this.traitors = view.traitors.filter((period) => period.node === node.id);
    this.height = this.traitors.length > 0 ? TRAITOR_TOP + TRAITOR_HEIGHT + 2 : 20;
  }

  draw(frame: Frame): void {
    this.drawStates(frame);
    this.drawTraitorPeriods(frame);
  }

  private drawStates({ context, palette, left, right, x }: Frame): void {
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
      if (words !== undefined) context.fillText(words, from + 5, 14);
    }
    context.fillStyle = palette.color(nodeColour(this.index));
    context.fillRect(left - 5, 4, 3, this.height - 8);
  }

  private drawTraitorPeriods({ context, palette, left, right, x }: Frame): void {
    for (const period of this.traitors) {
      const from = Math.max(left, x(period.fromUs));
      const to = Math.min(right, x(period.toUs ?? this.view.endUs));
      if (to < left || from > right) continue;
      const width = Math.max(2, to - from);
      context.globalAlpha = period.confirmed ? 1 : 0.4;
      context.fillStyle = palette.color('traitor');
      context.fillRect(from, TRAITOR_TOP, width, TRAITOR_HEIGHT);
      context.globalAlpha = 1;
      context.fillStyle = palette.color('on-traitor');
      const words = [
        `traitor: ${describeBehaviour(period)}, ${count(period.misdeeds, 'misdeed')}`,
        `traitor: ${period.behaviour}`,
      ];
      const label = words.find((each) => context.measureText(each).width < width - 9);
      context.fillText(label ?? fitText(context, period.behaviour, width - 9), from + 5, TRAITOR_TOP + 10.5);
    }
  }

  hit(x: number, y: number, _frame: Pick<Frame, 'scene' | 'x'>, timeAt: (x: number) => number): Hit | undefined {
    const time = timeAt(x);
    const period = this.traitors.findLast(({ fromUs, toUs }) => fromUs <= time && time < (toUs ?? this.view.endUs));
    return period && y >= TRAITOR_TOP ? this.hitOfPeriod(period) : this.hitOfState(time);
  }

  private hitOfPeriod(period: TraitorPeriod): Hit {
    const { node, fromUs, toUs, misdeeds, confirmed } = period;
    return {
      key: `traitor ${node} ${fromUs}`,
      title: `${node}: traitor, ${describeBehaviour(period)}`,
      rows: [
        ['from', formatTime(fromUs, 1000)],
        ['to', toUs === null ? 'the end of the run' : formatTime(toUs, 1000)],
        ['misdeeds', `${grouped(misdeeds)}, as the node counted`],
        ...(confirmed ? [] : ([['probe', 'NOT confirmed: the node never reported this behaviour']] as const)),
      ],
      fromUs,
      toUs: toUs ?? this.view.endUs,
    };
  }

  private hitOfState(time: number): Hit | undefined {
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
  return values[firstAt(times, (each) => each > timeUs) - 1];
}
