import type { LivenessEvent } from '../../core/history/liveness-events.js';
import { showTime } from '../../core/kernel/units.js';
import type { StoryEvent } from './story-event.js';

/** The transfers and changes of members that Assay asked for in the last phase. Those of one try share a step. */
export function restEvents(events: readonly LivenessEvent[]): StoryEvent[] {
  const steps: StoryEvent[] = [];
  let isNewTry = true;
  for (const event of events) {
    isNewTry ||= event.kind === 'try';
    if (event.kind !== 'request') continue;
    const { timeUs, node, what } = event;
    const before = isNewTry ? undefined : steps.pop();
    steps.push(
      before
        ? { ...before, text: `${before.text}; at ${showTime(timeUs)}, ${node} to ${what}` }
        : { timeUs, text: `in the idle cluster, Assay asks ${node} to ${what}` },
    );
    isNewTry = false;
  }
  return steps;
}
