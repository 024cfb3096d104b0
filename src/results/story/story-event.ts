import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { compareNodeNames } from '../words/describe-fault.js';

/** One sentence of a story. */
export interface StoryEvent {
  readonly timeUs: Micros;
  /** In the present tense, without a full stop. */
  readonly text: string;
  /** True if the event is caused by a fault in the same microsecond, and so must be listed after it. */
  readonly isEffect?: boolean;
  /** Neighbours with the same topic may share a step. */
  readonly topic?: 'faults' | 'leaders' | 'operations' | 'signs' | undefined;
}

/** Ends the sentence about a fault, or about its end, whose effect no probe has seen. */
export const UNCONFIRMED = ', but Assay could not confirm that this took effect';

export function withTopic<Event extends StoryEvent>(topic: StoryEvent['topic'], events: readonly Event[]): Event[] {
  return events.map((event) => ({ ...event, topic }));
}

/** "n1, n2 and n10" */
export function listNodes(nodes: Iterable<NodeId>): string {
  return enumerated([...new Set(nodes)].sort(compareNodeNames));
}

/** "n1 restarts", "n1 and n2 restart" */
export function nodesWithVerb(nodes: Iterable<NodeId>, one: string, several: string): string {
  const all = new Set(nodes);
  return `${listNodes(all)} ${all.size === 1 ? one : several}`;
}

/** "entry 3", "entries 3 and 4", "entries 3 to 9" */
export function describeNumbers(one: string, several: string, from: number, to: number): string {
  return from === to ? `${one} ${from}` : `${several} ${from} ${to === from + 1 ? 'and' : 'to'} ${to}`;
}

/** Splits a list wherever an item does not continue the previous one. */
export function splitIntoStretches<Item>(
  items: Iterable<Item>,
  continues: (before: Item, item: Item) => boolean,
): { first: Item; last: Item }[] {
  const found: { first: Item; last: Item }[] = [];
  for (const item of items) {
    const open = found.at(-1);
    if (open && continues(open.last, item)) open.last = item;
    else found.push({ first: item, last: item });
  }
  return found;
}
