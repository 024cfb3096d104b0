import { describe, expect, it } from 'vitest';
import type { Addressed } from '../../../../spec/specification.js';
import { SentMessages } from '../../../../src/conformance/engine/sent-messages.js';
import { mix32 } from '../../../../src/core/kernel/hash.js';

const message = { type: 'Ping', from: 0, to: 1 };
/** Receives the messages with these numbers, as the engine does. */
const receiveAll = (sent: SentMessages<Addressed>, from: number, to: number) => {
  for (let index = from; index <= to; index++) {
    const digest = mix32(index);
    if (!sent.has(digest))
      sent.await({ digest, eventNumber: index, timeUs: index, message, carrier: 'n1', before: undefined });
  }
};
const MOST = 2 ** 17;

describe('the set of sent messages', () => {
  it('contains a sent message, even if its receipt is read first', () => {
    const sent = new SentMessages();
    sent.add(mix32(1));
    receiveAll(sent, 1, 2);
    expect(sent.unsent().map(({ eventNumber }) => eventNumber)).toEqual([2]);
    sent.add(mix32(2));
    expect(sent.unsent()).toEqual([]);
  });

  it('keeps receipts that wait for their sends, and drops the oldest half if there are too many', () => {
    const sent = new SentMessages();
    receiveAll(sent, 1, MOST);
    expect([sent.dropped, sent.unsent().length]).toEqual([0, MOST]);
    receiveAll(sent, MOST + 1, MOST + 1);
    expect(sent.dropped).toBe(MOST / 2);
    const left = sent.unsent().map(({ eventNumber }) => eventNumber);
    expect([left.length, left[0], left.at(-1)]).toEqual([MOST / 2 + 1, MOST / 2 + 1, MOST + 1]);
  });

  it('drops none if the sends of half of them were read', () => {
    const sent = new SentMessages();
    receiveAll(sent, 1, MOST);
    for (let index = 1; index <= MOST / 2; index++) sent.add(mix32(index));
    receiveAll(sent, MOST + 1, MOST + 1);
    expect(sent.dropped).toBe(0);
    // The Bloom filter has a few false positives, which count as sent.
    expect(sent.unsent().length).toBeGreaterThan(0.95 * (MOST / 2));
  });

  it('estimates the probability that a forged message is not noticed', () => {
    const sent = new SentMessages();
    expect(sent.chanceUnnoticed).toBe(0);
    for (let index = 1; index <= 2 ** 19; index++) sent.add(mix32(index));
    const madeUp = 50_000;
    receiveAll(sent, 2 ** 19 + 1, 2 ** 19 + madeUp);
    const unnoticed = 1 - sent.unsent().length / madeUp;
    expect(unnoticed).toBeGreaterThan(0.9 * sent.chanceUnnoticed);
    expect(unnoticed).toBeLessThan(1.1 * sent.chanceUnnoticed);
    expect(sent.chanceUnnoticed).toBeGreaterThan(0.01);
  });
});
