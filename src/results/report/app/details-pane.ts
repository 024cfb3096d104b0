import { shellQuote } from '../../../core/kernel/quote.js';
import { formatTime } from '../axis.js';
import { canDebug, runArgument } from '../debug-command.js';
import { button, commandBox, element } from './dom.js';
import { LinePane } from './line-pane.js';
import { logSource, messageSource } from './line-sources.js';
import { nodeStatus } from './node-status.js';
import { itemDetails } from './tooltip.js';
import { inspectedTimeOf, type TimelineItem, type TimelineState } from './track.js';

interface InspectorActions {
  /** The reader selected a log line, a message or a protocol step. */
  choose(hit: TimelineItem): void;
  zoomTo(hit: TimelineItem): void;
  clear(): void;
}

const HINT =
  'Click anything on the timeline to inspect that moment. While nothing is selected, this pane shows the time at the blue line.';

/** The pane beside the timeline: the selected item, and the debug command, node status, logs and messages of its moment. */
export class DetailsPane {
  readonly element: HTMLElement;
  private readonly time = element('h3');
  private readonly buttons: HTMLElement;
  private readonly details = element('div', {
    class: 'pinned',
    tabindex: '0',
    role: 'group',
    'aria-label': 'Selected item',
    'aria-live': 'polite',
  });
  private readonly command = element('div', { class: 'debug' });
  private readonly nodes = element('div', {
    class: 'nodes',
    tabindex: '0',
    role: 'group',
    'aria-label': 'Node status',
  });
  private readonly panes: readonly LinePane[];
  private readonly run: string;
  /** The item that the pane shows, or the time if no item is selected. */
  private shown: TimelineItem | number | undefined;

  constructor(
    private readonly scene: TimelineState,
    { choose, zoomTo, clear }: InspectorActions,
  ) {
    const { view } = scene;
    this.run = runArgument(
      view.run.id,
      location,
      document.querySelector<HTMLElement>('[data-results]')?.dataset.results,
    );
    const messages = new LinePane(messageSource(view), this.run, choose);
    messages.element.classList.add('messages');
    this.panes = [new LinePane(logSource(view), this.run, choose), messages];
    // On a phone only the first pane is in view, so a run without logs begins with its messages.
    if (view.logs.length === 0) this.panes = this.panes.toReversed();
    if (view.checked?.isImported) this.panes = [];
    this.buttons = element(
      'span',
      { class: 'group' },
      button('Zoom', 'Zoom to the selected item', () => scene.pinned && zoomTo(scene.pinned)),
      button('Clear', 'Clear the selection', clear),
    );
    this.element = element(
      'div',
      { class: 'inspector', role: 'group', 'aria-label': 'Selected moment' },
      element('div', { class: 'toolbar' }, this.time, this.buttons),
      this.details,
      this.command,
      this.nodes,
      ...this.panes.map((pane) => pane.element),
    );
  }

  /** Shows the scene's moment, if it has changed. */
  follow(): void {
    const { pinned, view } = this.scene;
    const momentUs = inspectedTimeOf(this.scene);
    if (this.shown === (pinned ?? momentUs)) return;
    this.shown = pinned ?? momentUs;
    this.time.textContent = `At ${formatTime(momentUs, 1000)}`;
    this.buttons.hidden = pinned === undefined;
    this.details.replaceChildren(pinned ? itemDetails(pinned) : element('span', { class: 'muted' }, HINT));
    if (canDebug(view.run)) {
      const at = pinned?.debugAt ?? `${(Math.min(momentUs, view.endUs) / 1e6).toFixed(6)}s`;
      this.command.replaceChildren(
        commandBox(`npx --no assay debug ${this.run} --at ${shellQuote(at)}`, 'Debug command'),
      );
    }
    this.nodes.hidden = view.nodes.length === 0;
    this.nodes.replaceChildren(nodeStatus(view, momentUs));
    for (const pane of this.panes) pane.setMoment(momentUs, pinned);
    for (const pane of this.panes) pane.scroll();
  }
}
