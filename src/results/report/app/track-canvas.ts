import type { RunView } from '../run-view/run-view.js';
import { AxisTrack } from './axis-track.js';
import { CommitTrack } from './commit-track.js';
import { element, scrollToShow } from './dom.js';
import { FaultTrack } from './fault-track.js';
import { LabelPlacer } from './labels.js';
import { LatencyTrack } from './latency-track.js';
import { MessageTrack } from './message-track.js';
import { NodeTrack } from './node-track.js';
import { OperationTrack } from './operation-track.js';
import { Palette } from './palette.js';
import { RateTrack } from './rate-track.js';
import {
  FONT,
  fitText,
  inspectedTimeOf,
  SMALL_FONT,
  type TimelineItem,
  type TimelineState,
  type Track,
} from './track.js';
import { faultSpans } from './under-fault.js';

const GAP = 8;

/**
 * The tracks of the timeline from top to bottom, for a pane of this height. Charts follow the operations and messages as
 * far as they fit, or replace them.
 */
function tracksOf(view: RunView, charts: readonly Track[], height: number, onlyCharts: boolean): Track[] {
  const head = [
    new AxisTrack(),
    // Assay does not read the faults of another tool's history.
    ...(view.checked?.isImported && view.faults.length === 0 ? [] : [new FaultTrack(view)]),
    ...view.nodes.map((node, index) => new NodeTrack(node, index, view)),
  ];
  if (onlyCharts) return [...head, ...charts];
  const messages = view.traffic.messages.length > 0 ? [new MessageTrack(view)] : [];
  const tracks: Track[] = [
    ...head,
    new OperationTrack(view, height - heightOf([...head, ...messages]) - GAP),
    ...messages,
  ];
  for (const chart of charts) if (heightOf([...tracks, chart]) <= height) tracks.push(chart);
  return tracks;
}

function heightOf(tracks: readonly Track[]): number {
  return tracks.reduce((sum, track) => sum + track.height + (track instanceof NodeTrack ? 0 : GAP), 0);
}

interface PlacedTrack {
  readonly track: Track;
  readonly top: number;
}

/** Draws all tracks on one canvas over one time axis, and finds the item at a given point. */
export class TrackCanvas {
  readonly canvas = element('canvas', {
    tabindex: '0',
    role: 'application',
    'aria-label':
      'Timeline of the run. Arrow keys move, plus and minus zoom, 0 shows the whole run, N and P step through operations, A selects the next anomaly, F the next fault, and Enter the time in the middle.',
  });
  /** The pane around the canvas. It scrolls if the tracks do not fit. */
  readonly pane = element('div', { class: 'tracks' }, this.canvas);
  private height = 0;
  private tracks: readonly PlacedTrack[] = [];
  private readonly charts: readonly Track[];
  private onlyCharts = false;
  private readonly spansUnderFault: readonly { fromUs: number; toUs: number }[];
  /**
   * The canvas's width at the last drawing, cached because reading it from the DOM for every operation would be slow.
   */
  private width = 0;

  constructor(private readonly scene: TimelineState) {
    this.spansUnderFault = faultSpans(scene.view.faults);
    const { view } = scene;
    const hasProgress = view.nodes.some(({ commit }) => commit.index.length > 0);
    this.charts =
      view.checked?.isTimed === false
        ? []
        : [new LatencyTrack(view), ...(hasProgress ? [new CommitTrack(view)] : []), new RateTrack(view)];
  }

  /** Chooses the tracks and their heights. */
  layOut(room = this.pane.clientHeight): void {
    const tracks = tracksOf(this.scene.view, this.charts, room, this.onlyCharts);
    this.tracks = tracks.map((track, index) => ({ track, top: heightOf(tracks.slice(0, index)) }));
    this.height = Math.floor(heightOf(tracks));
    this.canvas.style.height = `${this.height}px`;
  }

  /** Switches between operations and charts. Returns whether the charts are shown now. */
  toggleCharts(): boolean {
    this.onlyCharts = !this.onlyCharts;
    this.layOut();
    return this.onlyCharts;
  }

  /** Scrolls the pane to the track of an item. */
  scrollTo({ operation, key }: TimelineItem): void {
    for (const { track, top } of this.tracks) {
      if (track instanceof OperationTrack && operation !== undefined)
        scrollToShow(this.pane, top + track.topOf(operation), 24);
      else if (track instanceof MessageTrack && /^(message|steps) /.test(key))
        scrollToShow(this.pane, top, track.height);
      else if (track instanceof FaultTrack && key.startsWith('fault')) scrollToShow(this.pane, 0, 0);
    }
  }

