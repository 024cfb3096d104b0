import type { TrackCanvas } from './track-canvas.js';
import type { Viewport } from './viewport.js';

/** Makes the zoom step similar for mice and touch pads. */
const ZOOM_PER_PIXEL = 0.0022;

interface PointerActions {
  /** The pointer hovers over this point of the canvas, with no button pressed. */
  hover(x: number, y: number): void;
  /** The pointer left the canvas, or drags it. */
  leave(): void;
  click(x: number, y: number): void;
  /** Called after the viewport has changed. */
  redraw(): void;
}

/** Moves and zooms the viewport by wheel, by dragging, and by two fingers. */
export function wirePointer(tracks: TrackCanvas, viewport: Viewport, actions: PointerActions): void {
  const { canvas } = tracks;
  const pointers = new Map<number, { x: number; startX: number; startY: number }>();
  let dragged = false;

  canvas.addEventListener(
    'wheel',
    (event) => {
      const sideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
      // Let the plain wheel scroll the page until the reader has clicked the timeline. After that, it zooms the
      // timeline.
      if (!event.ctrlKey && !event.metaKey && !sideways && document.activeElement !== canvas) return;
      event.preventDefault();
      const pixels = (sideways ? event.deltaX || event.deltaY : event.deltaY) * (event.deltaMode === 1 ? 20 : 1);
      if (sideways) viewport.pan(pixels * tracks.usPerPixel);
      else
        viewport.zoom(
          Math.exp(pixels * ZOOM_PER_PIXEL * (event.ctrlKey && Math.abs(pixels) < 40 ? 5 : 1)),
          tracks.timeAt(event.offsetX),
        );
      actions.redraw();
    },
    { passive: false },
  );

  canvas.addEventListener('pointerdown', (event) => {
    canvas.setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, { x: event.offsetX, startX: event.offsetX, startY: event.offsetY });
    dragged = pointers.size > 1;
  });

  canvas.addEventListener('pointermove', (event) => {
    const pointer = pointers.get(event.pointerId);
    if (!pointer) {
      actions.hover(event.offsetX, event.offsetY);
      return;
    }
    if (Math.hypot(event.offsetX - pointer.startX, event.offsetY - pointer.startY) > 4) dragged = true;
    const other = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
    if (other) {
      const before = Math.max(10, Math.abs(pointer.x - other.x));
      const after = Math.max(10, Math.abs(event.offsetX - other.x));
      viewport.zoom(before / after, tracks.timeAt((event.offsetX + other.x) / 2));
    } else if (dragged) {
      viewport.pan((pointer.x - event.offsetX) * tracks.usPerPixel);
    }
    pointer.x = event.offsetX;
    if (!dragged) return;
    actions.leave();
    actions.redraw();
  });

  const release = (event: PointerEvent) => {
    const known = pointers.delete(event.pointerId);
    if (known && event.type === 'pointerup' && !dragged) actions.click(event.offsetX, event.offsetY);
  };
  canvas.addEventListener('pointerup', release);
  canvas.addEventListener('pointercancel', release);
  canvas.addEventListener('pointerleave', () => actions.leave());
}
