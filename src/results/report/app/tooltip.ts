import { element } from './dom.js';
import type { TimelineItem } from './track.js';
import type { TrackCanvas } from './track-canvas.js';

/** Shows the details of the item under the pointer, next to the pointer. */
export class Tooltip {
  readonly element = element('div', { class: 'tip', hidden: '' });

  show(hit: TimelineItem, x: number, y: number, { canvas, pane }: TrackCanvas): void {
    const tip = this.element;
    tip.replaceChildren(itemDetails(hit));
    tip.hidden = false;
    const left = x + 16 + tip.offsetWidth > canvas.clientWidth ? x - 16 - tip.offsetWidth : x + 16;
    const lowest = pane.scrollTop + pane.clientHeight - tip.offsetHeight;
    tip.style.left = `${Math.max(4, left)}px`;
    tip.style.top = `${Math.max(4, Math.min(y + 12, lowest))}px`;
  }

  hide(): void {
    this.element.hidden = true;
  }
}

/** The title and the details of an item. */
export function itemDetails(hit: TimelineItem): HTMLElement {
  const list = element('dl');
  for (const [label, value] of hit.rows) list.append(element('dt', {}, label), element('dd', {}, value));
  return element('div', {}, element('b', {}, hit.title), list);
}
