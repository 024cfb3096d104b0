import { formatTime } from '../axis.js';
import { setTabStop, wireArrowKeys } from './arrow-keys.js';
import { element, scrollToShow } from './dom.js';
import type { SelectableEvents } from './run-events.js';
import type { TimelineItem } from './track.js';

/** The list beside the timeline: the story, the anomalies with their steps, and the faults. */
export class EventList {
  readonly element = element('div', {
    class: 'events',
    role: 'toolbar',
    'aria-orientation': 'vertical',
    'aria-label': 'Events',
  });
  private readonly items = new Map<string, { hit: TimelineItem; button: HTMLElement }>();

  constructor(
    { story, anomalies, notCounted, faults }: SelectableEvents,
    private readonly choose: (hit: TimelineItem) => void,
  ) {
    const steps = (hits: readonly TimelineItem[], kind: string) =>
      hits.map((hit, index) => this.item(hit, kind, String(index + 1)));
    const groups = {
      'How it happened': steps(story, 'step'),
      Anomalies: anomalies.flatMap((hit) => [this.item(hit, 'anomaly', '✗'), ...steps(hit.steps, 'step nested')]),
      Faults: faults.map((hit) => this.item(hit, 'fault', '')),
      'Not counted as violations': notCounted.map((hit) => this.item(hit, 'step', '–')),
    };
    for (const [title, items] of Object.entries(groups)) {
      if (items.length > 0) this.element.append(element('h3', {}, title), ...items);
    }
    this.element.hidden = this.items.size === 0;
    setTabStop(this.element, this.element.querySelector('button'));
    wireArrowKeys(this.element);
  }

  find(key: string | undefined): TimelineItem | undefined {
    return this.items.get(key ?? '')?.hit;
  }

  /** Highlights the selected item, if the list has it. */
  mark(hit: TimelineItem | undefined): void {
    this.element.querySelector('[aria-current]')?.removeAttribute('aria-current');
    const button = this.items.get(hit?.key ?? '')?.button;
    if (!button) return;
    button.setAttribute('aria-current', 'true');
    setTabStop(this.element, button);
    scrollToShow(this.element, button.offsetTop, button.offsetHeight);
  }

  private item(hit: TimelineItem, kind: string, sign: string): HTMLElement {
    const button = element(
      'button',
      { type: 'button', class: kind, tabindex: '-1' },
      element('i', { 'aria-hidden': 'true' }, sign),
      element('span', {}, element('small', {}, formatTime(hit.momentUs ?? hit.fromUs, 1000)), ' ', hit.title),
    );
    button.addEventListener('click', () => this.choose(hit));
    this.items.set(hit.key, { hit, button });
    return button;
  }
}
