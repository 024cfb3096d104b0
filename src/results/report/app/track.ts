import type { RunView } from '../run-view/run-view.js';
import type { LabelPlacer } from './labels.js';
import type { OperationFilter } from './operation-filter.js';
import type { Palette } from './palette.js';
import type { Viewport } from './viewport.js';

/** An item of the timeline with its details: the one under the pointer, or the pinned one. */
export interface TimelineItem {
  /** Identifies the item. */
  readonly key: string;
  readonly title: string;
  readonly rows: readonly (readonly [label: string, value: string])[];
  readonly fromUs: number;
  readonly toUs: number;
  /** The moment that the inspector shows for the item. Default: the time that was clicked, or else `fromUs`. */
  readonly momentUs?: number;
  /** The row of the operation that the item is about. */
  readonly operation?: number | undefined;
  /** The value of `assay debug --at`, if a name is more exact than the time. */
  readonly debugAt?: string;
}

/** The state that all tracks share. */
export interface TimelineState {
  readonly view: RunView;
  readonly viewport: Viewport;
  /** Rows of the operations that prove an anomaly. */
  readonly forcing: ReadonlySet<number>;
  /** Times of anomalies that have no operations. */
  readonly moments: readonly number[];
  filter: OperationFilter;
  /**
   * For each operation: 1 if it does not match the filter. Always present, so that the first search does not make the
   * browser recompile the drawing code.
   */
  readonly dimmed: Uint8Array;
  pinned: TimelineItem | undefined;
}

/** The moment that the inspector shows: that of the pinned item, or else the middle of the timeline. */
export function inspectedTimeOf({ pinned, viewport }: TimelineState): number {
  return Math.round(pinned ? (pinned.momentUs ?? pinned.fromUs) : viewport.middleUs);
}

/** What a track needs to draw itself. The canvas is translated so that the track's top is at 0. */
export interface DrawContext {
  readonly context: CanvasRenderingContext2D;
  readonly labels: LabelPlacer;
  readonly palette: Palette;
  readonly scene: TimelineState;
  readonly left: number;
  readonly right: number;
  x(timeUs: number): number;
}

/** One horizontal strip of the timeline. */
export interface Track {
  readonly title: string;
  readonly height: number;
  draw(frame: DrawContext): void;
  /** The item at this point, if there is one. `timeAt` converts an x coordinate to a time. */
  hit(
    x: number,
    y: number,
    frame: Pick<DrawContext, 'scene' | 'x'>,
    timeAt: (x: number) => number,
  ): TimelineItem | undefined;
}

export const FONT = '12px ui-sans-serif, system-ui, -apple-system, "Segoe UI", Roboto, sans-serif';
export const SMALL_FONT = '11px ui-sans-serif, system-ui, -apple-system, "Segoe UI", Roboto, sans-serif';

/** Text shortened to a width. Empty if not even a few letters fit. */
export function fitText(context: CanvasRenderingContext2D, text: string, width: number): string {
  if (width < 14) return '';
  if (context.measureText(text).width <= width) return text;
  let length = Math.floor((text.length * width) / context.measureText(text).width);
  while (length > 0 && context.measureText(`${text.slice(0, length)}…`).width > width) length--;
  return length < 2 ? '' : `${text.slice(0, length)}…`;
}

/** The time that stays in place when a key or a button zooms: that of the selection, if it is in view. */
export function zoomAnchorOf(scene: TimelineState): number {
  const { fromUs, toUs, middleUs } = scene.viewport;
  const momentUs = inspectedTimeOf(scene);
  return momentUs >= fromUs && momentUs <= toUs ? momentUs : middleUs;
}
