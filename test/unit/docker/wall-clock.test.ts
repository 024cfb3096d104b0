import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lacksCompiler } from '../../support/requirements.js';

describe.skipIf(await lacksCompiler())('the library that moves the wall clock', () => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-clock-'));
  const library = join(folder, 'wall-clock.so');
  const waits = join(folder, 'waits');
  const offset = join(folder, 'offset');
  const env = { LD_PRELOAD: library };

  beforeAll(async () => {
    const define = `-DOFFSET_FILE="${offset}"`;
    await execa('cc', [
      '-w',
      '-std=gnu11',
      '-fno-builtin',
      '-shared',
      '-fPIC',
      define,
      '-o',
      library,
      'docker/wall-clock.c',
    ]);
    await execa('cc', ['-w', '-std=gnu11', '-o', waits, 'test/support/waits.c', '-lpthread', '-lrt']);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  function setOffset(text: string): void {
    writeFileSync(`${offset}.new`, `${text}\n`);
    renameSync(`${offset}.new`, offset);
  }

  it('moves the time of day by the offset in its file', async () => {
    for (const [text, seconds] of [
      ['+0.000', 0],
      ['+3000.250', 3000.25],
      ['-86400.500', -86400.5],
      ['7', 7],
    ] as const) {
      setOffset(text);
      const beforeSeconds = Date.now() / 1000;
      const { stdout } = await execa('date', ['+%s.%N'], { env });
      // However long the program took, it read the clock between its start and its end.
      expect(Number(stdout) - seconds, text).toBeGreaterThan(beforeSeconds - 0.1);
      expect(Number(stdout) - seconds, text).toBeLessThan(Date.now() / 1000 + 0.1);
    }
  });

  it.each([
    ['stands still', '+0', '+0'],
    ['is ahead', '+30', '+30'],
    ['is behind', '-30', '-30'],
    ['jumps forwards', '+0', '+30'],
    ['jumps backwards', '+0', '-30'],
  ])('lets every wait of a server take its time while the clock %s', async (_, before, after) => {
    setOffset(before);
    const program = execa(waits, { env, timeout: 20_000 });
    await new Promise((resolve) => program.stdout.once('data', resolve));
    await wait(200);
    setOffset(after);
    const { stdout } = await program;
    const took = stdout.split('\n').filter((line) => line !== 'all wait');
    expect(took).toHaveLength(22);
    expect(took.filter((line) => Number(line.split(' ')[2]) < 499 || Number(line.split(' ')[2]) > 5000)).toEqual([]);
  });
});
