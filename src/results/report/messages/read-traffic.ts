import type { Micros } from '../../../core/kernel/units.js';
import { stepName } from '../run-view/event-lines.js';
import { NearestItems } from '../run-view/nearest.js';
import { SHARE_BEFORE_FOCUS } from './close-up.js';
import type { FocusTime, LocalStep, Message, Traffic } from './messages.js';
import { pairArrivals } from './pair-arrivals.js';
import { type ParsedMessage, parseMessages } from './parse-messages.js';
import { messageOfLine, stepOfLine, type TraceLine, visitTrace } from './trace-lines.js';

/** Only messages sent within this time of a moment are shown with it. */
const NEAR_US = 10_000_000;
/**
 * A message that is in flight for longer counts as lost. The limit is high, because a message to a paused node waits
 * until the pause ends.
 */
const LONGEST_FLIGHT_US = 30_000_000;
/** Longer contents are cut: a message may hold a whole log. */
const MAX_CONTENT = 600;

/** All sends and arrivals of identical messages on one link. */
interface Copies {
  readonly message: Omit<Message, 'sentUs' | 'receivedUs'>;
  readonly sent: Pick<TraceLine, 'number' | 'timeUs'>[];
  readonly arrivalsUs: Micros[];
}

/**
 * Reads the messages and steps around several moments, in bounded memory. It reads the trace twice, because the events
 * of different nodes may be anywhere in the file: an arrival may precede its send.
 */
export async function readTraffic(traceFile: string, foci: readonly FocusTime[]): Promise<Traffic> {
  const chosen = new Sendings<TraceLine>(foci);
  if (foci.length > 0)
    await visitTrace(traceFile, (line) => stepName(line.text) === 'Send' && chosen.offer(line.timeUs, line));
  const { items, spans } = chosen.finish();
  const sendings = new Set(items.map(({ number }) => number));
  if (spans.length === 0) return { spans, messages: [], steps: [] };
  const copies = new Map<string, Copies>();
  for (const line of items) {
    const message = messageOfLine(line);
    if (message) copies.set(keyOf(message), { message, sent: [], arrivalsUs: [] });
  }
  const steps: LocalStep[] = [];
  await visitTrace(traceFile, (line) => {
    const { number, timeUs } = line;
    const name = stepName(line.text);
    const isMessage = name === 'Send' || name === 'Receive';
    const afterUs = isMessage ? LONGEST_FLIGHT_US : 0;
    if (!spans.some(({ fromUs, toUs }) => timeUs >= fromUs && timeUs <= toUs + afterUs)) return;
    if (isMessage) {
      const message = messageOfLine(line);
      const equal = message && copies.get(keyOf(message));
      if (name === 'Send') equal?.sent.push({ number, timeUs });
      else equal?.arrivalsUs.push(timeUs);
    } else {
      const step = stepOfLine(line);
      if (step) steps.push(clipped(step));
    }
  });
  const messages = [...copies.values()].flatMap(({ message, sent, arrivalsUs }) => {
    const received = pairArrivals(
      sent.map(({ timeUs }) => timeUs),
      arrivalsUs,
    );
    return sent.flatMap(({ number, timeUs }, index): Message[] =>
      sendings.has(number) ? [{ ...clipped(message), sentUs: timeUs, receivedUs: received[index] }] : [],
    );
  });
  return {
    spans,
    messages: messages.sort((left, right) => left.sentUs - right.sentUs),
    steps: steps.sort((left, right) => left.timeUs - right.timeUs),
  };
}

/** The same for a log of messages, whatever its protocol. */
export async function readLoggedTraffic(file: string, isRaft: boolean, foci: readonly FocusTime[]): Promise<Traffic> {
  const lines: TraceLine[] = [];
  const isNear = ({ timeUs }: TraceLine): boolean =>
    foci.some(({ momentUs }) => momentUs - NEAR_US <= timeUs && timeUs <= momentUs + NEAR_US + LONGEST_FLIGHT_US);
  if (foci.length > 0) await visitTrace(file, (line) => isNear(line) && lines.push(line));
  const chosen = new Sendings<ParsedMessage>(foci);
  for (const each of parseMessages(lines, isRaft)) if ('sentUs' in each) chosen.offer(each.sentUs, each);
  const { items, spans } = chosen.finish();
  const messages = items
    .sort((left, right) => left.id - right.id)
    .map(({ from, to, sentUs, deliveredUs: receivedUs, type, fields, facts }) =>
      clipped({ from, to, sentUs, receivedUs, type, content: JSON.stringify(fields ?? facts ?? {}) }),
    );
  return { spans, messages, steps: [] };
}

/** Picks the messages to show. */
class Sendings<Item> {
  private readonly sides;

  constructor(foci: readonly FocusTime[]) {
    this.sides = foci.map(({ momentUs, messages }) => ({
      momentUs,
      before: new NearestItems<readonly [Micros, Item]>(Math.round(messages * SHARE_BEFORE_FOCUS)),
      after: new NearestItems<readonly [Micros, Item]>(Math.round(messages * (1 - SHARE_BEFORE_FOCUS))),
    }));
  }

  offer(timeUs: Micros, item: Item): void {
    for (const { momentUs, before, after } of this.sides) {
      const distanceUs = Math.abs(timeUs - momentUs);
      if (distanceUs <= NEAR_US) (timeUs > momentUs ? after : before).add(distanceUs, [timeUs, item]);
    }
  }

  /** Those that were picked, and the time spans that they cover. */
  finish(): { items: Item[]; spans: Traffic['spans'] } {
    const items = new Set<Item>();
    const spans = this.sides.flatMap(({ momentUs, before, after }) => {
      const picked = [...before.items(), ...after.items()];
      for (const [, item] of picked) items.add(item);
      const times = [momentUs, ...picked.map(([timeUs]) => timeUs)];
      return picked.length === 0 ? [] : [{ fromUs: Math.min(...times), toUs: Math.max(...times) }];
    });
    return { items: [...items], spans };
  }
}

function keyOf({ from, to, content }: Copies['message']): string {
  return `${from} ${to} ${content}`;
}

function clipped<Item extends { readonly content: string }>(item: Item): Item {
  return item.content.length > MAX_CONTENT ? { ...item, content: `${item.content.slice(0, MAX_CONTENT)} …` } : item;
}
