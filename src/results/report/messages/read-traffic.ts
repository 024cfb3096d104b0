import { NearestItems } from '../run-view/nearest.js';
import { SHARE_BEFORE_FOCUS } from './close-up.js';
import type { FocusTime, LocalStep, Traffic } from './messages.js';
import { Deliveries } from './pair-arrivals.js';
import { contentOf, type SentMessage, type TraceLine, visitTrace } from './trace-lines.js';

/** Only messages sent within this time of a moment are shown with it. */
const NEAR_US = 10_000_000;
/**
 * A message that is in flight for longer counts as lost. The limit is high, because a message to a paused node waits
 * until the pause ends.
 */
const LONGEST_FLIGHT_US = 30_000_000;
/** Longer contents are cut: a message may hold a whole log. */
const MAX_CONTENT = 600;

/**
 * Reads the messages and steps around several moments, in bounded memory. It reads the file twice, because the events
 * of different nodes may be anywhere in a trace: an arrival may precede its send.
 *
 * @param file a trace, or a log of messages
 * @param isRaft whether such a log is Raft's
 */
export async function readTraffic(file: string, foci: readonly FocusTime[], isRaft = false): Promise<Traffic> {
  const { sendings, spans } = await chooseSendings(file, foci);
  if (spans.length === 0) return { spans, messages: [], steps: [] };
  const contents = [...sendings.values()].map((line) => contentOf(line, isRaft));
  const keys = new Set(contents.map((content) => content?.kind === 'sent' && content.key));
  const deliveries = new Deliveries();
  const shown: SentMessage[] = [];
  const steps: LocalStep[] = [];
  await visitTrace(file, (line) => {
    const { name, number, timeUs } = line;
    const afterUs = name === 'Send' || name === 'Receive' ? LONGEST_FLIGHT_US : 0;
    if (!spans.some(({ fromUs, toUs }) => timeUs >= fromUs && timeUs <= toUs + afterUs)) return;
    const content = contentOf(line, isRaft);
    if (content?.kind === 'step') {
      const { kind: _, name: __, timeUs: ___, node, ...rest } = Object(content.event);
      steps.push({ node, timeUs, name, content: clipped(rest) });
    } else if (content && keys.has(content.key)) {
      deliveries.note(content, line);
      if (content.kind === 'sent' && sendings.has(number)) shown.push(content.message);
    }
  });
  deliveries.pair();
  const messages = shown.map(({ from, to, sentUs, deliveredUs: receivedUs, type, facts = {}, fields = facts }) => {
    return { from, to, sentUs, receivedUs, type, content: clipped(fields) };
  });
  return {
    spans,
    messages: messages.sort((left, right) => left.sentUs - right.sentUs),
    steps: steps.sort((left, right) => left.timeUs - right.timeUs),
  };
}

/** Picks the messages to show. Returns the line numbers of their sends, and the time spans that they cover. */
async function chooseSendings(
  file: string,
  foci: readonly FocusTime[],
): Promise<{ sendings: Map<number, TraceLine>; spans: Traffic['spans'] }> {
  const sendings = new Map<number, TraceLine>();
  if (foci.length === 0) return { sendings, spans: [] };
  const sides = foci.map(({ momentUs, messages }) => ({
    momentUs,
    before: new NearestItems<TraceLine>(Math.round(messages * SHARE_BEFORE_FOCUS)),
    after: new NearestItems<TraceLine>(Math.round(messages * (1 - SHARE_BEFORE_FOCUS))),
  }));
  await visitTrace(file, (line) => {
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

function clipped(value: unknown): string {
  const json = JSON.stringify(value);
  return json.length > MAX_CONTENT ? `${json.slice(0, MAX_CONTENT)} …` : json;
}
