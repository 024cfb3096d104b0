import { describe, expect, it } from 'vitest';
import { retryProbe } from '../../../../../src/backends/docker/faults/retry-probe.js';
import { AssayError } from '../../../../../src/core/kernel/errors.js';
import type { ProbeResult } from '../../../../../src/core/ports/probe.js';
import { HurriedClock } from '../../hurried-clock.js';

const refused = (statusCode: number, text = `refused with ${statusCode}`) =>
  new AssayError('harness', text, undefined, { cause: { statusCode } });

/** Returns these answers one after the other, and then repeats the last one. */
function answering(...answers: Array<ProbeResult | Error>): {
  attempt: () => Promise<ProbeResult>;
  asked: () => number;
} {
  let asked = 0;
  return {
    asked: () => asked,
    attempt: async () => {
      const answer = answers[Math.min(asked++, answers.length - 1)] as ProbeResult | Error;
      if (answer instanceof Error) throw answer;
      return answer;
    },
  };
}

const yes: ProbeResult = { confirmed: true, detail: 'yes' };
const no: ProbeResult = { confirmed: false, detail: 'no' };

const FREE = { isHindered: false };
const calmFrom = (timeUs: number) => ({ clock: new HurriedClock(), calmFromUs: () => timeUs });

describe('retryProbe', () => {
  it('returns the first confirmation', async () => {
    const { attempt, asked } = answering(no, yes);
    expect(await retryProbe(FREE, calmFrom(0), attempt)).toEqual(yes);
    expect(asked()).toBe(2);
  });

  it('tries again if the container was killed during an attempt', async () => {
    const { attempt } = answering(refused(409), yes);
    expect(await retryProbe(FREE, calmFrom(0), attempt)).toEqual(yes);
  });

  it.each([
    'Container 18420d1f is not running: Exited (137) Less than a second ago',
    'OCI runtime pause failed: unable to freeze: unknown',
  ])('tries again when the engine tells it as a failure of its own: %s', async (text) => {
    const { attempt } = answering(refused(500, text), yes);
    expect(await retryProbe(FREE, calmFrom(0), attempt)).toEqual(yes);
  });

  it('throws any other error', async () => {
    const { attempt } = answering(refused(500));
    await expect(retryProbe(FREE, calmFrom(0), attempt)).rejects.toThrow('refused with 500');
  });

  it('gives up in time and returns the last result', async () => {
    const { attempt } = answering(no, refused(409));
    expect(await retryProbe(FREE, calmFrom(0), attempt)).toEqual({
      confirmed: false,
      detail: 'refused with 409 (Assay gave up after 10.20 s)',
    });
  });

  it.each([
    ['waits for a node that another fault holds for a minute', true],
    ['does not wait for a fault that leaves the node alone', false],
  ])('%s', async (_, isHindered) => {
    const ports = calmFrom(60e6);
    const probe = await retryProbe({ isHindered }, ports, async () => (ports.clock.nowUs() > 60e6 ? yes : no));
    expect(probe.confirmed).toBe(isHindered);
  });

  it('gives up a node that is held for ever', async () => {
    expect((await retryProbe({ isHindered: true }, calmFrom(60e6), async () => no)).confirmed).toBe(false);
  });
});
