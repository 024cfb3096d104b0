import type { RunView } from '../run-view/run-view.js';
import { AxisTrack } from './axis-track.js';
import { CommitTrack } from './commit-track.js';
import { element } from './dom.js';
import { FaultTrack } from './fault-track.js';
import { LatencyTrack } from './latency-track.js';
import { MessageTrack } from './message-track.js';
import { NodeTrack } from './node-track.js';
import { OperationTrack } from './operation-track.js';
import { Palette } from './palette.js';
import { RateTrack } from './rate-track.js';
import { FONT, type Hit, type Scene, type Track } from './track.js';
import { underFault } from './under-fault.js';

const GAP = 8;

/** The tracks of the timeline, from top to bottom. */
function tracksOf(view: RunView): Track[] {
  const hasProgress = view.nodes.some(({ commit }) => commit.index.length > 0);
  return [
    new AxisTrack(),
    new FaultTrack(view),
    ...view.nodes.map((node, index) => new NodeTrack(node, index, view)),
    ...(hasProgress ? [new CommitTrack(view)] : []),
    ...(view.traffic.messages.length > 0 ? [new MessageTrack(view)] : []),
    new OperationTrack(view),
    new LatencyTrack(view),
    new RateTrack(view),
  ];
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
      'Timeline of the run. Arrow keys move, plus and minus zoom, 0 shows the whole run, N and P step through operations, A goes to the next anomaly.',
  });
  readonly height: number;
  private readonly tracks: readonly PlacedTrack[];
  private readonly spansUnderFault: readonly { fromUs: number; toUs: number }[];
  /**
   * The canvas's width at the last drawing, cached because reading it from the DOM for every operation would be slow.
   */
  private width = 0;

  constructor(private readonly scene: Scene) {
    this.spansUnderFault = underFault(scene.view.faults);
    let top = 0;
    this.tracks = tracksOf(scene.view).map((track) => {
      const placed = { track, top };
      top += track.height + (track instanceof NodeTrack ? 0 : GAP);
      return placed;
    });
    this.height = top;
    this.canvas.style.height = `${this.height}px`;
  }

  /** Microseconds that one pixel covers. */
  get usPerPixel(): number {
    return this.scene.viewport.spanUs / this.plotWidth();
  }

  timeAt(x: number): number {
    return this.scene.viewport.fromUs + (x - this.left()) * this.usPerPixel;
  }

  hitAt(x: number, y: number): Hit | undefined {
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
      context.font = FONT;
      context.textAlign = 'left';
      // If the title does not fit, as on a phone, show only its first word.
      const title = context.measureText(track.title).width > left ? track.title.replace(/,? .*/, '') : track.title;
      context.fillText(title, 10, track instanceof NodeTrack ? 14 : 16, left - 13);
      context.beginPath();
      context.rect(0, 0, right + 2, track.height);
      context.clip();
      track.draw({ context, palette, scene, left, right, x });
      context.restore();
      if (!(track instanceof NodeTrack) || track.title === scene.view.nodes.at(-1)?.id) {
        context.fillStyle = palette.color('line');
        context.fillRect(0, top + track.height + GAP / 2 - 1, width, 1);
      }
    }
    this.markMoments(context, palette, left, right);
    canvas.dataset.fromUs = String(Math.round(scene.viewport.fromUs));
    canvas.dataset.toUs = String(Math.round(scene.viewport.toUs));
  }

  private left(): number {
    return this.width < 600 ? 58 : 96;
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
