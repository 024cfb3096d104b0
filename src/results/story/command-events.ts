import type { OperationRef } from '../../core/contracts/checker.js';
import { TEST_COMMAND_F } from '../../core/contracts/test-commands.js';
import type { CompletionEvent, InvokeEvent, OperationEvent } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import { groupBy } from '../../core/kernel/maps.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import type { StoryEvent } from './story-event.js';

/** A command that starts more often than this gets one step for all its starts. */
const MOST_STARTS = 2;

interface Started {
  readonly start: InvokeEvent;
  end?: CompletionEvent;
}

/**
 * The starts of test commands up to `untilUs`, each with its end if that came before.
 *
 * @param wrong the operation that has failed. It always gets a step of its own.
 */
export function commandEvents(
  operations: readonly OperationEvent[],
  untilUs: Micros,
  wrong?: OperationRef,
): StoryEvent[] {
  const all: Started[] = [];
  const latest = new Map<number, Started>();
  for (const event of operations.filter(({ f, timeUs }) => f === TEST_COMMAND_F && timeUs <= untilUs)) {
    if (event.kind === 'invoke') {
      const started = { start: event };
      all.push(started);
      latest.set(event.process, started);
    } else Object.assign(latest.get(event.process) ?? {}, { end: event });
  }
  const isWrong = ({ start }: Started) => start.process === wrong?.process && start.timeUs === wrong.invokeUs;
  const others = all.filter((each) => !isWrong(each));
  const groups = [...groupBy(others, ({ start }) => `${start.value} ${start.key}`).values()];
  return [
    ...groups.flatMap((alike) => (alike.length > MOST_STARTS ? together(alike) : alike.map(alone))),
    ...all.filter(isWrong).map(({ start }) => alone({ start })),
  ];
}

function alone({ start: { timeUs, key, value: machine }, end }: Started): StoryEvent {
  const [ending = 'exited with 0'] = end?.error?.split('\n') ?? [];
  const how = end ? `, which ${ending} at ${showTime(end.timeUs)}` : '';
  return { timeUs, text: `${machine} starts ${key}${how}` };
}

function together(alike: readonly Started[]): StoryEvent {
  const [{ start }, { start: last }] = [alike[0], alike.at(-1)] as [Started, Started];
  const { timeUs, text } = alone({ start });
  return { timeUs, text: `${text}, and ${count(alike.length - 1, 'more time')} until ${showTime(last.timeUs)}` };
}
