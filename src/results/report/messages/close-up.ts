import type { Micros } from '../../../core/kernel/units.js';
import type { MessageWindow, Traffic } from './messages.js';

/** How many messages one figure can show legibly. */
export const MAX_FIGURE_MESSAGES = 40;
/** The share of the shown messages that were sent before the moment. It is high, because the causes lie before it. */
export const SHARE_BEFORE_FOCUS = 0.8;

/** The last messages before a moment and the first after it, for one figure. Undefined if none were read there. */
export function closeUpExchange(
  { spans, messages, steps }: Traffic,
  momentUs: Micros,
  count = MAX_FIGURE_MESSAGES,
): MessageWindow | undefined {
  const covering = spans.filter(({ fromUs, toUs }) => fromUs <= momentUs && momentUs <= toUs);
  const near = messages.filter(({ sentUs }) => covering.some(({ fromUs, toUs }) => fromUs <= sentUs && sentUs <= toUs));
  const split = near.findLastIndex(({ sentUs }) => sentUs <= momentUs) + 1;
  const before = Math.round(count * SHARE_BEFORE_FOCUS);
  const shown = near.slice(Math.max(0, split - before), split + count - before);
  if (shown.length === 0) return undefined;
  const times = [momentUs, ...shown.map(({ sentUs }) => sentUs)];
  const [fromUs, toUs] = [Math.min(...times), Math.max(...times)];
  return { momentUs, messages: shown, steps: steps.filter(({ timeUs }) => timeUs >= fromUs && timeUs <= toUs) };
}
