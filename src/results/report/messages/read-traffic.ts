import type { Micros } from '../../../core/kernel/units.js';
import { NearestItems } from '../run-view/nearest.js';
import { SHARE_BEFORE_FOCUS } from './close-up.js';
import type { FocusTime, LocalStep, Message, Traffic } from './messages.js';
import { pairArrivals } from './pair-arrivals.js';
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
  const { sendings, spans } = await chooseSendings(traceFile, foci);
  if (spans.length === 0) return { spans, messages: [], steps: [] };
  const copies = new Map<string, Copies>();
  for (const line of sendings.values()) {
    const message = messageOfLine(line);
    if (message) copies.set(keyOf(message), { message, sent: [], arrivalsUs: [] });
  }
  const steps: LocalStep[] = [];
  await visitTrace(traceFile, (line) => {
    const { name, number, timeUs } = line;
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

/** Picks the messages to show. Returns the line numbers of their sends, and the time spans that they cover. */
async function chooseSendings(
  traceFile: string,
  foci: readonly FocusTime[],
): Promise<{ sendings: Map<number, TraceLine>; spans: Traffic['spans'] }> {
  const sendings = new Map<number, TraceLine>();
  if (foci.length === 0) return { sendings, spans: [] };
  const sides = foci.map(({ momentUs, messages }) => ({
    momentUs,
    before: new NearestItems<TraceLine>(Math.round(messages * SHARE_BEFORE_FOCUS)),
    after: new NearestItems<TraceLine>(Math.round(messages * (1 - SHARE_BEFORE_FOCUS))),
  }));
  await visitTrace(traceFile, (line) => {
    if (line.name !== 'Send') return;
    for (const { momentUs, before, after } of sides) {
      const distanceUs = Math.abs(line.timeUs - momentUs);
      if (distanceUs <= NEAR_US) (line.timeUs > momentUs ? after : before).add(distanceUs, line);
    }
  });
  const spans = sides.flatMap(({ momentUs, before, after }) => {
    const lines = [...before.items(), ...after.items()];
    for (const line of lines) sendings.set(line.number, line);
    const times = [momentUs, ...lines.map(({ timeUs }) => timeUs)];
    return lines.length === 0 ? [] : [{ fromUs: Math.min(...times), toUs: Math.max(...times) }];
  });
  return { sendings, spans };
}

/** In a trace of the network, the arrival of entries does not repeat them, but has their request's number. */
function keyOf({ from, to, type, content }: Copies['message']): string {
  const number = type === 'AppendEntries' ? /"rpcNumber":(\d+)/.exec(content)?.[1] : undefined;
  return `${from} ${to} ${number ?? content}`;
}

function clipped<Item extends { readonly content: string }>(item: Item): Item {
  return item.content.length > MAX_CONTENT ? { ...item, content: `${item.content.slice(0, MAX_CONTENT)} …` } : item;
}
