import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

describe('assay maelstrom test', () => {
  it.each([
    ['test -w echo', /--bin/],
    ['test --bin ./none', /none/],
    ['test --bin x --nemesis partitions', /Did you mean "partition"/],
    ['analyze -t 1', /assay check/],
    ['', /Choose from: test, serve/],
  ])('ends with 254 for: maelstrom %s', async (line, message) => {
    const { exitCode, stderr } = await quickAssay(temporaryFolder(), ['maelstrom', ...(line.match(/\S+/g) ?? [])]);
    expect([exitCode, stderr]).toEqual([254, expect.stringMatching(message)]);
  });
});
