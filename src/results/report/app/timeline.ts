import { inTime } from '../../verdict/findings.js';
import { anomalyMoments, anomalySpan, type Span } from '../run-view/anomaly-span.js';
import type { RunView } from '../run-view/run-view.js';
import { fragmentOf, placeOf } from './address.js';
import { button, element } from './dom.js';
import { Finder } from './finder.js';
import { legend } from './legend.js';
import { LogPanel } from './log-panel.js';
import { firstFrom, operationHit, pinnedOperation } from './operation-details.js';
import { dimOthers, matching, NO_FILTER, type OperationFilter } from './operation-filter.js';
import { Overview } from './overview.js';
import { wirePointer } from './pointer.js';
import { controlsHelp, toolbar } from './toolbar.js';
import { hitDetails, Tooltip } from './tooltip.js';
import type { Hit, Scene } from './track.js';
import { TrackCanvas } from './track-canvas.js';
import { Viewport } from './viewport.js';

/** The zoomable timeline of a run: an overview, the tracks, and the details of what the reader points at or pins. */
export class Timeline {
  private readonly scene: Scene;
  private readonly tracks: TrackCanvas;
  private readonly overview: Overview;
  private readonly finder: Finder;
  private readonly logs: LogPanel | undefined;
  private readonly tooltip = new Tooltip();
  private readonly pinned = element('div', { class: 'pinned', 'aria-live': 'polite' });
  private readonly anomalies: readonly Span[];
  private nextAnomaly = 0;
  private scheduled = false;
  /** The URL fragment for the current view. It is written to the URL only once the reader changes the view. */
  private fragment = '';
  private pauseTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly root: HTMLElement,
    private readonly view: RunView,
  ) {
    const anomalies = view.run.checks.flatMap((check, c) =>
      check.anomalies.map((anomaly, a) => ({ anomaly, rows: view.anomalyOperations[c]?.[a] ?? [] })),
    );
    // Order the anomalies as the page does, with the cause first.
    this.anomalies = inTime(anomalies, ({ anomaly }) => anomaly).flatMap(
      ({ anomaly, rows }) => anomalySpan(view, anomaly, rows) ?? [],
    );
    this.scene = {
      view,
      viewport: new Viewport(view.endUs),
      forcing: new Set(view.anomalyOperations.flat(2)),
      moments: anomalies.flatMap(({ anomaly, rows }) => anomalyMoments(anomaly, rows)),
      filter: NO_FILTER,
      dimmed: new Uint8Array(view.operations.process.length),
      pinned: undefined,
    };
    this.tracks = new TrackCanvas(this.scene);
    this.overview = new Overview(this.scene, () => this.redraw());
    this.finder = new Finder(view.operations, {
      find: (filter) => this.find(filter),
      step: (by) => this.stepOperation(by),
    });
    const hasLines = view.logs.length + view.notes.length > 0;
    this.logs = hasLines ? new LogPanel(view, this.scene.viewport, (timeUs) => this.goTo(timeUs)) : undefined;
  }

  /** Inserts the timeline into the page. It opens at the chosen time, or else at the first anomaly. */
  mount(): void {
    const stage = element(
      'div',
      { class: 'instrument panel' },
      this.overview.canvas,
      this.tracks.canvas,
      this.tooltip.element,
      this.pinned,
      legend(this.view),
    );
    const bar = toolbar(this.scene, {
      anomalies: this.anomalies.length,
      showNextAnomaly: () => this.showNextAnomaly(),
      redraw: () => this.redraw(),
    });
    // The log panel goes beside the timeline only if there are logs. A few notes do not justify the width.
    const desk = element(
      'div',
      { class: this.view.logs.length > 0 ? 'desk beside' : 'desk' },
      stage,
      this.logs?.element ?? '',
    );
    this.root.replaceChildren(bar, this.finder.element, desk, controlsHelp());
    this.showPinned(undefined);
    // Draw the whole run once during loading, because the first drawing is slow while the browser compiles its loops.
    this.draw();
    this.find(NO_FILTER);
    this.listen();
    if (this.view.aroundUs !== undefined) this.goTo(this.view.aroundUs);
    else if (this.anomalies.length > 0) this.showNextAnomaly();
    if (this.openAddress()) this.root.scrollIntoView({ behavior: 'instant' });
    this.fragment = this.currentFragment();
    this.draw();
    this.logs?.follow();
  }

  private find(filter: OperationFilter): void {
    this.scene.filter = filter;
    const { dimmed } = this.scene;
    const matches = matching(this.view.operations, filter);
    dimmed.fill(0);
    this.finder.show(filter, matches && dimOthers(matches, dimmed));
    this.redraw();
  }

  /** Shows the view that the URL fragment describes. Returns false if it describes none. */
  private openAddress(): boolean {
    const place = placeOf(location.hash);
    if (!place) return false;
    if (place.span) this.scene.viewport.show(place.span.fromUs, place.span.toUs);
    this.find(place.filter);
    const { operations } = this.view;
    const { process, invokeUs = 0 } = place.operation ?? {};
    for (let row = firstFrom(operations, invokeUs); operations.invokeUs[row] === invokeUs; row++) {
      if (operations.process[row] === process) this.pin(operationHit(operations, row, this.scene.forcing.has(row)));
    }
    return true;
  }

  private currentFragment(): string {
    const { viewport, filter } = this.scene;
    const row = pinnedOperation(this.scene);
    const { process, invokeUs } = this.view.operations;
    return fragmentOf({
      span: viewport,
      filter,
      operation: row === undefined ? undefined : { process: process[row] ?? 0, invokeUs: invokeUs[row] ?? 0 },
    });
  }

  /** Updates the URL and the logs after a debounce, because browsers limit how often a page may change its URL. */
  private followLater(): void {
    clearTimeout(this.pauseTimer);
    this.pauseTimer = setTimeout(() => {
      this.logs?.follow();
      const fragment = this.currentFragment();
      if (fragment === this.fragment) return;
      this.fragment = fragment;
      history.replaceState(null, '', fragment);
    }, 300);
  }

  /** Shows a time span with some time before and after it. */
  private show(fromUs: number, toUs: number): void {
    const margin = Math.max(toUs - fromUs, 20_000) * 0.6;
    this.scene.viewport.show(fromUs - margin, toUs + margin);
    this.redraw();
  }

  /** Centres the timeline on a time, and shows at most a second. */
  private goTo(timeUs: number): void {
    const halfUs = Math.min(this.scene.viewport.spanUs, 1_000_000) / 2;
    this.scene.viewport.show(timeUs - halfUs, timeUs + halfUs);
    this.redraw();
  }

  private showNextAnomaly(): void {
    const span = this.anomalies[this.nextAnomaly % this.anomalies.length];
    this.nextAnomaly++;
    if (span) this.show(span.fromUs, span.toUs);
  }

  private stepOperation(by: 1 | -1): void {
    const { operations } = this.view;
    const { viewport, forcing, dimmed } = this.scene;
    const current = pinnedOperation(this.scene);
    const start = firstFrom(operations, viewport.fromUs);
    let row = current !== undefined ? current + by : by === 1 ? start : start - 1;
    while (dimmed[row] === 1) row += by;
    const invokeUs = operations.invokeUs[row];
    if (invokeUs === undefined) return;
    if (invokeUs < viewport.fromUs || invokeUs > viewport.toUs) {
      viewport.show(invokeUs - viewport.spanUs / 2, invokeUs + viewport.spanUs / 2);
    }
    this.pin(operationHit(operations, row, forcing.has(row)));
  }

  private pin(hit: Hit | undefined): void {
    this.scene.pinned = hit;
    this.showPinned(hit);
    this.redraw();
  }

  private showPinned(hit: Hit | undefined): void {
    if (!hit) {
      const hint = 'Click anything on the timeline to keep its details here.';
      this.pinned.replaceChildren(element('span', { class: 'muted' }, hint));
      return;
    }
    const zoom = button('Zoom in', 'Zoom the timeline to this item', () => this.show(hit.fromUs, hit.toUs));
    const close = button('Close', 'Close these details', () => this.pin(undefined));
    this.pinned.replaceChildren(
      hitDetails(hit),
      element('p', { class: 'toolbar', style: 'margin:8px 0 0' }, zoom, close),
    );
  }

  private listen(): void {
    const { canvas } = this.tracks;
    wirePointer(this.tracks, this.scene.viewport, {
      hover: (x, y) => this.hover(x, y),
      leave: () => this.tooltip.hide(),
      click: (x, y) => this.pin(this.tracks.hitAt(x, y)),
      redraw: () => this.redraw(),
    });
    canvas.addEventListener('keydown', (event) => {
      if (this.pressed(event.key)) {
        event.preventDefault();
        this.redraw();
      }
    });
    addEventListener('hashchange', () => this.openAddress());
    new ResizeObserver(() => this.redraw()).observe(this.root);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.redraw());
    // Switch to the light colours while printing, because paper is white.
    const scheme = document.documentElement.dataset;
    addEventListener('beforeprint', () => {
      scheme.scheme = 'light';
      this.draw();
    });
    addEventListener('afterprint', () => {
      delete scheme.scheme;
      this.draw();
    });
    for (const each of document.querySelectorAll<HTMLElement>('[data-jump]')) {
      each.addEventListener('click', () => {
        const [fromUs = 0, toUs = 0] = (each.dataset.jump ?? '').split(',').map(Number);
        this.show(fromUs, toUs);
        this.root.scrollIntoView();
        canvas.focus({ preventScroll: true });
      });
    }
  }

  private hover(x: number, y: number): void {
    const hit = this.tracks.hitAt(x, y);
    this.tracks.canvas.style.cursor = hit ? 'pointer' : 'crosshair';
    if (hit) this.tooltip.show(hit, x, y, this.tracks);
    else this.tooltip.hide();
  }

  /** Handles a key press. Returns false if the key has no binding. */
  private pressed(key: string): boolean {
    const { viewport } = this.scene;
    const middle = (viewport.fromUs + viewport.toUs) / 2;
    switch (key) {
      case 'ArrowLeft':
        viewport.pan(-viewport.spanUs / 8);
        return true;
      case 'ArrowRight':
        viewport.pan(viewport.spanUs / 8);
        return true;
      case '+':
      case '=':
        viewport.zoom(0.6, middle);
        return true;
      case '-':
        viewport.zoom(1 / 0.6, middle);
        return true;
      case '0':
      case 'Home':
        viewport.all();
        return true;
      case 'n':
      case 'p':
        this.stepOperation(key === 'n' ? 1 : -1);
        return true;
      case 'a':
        if (this.anomalies.length > 0) this.showNextAnomaly();
        return true;
      case 'Escape':
        this.pin(undefined);
        this.tooltip.hide();
        this.tracks.canvas.blur();
        return true;
      default:
        return false;
    }
  }

  /** Schedules one draw for the next frame. Further calls before then do nothing. */
  private redraw(): void {
    if (this.scheduled) return;
    this.scheduled = true;
    requestAnimationFrame(() => {
      this.scheduled = false;
      this.draw();
      this.followLater();
    });
  }

  private draw(): void {
    this.tracks.draw();
    this.overview.draw();
  }
}
