import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { showShort } from '../../models/operation.js';
import type { LogOperation, ObservedLog, OffsetSlot, Send } from './log.js';
import type { LogObserver } from './observations.js';

/** The kinds of anomalies, worst first. They use Jepsen's names where Jepsen has one. */
export const ANOMALY_KINDS = [
  'inconsistent-offsets',
  'duplicate',
  'unsent-message',
  'aborted-read',
  'lost-write',
  'poll-skip',
  'nonmonotonic-poll',
  'nonmonotonic-send',
  'committed-too-far',
  'unseen',
] as const;

export interface Violation {
  readonly kind: (typeof ANOMALY_KINDS)[number];
  readonly key: string;
  readonly title: string;
  /** The steps that prove it. The last one is the violation. */
  readonly steps: readonly LogOperation[];
  /** The offset of the violation. For a long poll, the story shows only the messages around this offset. */
  readonly offset: number;
}

type Found = Generator<Violation>;

const processOf = ({ operation }: LogOperation) => `process ${operation.invoke.process}`;
const beginOf = ({ operation }: LogOperation): Micros => operation.invoke.timeUs;
const endOf = ({ operation }: LogOperation): Micros => operation.completion?.timeUs ?? Number.POSITIVE_INFINITY;
const hasFailed = ({ operation }: Send) => operation.completion?.kind === 'fail';

export function* violationsIn(log: ObservedLog, observations: LogObserver): Found {
  const slots = [...log.slots.values()].sort((left, right) => left.offset - right.offset);
  yield* sharedOffsets(log, slots);
  yield* wrongMessages(log);
  yield* disorder(log, slots);
  yield* committedTooFar(log, slots, observations.unknownCommitsFromUs);
  // Look for missing messages only if every answer was recorded and parsed. Otherwise a message that seems missing may
  // be in one of the other answers.
  if (observations.oddAnswers.length + observations.unrecordedPolls === 0) yield* missingMessages(log, observations);
}

function* sharedOffsets({ key }: ObservedLog, slots: readonly OffsetSlot[]): Found {
  for (const { offset, placements } of slots) {
    const [first, second] = placements;
    if (second === undefined) continue;
    const both = `${showShort(first.message.value)} and ${showShort(second.message.value)}`;
    const title = `the offset ${offset} of key ${key} has two messages, ${both}`;
    yield { kind: 'inconsistent-offsets', key, title, offset, steps: [first.shownBy, second.shownBy] };
  }
}

function* wrongMessages({ key, messages }: ObservedLog): Found {
  for (const { value, sends, placements, polledBy } of messages.values()) {
    const [first, second] = placements.values();
    if (first === undefined) continue;
    const message = `message ${showShort(value)} of key ${key}`;
    if (second !== undefined && placements.size > sends.length) {
      const title = `the ${message} is at two offsets, ${first.offset} and ${second.offset}`;
      const steps = [...sends.slice(0, 1), first.shownBy, second.shownBy];
      yield { kind: 'duplicate', key, title, offset: second.offset, steps };
    }
    if (polledBy === undefined) continue;
    const polled = `${processOf(polledBy)} polled ${message}`;
    const found = { key, offset: first.offset, steps: [...sends.slice(0, 1), polledBy] };
    if (sends.length === 0) yield { ...found, kind: 'unsent-message', title: `${polled}, which nobody sent` };
    else if (sends.every((send) => beginOf(send) > endOf(polledBy))) {
      yield { ...found, kind: 'unsent-message', title: `${polled} before it was sent` };
    } else if (sends.every(hasFailed))
      yield { ...found, kind: 'aborted-read', title: `${polled}, whose send had failed` };
  }
}

function* disorder({ key, jumps, backwardSends }: ObservedLog, slots: readonly OffsetSlot[]): Found {
  for (const { before, after, steps } of jumps.values()) {
    const polled = `${processOf(steps[1])} polled offset ${after} of key ${key} after offset ${before}`;
    if (after <= before) yield { kind: 'nonmonotonic-poll', key, title: polled, offset: after, steps };
    const next = slots[firstIndexWhere(slots, ({ offset }) => offset > before)];
    if (next === undefined || next.offset >= after) continue;
    const [{ message, shownBy }] = next.placements;
    const title = `${polled}, and so skipped message ${showShort(message.value)} at offset ${next.offset}`;
    yield { kind: 'poll-skip', key, title, offset: next.offset, steps: [shownBy, ...steps] };
  }
  for (const { before, after, steps } of backwardSends) {
    const title = `${processOf(steps[1])} sent two messages to key ${key}, and got offset ${after} after offset ${before}`;
    yield { kind: 'nonmonotonic-send', key, title, offset: after, steps };
  }
}

/**
 * Finds committed offsets that are too high, so that a consumer which starts there would miss a message. Clients commit
 * only what they have polled, so a commit must not cover an offset that no poll has reached. A committed offset that is
 * too low is allowed: a consumer then only gets messages again.
 */
function* committedTooFar({ key, listings }: ObservedLog, slots: readonly OffsetSlot[], unknownFromUs: Micros): Found {
  const reachedUs = slots.map(({ polledFromUs }) => polledFromUs);
  for (let index = slots.length - 2; index >= 0; index--) {
    reachedUs[index] = Math.min(reachedUs[index] as Micros, reachedUs[index + 1] as Micros);
  }
  for (const listing of listings) {
    const missed = slots[firstIndexWhere(reachedUs, (timeUs) => timeUs > endOf(listing))];
    if (missed === undefined || missed.offset >= listing.offset || endOf(listing) >= unknownFromUs) continue;
    const title = `the committed offset of key ${key} was ${listing.offset}, but no client had polled or committed offset ${missed.offset}`;
    yield {
      kind: 'committed-too-far',
      key,
      title,
      offset: missed.offset,
      steps: [missed.placements[0].shownBy, listing],
    };
  }
}

function* missingMessages(log: ObservedLog, observations: LogObserver): Found {
  const { key, highestPolled, stalledPoll } = log;
  const furthest = log.slots.get(highestPolled)?.polledBy;
  const isOver = stalledPoll && observations.isAfterAllSends(stalledPoll) && observations.openFinalPolls.size === 0;
  for (const send of log.unpolled()) {
    const { offset } = send;
    if (offset === undefined) continue;
    const missing = `no poll returned message ${showShort(send.message)} at offset ${offset} of key ${key}`;
    if (furthest !== undefined && offset <= highestPolled) {
      const title = `${missing}, but polls reached offset ${highestPolled}`;
      yield { kind: 'lost-write', key, title, offset, steps: [send, furthest] };
    } else if (isOver) {
      const title = `${missing}, not even the final polls ${showTime(beginOf(stalledPoll) - endOf(send))} after it was acknowledged`;
      yield { kind: 'unseen', key, title, offset, steps: [send, stalledPoll] };
    }
  }
}
