import { html, type Markup } from './markup.js';

/** A button that selects an item of the timeline's event list, and scrolls to the timeline. */
export function showInTimelineButton(key: string): Markup {
  return html`<button type="button" class="show" data-select="${key}" title="Show this moment on the timeline">Show</button>`;
}
