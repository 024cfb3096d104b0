import { formatTime } from '../axis.js';
import { anomalyMoments, provingRows } from '../run-view/anomaly-span.js';
import type { RunView } from '../run-view/run-view.js';
import { DetailsPane } from './details-pane.js';
import { element } from './dom.js';
import { EventList } from './event-list.js';
import { legend } from './legend.js';
import { firstInvokedFrom, operationItem } from './operation-details.js';
import { dimOthers, filterMatches, NO_FILTER, type OperationFilter } from './operation-filter.js';
import { OperationSearch } from './operation-search.js';
import { OverviewStrip } from './overview.js';
import { wirePointer } from './pointer.js';
import { type SelectableEvents, selectableEventsOf } from './run-events.js';
import { controlsHelp, toolbar } from './toolbar.js';
import { Tooltip } from './tooltip.js';
import { inspectedTimeOf, type TimelineItem, type TimelineState, zoomAnchorOf } from './track.js';
import { TrackCanvas } from './track-canvas.js';
import { fragmentOf, parseFragment } from './url-state.js';
import { Viewport } from './viewport.js';

/** The zoomable timeline of a run: the event list, the tracks and the inspector, which share one selection. */
export class Timeline {
  private readonly scene: TimelineState;
  private readonly tracks: TrackCanvas;
  private readonly overview: OverviewStrip;
  private readonly finder: OperationSearch;
  private readonly events: SelectableEvents;
  private readonly eventList: EventList;
  private readonly inspector: DetailsPane;
  private readonly tooltip = new Tooltip();
  private scheduled = false;
  /** The URL fragment for the current view. It is written to the URL only once the reader changes the view. */
  private fragment = '';
  private pauseTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly root: HTMLElement,
    private readonly view: RunView,
  ) {
    const anomalies = view.run.checks.flatMap((check) => check.anomalies);
    this.scene = {
      view,
      viewport: new Viewport(view.endUs),
      forcing: new Set(view.anomalyOperations.flat(2)),
      moments: anomalies.flatMap((anomaly) => anomalyMoments(anomaly, provingRows(view, anomaly))),
      filter: NO_FILTER,
      dimmed: new Uint8Array(view.operations.process.length),
      pinned: undefined,
    };
    this.tracks = new TrackCanvas(this.scene);
    this.overview = new OverviewStrip(this.scene, () => this.redraw());
    this.finder = new OperationSearch(view.operations, {
      find: (filter) => this.find(filter),
      step: (by) => this.stepOperation(by),
    });
    this.events = selectableEventsOf(view);
    this.eventList = new EventList(this.events, (hit) => this.open(hit));
    this.inspector = new DetailsPane(this.scene, {
      choose: (hit) => this.goTo(hit),
      zoomTo: (hit) => this.open(hit),
      clear: () => {
        this.pin(undefined);
        this.tracks.canvas.focus({ preventScroll: true });
      },
    });
  }

  /** Inserts the timeline into the page. It opens at the chosen time, or else at the first anomaly. */
  mount(): void {
    const { root, tracks, events } = this;
    tracks.pane.append(this.tooltip.element);
    const bar = toolbar(this.scene, {
      anomalies: events.anomalies.length,
      finder: this.finder.element,
      showNextAnomaly: () => this.openNext(events.anomalies),
      toggleCharts: () => tracks.toggleCharts(),
      redraw: () => this.redraw(),
    });
    bar.prepend(root.querySelector('h2') ?? '');
    const stage = element('div', { class: 'instrument' }, this.overview.canvas, tracks.pane);
    const viewer = element(
      'div',
      { class: `viewer panel${this.view.checked?.isImported ? ' history' : ''}` },
      bar,
      this.eventList.element,
      stage,
      this.inspector.element,
    );
    root.replaceChildren(viewer, legend(this.view), controlsHelp());
    tracks.layOut();
    // Draw the whole run once during loading, because the first drawing is slow while the browser compiles its loops.
    this.draw();
    this.find(NO_FILTER);
    this.listen();
    if (this.view.aroundUs !== undefined) this.goTo(this.timeHit(this.view.aroundUs));
    else this.openNext(events.anomalies);
    if (this.openAddress()) this.scrollHere('instant');
    this.fragment = this.currentFragment();
    this.draw();
    this.inspector.follow();
  }

  private find(filter: OperationFilter): void {
    this.scene.filter = filter;
    const { dimmed } = this.scene;
    const matches = filterMatches(this.view.operations, filter);
    dimmed.fill(0);
    this.finder.show(filter, matches && dimOthers(matches, dimmed));
    this.redraw();
  }

  /** Shows the view that the URL fragment describes. Returns false if it describes none. */
  private openAddress(): boolean {
    const place = parseFragment(location.hash);
    if (!place) return false;
    const hit = place.atUs === undefined ? this.eventList.find(place.item) : this.timeHit(place.atUs);
    if (hit) this.open(hit);
    else this.pin(undefined);
    if (place.span) this.scene.viewport.show(place.span.fromUs, place.span.toUs);
    this.find(place.filter);
    const { operations } = this.view;
    const { process, invokeUs = 0 } = place.operation ?? {};
    for (let row = firstInvokedFrom(operations, invokeUs); operations.invokeUs[row] === invokeUs; row++) {
      if (operations.process[row] === process) this.pin(operationItem(operations, row, this.scene.forcing.has(row)));
    }
    return true;
  }

  private currentFragment(): string {
    const { viewport, filter, pinned } = this.scene;
    const row = this.scene.pinned?.operation;
    const { process, invokeUs } = this.view.operations;
    return fragmentOf({
      span: viewport,
      filter,
      item: this.eventList.find(pinned?.key)?.key,
      atUs: pinned && inspectedTimeOf(this.scene),
      operation: row === undefined ? undefined : { process: process[row] ?? 0, invokeUs: invokeUs[row] ?? 0 },
    });
  }

  /** Updates the URL and the inspector after a debounce, because browsers limit how often a page may change its URL. */
  private followLater(): void {
    clearTimeout(this.pauseTimer);
    this.pauseTimer = setTimeout(() => {
      this.inspector.follow();
      const fragment = this.currentFragment();
      if (fragment === this.fragment) return;
      this.fragment = fragment;
      history.replaceState(null, '', fragment);
    }, 300);
  }

  /** Selects an item, and shows its time span and its moment with a margin. */
  private open(hit: TimelineItem): void {
    const { momentUs = hit.fromUs } = hit;
    const [fromUs, toUs] = [Math.min(hit.fromUs, momentUs), Math.max(hit.toUs, momentUs)];
    const margin = Math.max(toUs - fromUs, 20_000) * 0.3;
    this.scene.viewport.show(fromUs - margin, toUs + margin);
    this.pin(hit);
  }

  /** Opens the item that follows the selected one in a list, or else the first item. */
  private openNext(hits: readonly (TimelineItem & { readonly steps?: readonly TimelineItem[] })[]): void {
    const isPinned = ({ key }: TimelineItem) => key === this.scene.pinned?.key;
    const next = hits[(hits.findIndex((hit) => isPinned(hit) || hit.steps?.some(isPinned)) + 1) % hits.length];
    if (next) this.open(next);
  }

  /** Selects an instant, and shows at most a second around it. The timeline stays still if it already does. */
  private goTo(hit: TimelineItem): void {
    const { viewport } = this.scene;
    const halfUs = Math.min(viewport.spanUs, 1_000_000) / 2;
    if (viewport.spanUs > 2 * halfUs || Math.abs(hit.fromUs - viewport.middleUs) > halfUs)
      viewport.show(hit.fromUs - halfUs, hit.fromUs + halfUs);
    this.pin(hit);
  }

  /** A time as an item that can be selected. */
  private timeHit(timeUs: number): TimelineItem {
    const atUs = Math.max(0, Math.min(this.view.endUs, timeUs));
    return {
      key: 'time',
      title: `The cluster at ${formatTime(atUs, 1)}`,
      rows: [],
      fromUs: atUs,
      toUs: atUs,
      momentUs: atUs,
    };
  }

  private stepOperation(by: 1 | -1): void {
    const { operations } = this.view;
    const { viewport, forcing, dimmed } = this.scene;
    const current = this.scene.pinned?.operation;
    const momentUs = inspectedTimeOf(this.scene);
    const isInView = this.scene.pinned && momentUs >= viewport.fromUs && momentUs <= viewport.toUs;
    const start = firstInvokedFrom(operations, isInView ? momentUs : viewport.fromUs);
    let row = current !== undefined ? current + by : by === 1 ? start : start - 1;
    while (dimmed[row] === 1) row += by;
    // Wrap around, because the only matches may be on the other side of the selection.
    if (dimmed[row] === undefined) row = by === 1 ? dimmed.indexOf(0) : dimmed.lastIndexOf(0);
    const invokeUs = operations.invokeUs[row];
    if (invokeUs === undefined) return;
    if (invokeUs < viewport.fromUs || invokeUs > viewport.toUs) {
      viewport.show(invokeUs - viewport.spanUs / 2, invokeUs + viewport.spanUs / 2);
    }
    this.pin(operationItem(operations, row, forcing.has(row)));
  }

  private pin(hit: TimelineItem | undefined): void {
    this.scene.pinned = hit;
    this.eventList.mark(hit);
    this.inspector.follow();
    if (hit) this.tracks.scrollTo(hit);
    this.redraw();
  }

  /** Scrolls the page so that the timeline and its panes are wholly in view. */
  private scrollHere(behavior: ScrollBehavior = 'auto'): void {
    this.root.firstElementChild?.scrollIntoView({ behavior, block: 'nearest' });
  }

  private listen(): void {
    const { canvas } = this.tracks;
    wirePointer(this.tracks, this.scene.viewport, {
      hover: (x, y) => this.hover(x, y),
      leave: () => this.tooltip.hide(),
      click: (x, y) => {
        this.pin({ ...this.timeHit(this.tracks.timeAt(x)), ...this.tracks.hitAt(x, y) });
        this.scrollHere();
      },
      redraw: () => this.redraw(),
    });
    this.eventList.element.addEventListener('click', () => this.scrollHere());
    canvas.addEventListener('keydown', (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      if (this.pressed(event.key.length === 1 ? event.key.toLowerCase() : event.key)) {
        this.scrollHere();
        event.preventDefault();
        this.redraw();
      }
    });
    addEventListener('hashchange', () => this.openAddress() && this.scrollHere());
    new ResizeObserver(() => {
      this.tracks.layOut();
      this.redraw();
    }).observe(this.tracks.pane, { box: 'border-box' });
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.redraw());
    // Switch to the light colours while printing, because paper is white.
    const scheme = document.documentElement.dataset;
    addEventListener('beforeprint', () => {
      scheme.scheme = 'light';
      this.tracks.layOut(Number.POSITIVE_INFINITY);
      this.draw();
    });
    addEventListener('afterprint', () => {
      delete scheme.scheme;
      this.tracks.layOut();
      this.draw();
    });
    for (const each of document.querySelectorAll<HTMLElement>('[data-jump], [data-select]')) {
      each.addEventListener('click', () => {
        const [fromUs = 0, toUs = 0, atUs = (fromUs + toUs) / 2] = (each.dataset.jump ?? '').split(',').map(Number);
        this.open(this.eventList.find(each.dataset.select) ?? { ...this.timeHit(atUs), fromUs, toUs });
        this.scrollHere();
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
    switch (key) {
      case 'ArrowLeft':
        viewport.pan(-viewport.spanUs / 8);
        return true;
      case 'ArrowRight':
        viewport.pan(viewport.spanUs / 8);
        return true;
      case '+':
      case '=':
        viewport.zoom(0.6, zoomAnchorOf(this.scene));
        return true;
      case '-':
        viewport.zoom(1 / 0.6, zoomAnchorOf(this.scene));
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
      case 'f':
        this.openNext(key === 'a' ? this.events.anomalies : this.events.faults);
        return true;
      case 'Enter':
        this.pin(this.timeHit(viewport.middleUs));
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