  /** Microseconds that one pixel covers. */
  get usPerPixel(): number {
    return this.scene.viewport.spanUs / this.plotWidth();
  }

  timeAt(x: number): number {
    return this.scene.viewport.fromUs + (x - this.left()) * this.usPerPixel;
  }

  hitAt(x: number, y: number): TimelineItem | undefined {
    if (x < this.left()) return undefined;
    const placed = this.tracks.find(({ track, top }) => y >= top && y < top + track.height);
    const frame = { scene: this.scene, x: (timeUs: number) => this.xOf(timeUs) };
    return placed?.track.hit(x, y - placed.top, frame, (at) => this.timeAt(at));
  }

  draw(): void {
    const { canvas, scene, height } = this;
    this.width = canvas.clientWidth;
    const { width } = this;
    const ratio = window.devicePixelRatio || 1;
    canvas.width = Math.round(width * ratio);
    canvas.height = Math.round(height * ratio);
    const context = canvas.getContext('2d');
    if (!context) return;
    context.scale(ratio, ratio);
    const palette = new Palette();
    const left = this.left();
    const right = left + this.plotWidth();
    const x = (timeUs: number) => this.xOf(timeUs);
    this.shadeFaults(context, palette, left, right);
    for (const { track, top } of this.tracks) {
      context.save();
      context.translate(0, top);
      context.fillStyle = palette.color('muted');
      context.font = width < 500 ? SMALL_FONT : FONT;
      context.textAlign = 'left';
      // If the title does not fit, as on a phone, show only its first word.
      const title = context.measureText(track.title).width > left - 12 ? track.title.replace(/,? .*/, '') : track.title;
      const labels = new LabelPlacer(context);
      labels.write(fitText(context, title, left - 12), 10, track instanceof NodeTrack ? 14 : 16);
      context.beginPath();
      context.rect(0, 0, right + 2, track.height);
      context.clip();
      track.draw({ context, labels, palette, scene, left, right, x });
      context.restore();
      if (!(track instanceof NodeTrack) || track.title === scene.view.nodes.at(-1)?.id) {
        context.fillStyle = palette.color('line');
        context.fillRect(0, top + track.height + GAP / 2 - 1, width, 1);
      }
    }
    // Vertical lines go behind the tracks, so that they cross out no label.
    context.globalCompositeOperation = 'destination-over';
    this.markMoments(context, palette, left, right);
    context.fillStyle = palette.color('accent');
    const cursor = Math.round(x(inspectedTimeOf(scene)));
    if (cursor >= left && cursor <= right) {
      context.fillRect(cursor - 1, 20, 2, height);
      context.globalCompositeOperation = 'source-over';
      context.fill(new Path2D(`M${cursor - 6} 19h12l-6 8z`));
    }
    canvas.dataset.fromUs = String(Math.round(scene.viewport.fromUs));
    canvas.dataset.toUs = String(Math.round(scene.viewport.toUs));
  }

  private left(): number {
    return this.width < 500 ? 68 : 98;
  }

  private plotWidth(): number {
    return Math.max(1, this.width - this.left() - 12);
  }

  private xOf(timeUs: number): number {
    const { viewport } = this.scene;
    return this.left() + ((timeUs - viewport.fromUs) / viewport.spanUs) * this.plotWidth();
  }

  private markMoments(context: CanvasRenderingContext2D, palette: Palette, left: number, right: number): void {
    context.strokeStyle = palette.color('anomaly');
    context.lineWidth = 1.5;
    context.setLineDash([5, 3]);
    for (const timeUs of this.scene.moments) {
      const x = this.xOf(timeUs);
      if (x < left || x > right) continue;
      context.beginPath();
      context.moveTo(x, 20);
      context.lineTo(x, this.height);
      context.stroke();
    }
    context.setLineDash([]);
    context.lineWidth = 1;
  }

  private shadeFaults(context: CanvasRenderingContext2D, palette: Palette, left: number, right: number): void {
    const top = this.tracks.find(({ track }) => track instanceof FaultTrack)?.top ?? 0;
    context.fillStyle = palette.color('shade');
    for (const { fromUs, toUs } of this.spansUnderFault) {
      const from = Math.max(left, this.xOf(fromUs));
      const to = Math.min(right, this.xOf(toUs));
      if (to > from) context.fillRect(from, top, to - from, this.height - top);
    }
  }
}
