import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { describeProgress, progressView, withoutTimeLeft } from '../../../../src/cli/output/progress.js';
import type { Progress } from '../../../../src/run/record/progress.js';

const PROGRESS: Progress = {
  phase: 'load',
  elapsedUs: 12_400_000,
  totalUs: 60_000_000,
  ok: 2401,
  fail: 12,
  info: 3,
  faults: ['partition', 'kill'],
  leader: { word: 'leader', node: 'n3' },
};

/** A stream that records what was written, and a clock that the test advances. */
function screen(options: { isTTY: boolean; columns?: number }) {
  const written: string[] = [];
  const time = { ms: 0, nowMs: () => time.ms };
  return { written, time, view: progressView({ ...options, write: (text) => written.push(text) }, time) };
}

beforeEach(() => vi.stubEnv('CI', undefined));
afterEach(() => vi.unstubAllEnvs());

describe('progress', () => {
  it('counts the time left down, and shows none once the estimate is old or withdrawn', () => {
    const { written, time, view } = screen({ isTTY: false });
    view.expect({ spentMs: 0, leftMs: 155_000 });
    for (time.ms = 0; time.ms <= 20_000; time.ms += 10_000) view.show('shrinking');
    view.expect({ spentMs: 0, leftMs: 60_000 });
    view.expect(undefined);
    view.show('run 3');
    expect(written).toEqual(['3 min left · shrinking\n', '2 min left · shrinking\n', 'shrinking\n', 'run 3\n']);
  });

  it.each(['40 s left · ', '██░░ 2 h 10 min left · '])('is repeated without its "%s"', (start) => {
    expect(withoutTimeLeft(`${start}3 of 9 · load 2 s`)).toBe('3 of 9 · load 2 s');
  });

  it('is one line of text', () => {
    expect(describeProgress(PROGRESS)).toBe(
      'load 12 s of 60 s · 2401 ok, 12 failed, 3 unknown · partition, kill · leader n3',
    );
  });

  it('never shows a time beyond its total', () => {
    const late = { ...PROGRESS, elapsedUs: 110_000_000, totalUs: 1_000_000 };
    expect(describeProgress(late)).toMatch(/^load is ending, [^·]* after its time limit ·/);
    expect(describeProgress({ ...late, phase: 'recovery' })).toMatch(/^recovery at 110 s ·/);
    expect(describeProgress({ ...late, elapsedUs: 1, totalUs: 500_000 })).toMatch(/^load 0 s of 500 ms ·/);
  });

  it('is one line on a terminal: redrawn ten times a second, shortened to the width, removed at the end', () => {
    const { written, time, view } = screen({ isTTY: true, columns: 40 });
    for (time.ms = 0; time.ms < 1000; time.ms += 10) view.update(PROGRESS);
    expect(written).toHaveLength(10);
    for (const text of written) {
      expect(text).not.toContain('\n');
      expect(visible(text).length).toBeLessThanOrEqual(39);
    }
    view.clear();
    expect(written.at(-1)).toBe('\r\u001b[2K');
  });

  it('is a plain line every ten seconds elsewhere', () => {
    const { written, time, view } = screen({ isTTY: false });
    for (time.ms = 0; time.ms < 30_000; time.ms += 200) view.update(PROGRESS);
    expect(written).toHaveLength(3);
    for (const text of written) expect(text).toMatch(/^[\x20-\x7e·]+\n$/u);
  });

  it('counts the steps of scripted scenarios, whose length no time limit tells', () => {
    expect(describeProgress({ ...PROGRESS, steps: { begun: 7, of: 30 } })).toMatch(/^load 12 s, step 7 of 30 ·/);
  });

  it('of a campaign has the time left, and on a terminal a bar', () => {
    const [terminal, log] = [screen({ isTTY: true }), screen({ isTTY: false })];
    for (const { view } of [terminal, log]) {
      view.expect({ spentMs: 60_000, leftMs: 180_000 });
      view.show('run 3');
    }
    expect(terminal.written.map(visible)).toEqual(['████░░░░░░░░░░░░ 3 min left · run 3']);
    expect(log.written).toEqual(['3 min left · run 3\n']);
  });

  it('is plain in CI even on a terminal', () => {
    vi.stubEnv('CI', 'true');
    const { written, view } = screen({ isTTY: true });
    view.update(PROGRESS, '2 of 9 ');
    expect(written).toEqual([`2 of 9 ${describeProgress(PROGRESS)}\n`]);
  });
});

function visible(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the escape sequences are what is removed.
  return text.replaceAll(/\u001b\[[0-9;]*[A-Za-z]|\r/g, '');
}
