import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import packet from '../../../../nemeses/packet.js';
import { durationMs, numberOption } from '../../../../src/core/contracts/options.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { parseOptions } from '../../../../src/run/catalogue/parse-options.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';
import { replayCommand } from '../../../../src/run/record/replay-command.js';

const schema = z.object({
  interval: durationMs(4000),
  timeoutMs: durationMs(500).describe('how long'),
  timeout_ms: durationMs(500),
  terms: durationMs(500),
  lagMs: numberOption(3),
  titleMs: z.string().default(''),
  leaseMs: durationMs(500).refine((value) => value >= 10, 'must be ten milliseconds at least'),
});

const read = (given: Record<string, unknown>) => parseOptions('system x', schema, given);

describe('a plain number', () => {
  it.each([
    ['timeoutMs', '2000', 2000],
    ['timeoutMs', ' 2.5 ', 2.5],
    ['timeoutMs', 2000, 2000],
    ['timeoutMs', '2s', 2000],
    ['timeout_ms', '2000', 2000],
    ['interval', '2', 2000],
    ['interval', '2ms', 2],
    ['interval', 2000, 2000],
    ['terms', '2', 2000],
    ['lagMs', '7', 7],
    ['titleMs', '7', '7'],
  ])('%s=%o is %o', (name, value, parsed) => {
    expect(read({ [name]: value })[name]).toBe(parsed);
  });

  it('is reported with its unit if it is rejected', () => {
    expect(() => read({ leaseMs: '5' })).toThrow(/"leaseMs" of system x cannot be "5" \(milliseconds\): must be ten/);
    const inSeconds = z.object({ beat: durationMs(100).refine((value) => value < 1000, 'is too long') });
    expect(() => parseOptions('system y', inSeconds, { beat: '100' })).toThrow(
      /cannot be "100" \(seconds; for milliseconds, write 100ms\): is too long/,
    );
  });
});

it('a delay of 100 is reported as seconds, since milliseconds were probably meant', () => {
  expect(() => parseOptions('nemesis packet', packet.options, { delay: '100' })).toThrow(
    /"delay" of nemesis packet cannot be "100" \(seconds; for milliseconds, write 100ms\): must be 10s or less/,
  );
  expect(parseOptions('nemesis packet', packet.options, { delay: '1' })).toMatchObject({ delay: 1000 });
});

describe('the options in the record of a run', () => {
  const plan = async (...[given]: Parameters<typeof runOptions>) =>
    planRun(runOptions(given), await loadCatalogue(process.cwd()));

  it('mean the same on the command line as in the program that gave them', async () => {
    const { options, systemOptions, nemeses } = await plan({
      system: 'raft',
      systemOptions: { electionTimeoutMs: 800, snapshotEntries: 50 },
      nemeses: [{ name: 'packet', options: { delay: 50, interval: 2000, probability: 0.5 } }],
    });
    expect(systemOptions).toMatchObject({ electionTimeoutMs: 800, snapshotEntries: 50 });
    expect(nemeses[0]?.options).toMatchObject({ delay: 50, interval: 2000 });
    const command = replayCommand(options);
    expect(command).toContain('--election-timeout-ms 800ms --snapshot-entries 50');
    expect(command).toContain('packet:delay=50ms,interval=2000ms,probability=0.5');
  });

  it('are the texts that the command line gave', async () => {
    const systemOptions = { electionTimeoutMs: '800' };
    const planned = await plan({ system: 'raft', systemOptions });
    expect(planned.options.systemOptions).toEqual(systemOptions);
    expect(planned.systemOptions).toMatchObject({ electionTimeoutMs: 800 });
  });
});

describe('an option of a plain zod type', () => {
  const plain = z.object({
    sync: z.boolean().default(true),
    fast: z.boolean().optional(),
    coerced: z.coerce.boolean().default(true),
    size: z.number().int().min(1).default(3),
    name: z.string().default(''),
    interval: durationMs(1),
  });

  it.each([
    ['sync', 'false', false],
    ['fast', 'true', true],
    ['fast', '', true],
    ['coerced', 'false', false],
    ['size', '7', 7],
    ['name', 'true', 'true'],
  ])('takes %s=%s from the command line', (name, text, value) => {
    expect(parseOptions('system x', plain, { [name]: text })[name]).toBe(value);
  });

  it.each([
    ['sync', 'maybe', /cannot be "maybe"/],
    ['size', '0', /cannot be "0": Too small/],
    ['interval', '-5', /is not a duration/],
  ])('refuses %s=%s', (name, text, message) => {
    expect(() => parseOptions('system x', plain, { [name]: text })).toThrow(message);
  });
});
