import { type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import type { StoryEvent } from './story-event.js';

/** A story with so many steps is taken in at once. */
export const SHORT_STORY_STEPS = 12;

/** One step tells at most so many `events`, which follow each other within `gapUs`. */
const MOST = { events: 3, gapUs: usFromMs(2000) } as const;

/**
 * Joins neighbours of the same topic, the closest first, until `most` steps are left. It leaves out nothing. If that does not
 * suffice, it joins none, because a long story is easier to read in short steps.
 */
export function inFewerSteps(events: readonly StoryEvent[], most: number): StoryEvent[] {
  const gapBefore = (index: number): Micros => (events[index]?.timeUs ?? 0) - (events[index - 1]?.timeUs ?? 0);
  const joints = [...events.keys()]
    .filter((index) => events[index]?.topic && events[index].topic === events[index - 1]?.topic)
    .filter((index) => gapBefore(index) <= MOST.gapUs)
    .sort((left, right) => gapBefore(left) - gapBefore(right));
  const steps = events.map((event) => [event]);
  for (const index of joints) {
    if (steps.length <= most) break;
    const at = steps.findIndex(([first]) => first === events[index]);
    const joined = steps.slice(at - 1, at + 1).flat();
    if (joined.length <= MOST.events) steps.splice(at - 1, 2, joined);
  }
  return steps.length > most ? [...events] : steps.map((step) => step.reduce(join));
}

function join(
  before: StoryEvent,
  { timeUs, text }: StoryEvent,
  index: number,
  step: readonly StoryEvent[],
): StoryEvent {
  const time = showTime(timeUs);
  const isSame = time === showTime(step[index - 1]?.timeUs ?? 0);
  return { ...before, text: `${before.text}; ${isSame ? '' : `at ${time}, `}${text}` };
}
