import { button, element } from './dom.js';
import type { Scene } from './track.js';

interface ToolbarActions {
  readonly anomalies: number;
  showNextAnomaly(): void;
  /** Called after the viewport has changed. */
  redraw(): void;
}

/** The buttons above the timeline. */
export function toolbar(scene: Scene, { anomalies, showNextAnomaly, redraw }: ToolbarActions): HTMLElement {
  const { viewport, view } = scene;
  const middle = () => (viewport.fromUs + viewport.toUs) / 2;
  const changing = (text: string, label: string, change: () => void) =>
    button(text, label, () => {
      change();
      redraw();
    });
  const bar = element('div', { class: 'toolbar', role: 'toolbar', 'aria-label': 'Timeline' });
  bar.append(
    element(
      'span',
      { class: 'group' },
      changing('−', 'Zoom out', () => viewport.zoom(2, middle())),
      changing('+', 'Zoom in', () => viewport.zoom(0.5, middle())),
      changing('←', 'Earlier', () => viewport.pan(-viewport.spanUs / 3)),
      changing('→', 'Later', () => viewport.pan(viewport.spanUs / 3)),
    ),
    changing('Whole run', 'Show the whole run', () => viewport.all()),
  );
  if (anomalies > 0) {
    const text = anomalies === 1 ? 'Show the anomaly' : 'Next anomaly';
    bar.append(button(text, text, showNextAnomaly));
  }
  // Offer to load more only if the page is served: `assay serve` can render it again around another time, but a page
  // opened from a file cannot.
  const isSampled = view.operations.total > view.operations.process.length;
  const hasTrace = view.run.counts.traceEvents > 0 && !view.traceMissing;
  if (location.protocol !== 'file:' && (isSampled || hasTrace || view.omissions.length > 0)) {
    bar.append(
      button(
        'Load everything here',
        'Load everything here: operations, messages and logs in the middle of the timeline',
        () => {
          location.assign(`?around=${(middle() / 1e6).toFixed(3)}${location.hash}`);
        },
      ),
    );
  }
  return bar;
}

/** The line below the timeline that explains mouse and keyboard. */
export function controlsHelp(): HTMLElement {
  const line = element('p', { class: 'muted keys' });
  line.innerHTML =
    'Drag to move. Click the timeline, then scroll to zoom; <kbd>Ctrl</kbd> + scroll always zooms. Keys: <kbd>←</kbd> <kbd>→</kbd> move, <kbd>+</kbd> <kbd>−</kbd> zoom, <kbd>0</kbd> shows the whole run, <kbd>N</kbd> and <kbd>P</kbd> step to the next and previous operation, <kbd>A</kbd> to the next anomaly.';
  return line;
}
