import { button, element } from './dom.js';
import { type TimelineState, zoomAnchorOf } from './track.js';

interface ToolbarActions {
  readonly anomalies: number;
  readonly finder: HTMLElement;
  showNextAnomaly(): void;
  /** Returns whether the charts are shown now. */
  toggleCharts(): boolean;
  /** Called after the viewport has changed. */
  redraw(): void;
}

/** The buttons above the timeline. */
export function toolbar(
  scene: TimelineState,
  { anomalies, finder, showNextAnomaly, toggleCharts, redraw }: ToolbarActions,
): HTMLElement {
  const { viewport, view } = scene;
  const changing = (text: string, label: string, change: () => void) =>
    button(text, label, () => {
      change();
      redraw();
    });
  const whole = view.checked?.isImported ? 'history' : 'run';
  const bar = element('div', { class: 'toolbar' });
  bar.append(
    element(
      'span',
      { class: 'group' },
      changing('−', 'Zoom out', () => viewport.zoom(2, zoomAnchorOf(scene))),
      changing('+', 'Zoom in', () => viewport.zoom(0.5, zoomAnchorOf(scene))),
    ),
    element(
      'span',
      { class: 'group pan' },
      changing('←', 'Earlier', () => viewport.pan(-viewport.spanUs / 3)),
      changing('→', 'Later', () => viewport.pan(viewport.spanUs / 3)),
    ),
    changing(`Whole ${whole}`, `Show the whole ${whole}`, () => viewport.all()),
  );
  if (anomalies > 0) {
    const text = anomalies === 1 ? 'Show anomaly' : 'Next anomaly';
    bar.append(button(text, text, showNextAnomaly));
  }
  const charts = changing('Charts', 'Charts of latency, progress and rate', () => {
    charts.setAttribute('aria-pressed', String(toggleCharts()));
  });
  charts.setAttribute('aria-pressed', 'false');
  if (view.checked?.isTimed !== false) bar.append(charts);
  // Offer to load more only if the page is served: `assay serve` can render it again around another time, but a page
  // opened from a file cannot.
  const isSampled = view.operations.total > view.operations.process.length;
  const hasTrace = view.hasMessageFile || (view.run.counts.traceEvents > 0 && !view.traceMissing);
  if (location.protocol !== 'file:' && !view.checked && (isSampled || hasTrace || view.omissions.length > 0)) {
    bar.append(
      button(
        'Load everything here',
        'Load everything here: all operations, messages and logs around the middle of the visible timeline',
        () => {
          location.assign(`?around=${(viewport.middleUs / 1e6).toFixed(3)}${location.hash}`);
        },
      ),
    );
  }
  // Only a narrow screen shows this button, and hides the finder until the button is pressed.
  const find = element('button', { type: 'button', class: 'find', 'aria-expanded': 'false' }, 'Find');
  find.addEventListener('click', () => find.setAttribute('aria-expanded', String(find.ariaExpanded !== 'true')));
  bar.append(find, finder);
  return bar;
}

/** The line below the timeline that explains mouse and keyboard. */
export function controlsHelp(): HTMLElement {
  const line = element('p', { class: 'muted keys' });
  line.innerHTML =
    'Drag to move. Click, then scroll to zoom. Keys: <kbd>←</kbd> <kbd>→</kbd> move, <kbd>+</kbd> <kbd>−</kbd> zoom, <kbd>0</kbd> whole run, <kbd>N</kbd> <kbd>P</kbd> next and previous operation, <kbd>A</kbd> next anomaly, <kbd>F</kbd> next fault, <kbd>↑</kbd> <kbd>↓</kbd> step through a list.';
  return line;
}
