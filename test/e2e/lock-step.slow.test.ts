import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { nightly, sized } from '../support/nightly.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const example = (file: string) => join(PACKAGE_ROOT, 'src/guests/lock-step/examples', file);
const UNDER_POWER =
  '--durable --nodes 2 --nemesis power:target=all,interval=500ms,duration=200ms --time-limit 2s'.split(' ');

async function runNode(bin: string, flags: readonly string[], start: typeof quickAssay = quickAssay) {
  const folder = temporaryFolder();
  const words = [
    'run',
    'maelstrom',
    '--bin',
    bin,
    '--lock-step',
    '--workload',
    'g-set:rest=1s',
    '--seed',
    '1',
    ...flags,
  ];
  const ended = await start(folder, words);
  return {
    ...ended,
    record: runRecordSchema.parse(JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8'))),
  };
}

function script(text: string): string {
  const file = join(temporaryFolder(), 'node');
  writeFileSync(file, text, { mode: 0o755 });
  return file;
}

describe.each(['gossip.py', 'gossip.mjs'])('the example %s', (file) => {
  const test = file.endsWith('.py') ? it : nightly(it);

  it('has at most 40 lines', () => {
    expect(readFileSync(example(file), 'utf8').trimEnd().split('\n').length).toBeLessThanOrEqual(40);
  });

  test('keeps what it has synced, and a seed gives the same events in every process', async () => {
    const { record } = await runNode(example(file), UNDER_POWER);
    expect(record.checks.find(({ checker }) => checker === 'set-full')?.verdict).toBe('valid');
    expect(record.options.backend).toBe('sim');
    expect(record.counts.faults.power?.confirmed).toBeGreaterThan(1);
    for (let run = 1; run < sized(2, 20); run++) {
      expect((await runNode(example(file), UNDER_POWER, assay)).record.streamHash).toBe(record.streamHash);
    }
  });
});

it('a node that does not sync loses elements', async () => {
  const careless = script(readFileSync(example('gossip.py'), 'utf8').replace('say({"sync": True})', 'pass'));
  const { record } = await runNode(careless, UNDER_POWER);
  expect(record.checks.find(({ checker }) => checker === 'set-full')?.verdict).toBe('invalid');
});

describe('a node that misbehaves', () => {
  const BRIEFLY = '--nodes 1 --nemesis none --time-limit 1s'.split(' ');
  const ends = async (commands: string, says: string) => {
    const { stdout, stderr } = await runNode(script(`#!/bin/sh\nread -r line\n${commands}\n`), BRIEFLY);
    expect(`${stdout}${stderr}`.replace(/\s+/g, ' ')).toContain(says);
  };

  it('and exits is named with its code and its log', () => ends('echo no such table >&2; exit 3', 'no such table'));

  it('and fails on the first line is pointed to the lines of lock-step', () =>
    ends('exit 1', 'it ended in its first step'));

  it('and garbles a line of lock-step is told the right ones', () =>
    ends(`echo '{"idle":true,"wake":5}'; read -r line`, 'the valid control lines are'));

  it('and logs for ever spins', () => ends('yes >&2', 'runs in a busy loop without waiting'));

  nightly(it)('and spins makes the run unknown, with its stack', async () => {
    const { record } = await runNode(
      script('#!/usr/bin/env python3\ndef elect():\n  while 1: pass\nelect()\n'),
      BRIEFLY,
    );
    const message = expect.stringMatching(/line 3 in elect.*in its step for/s);
    expect(record).toMatchObject({ verdict: 'unknown', error: { code: 'spun', message } });
  });

  nightly(it)('and never says that it is idle is told so', () =>
    ends('read -r line', 'answer each input with the line'),
  );
});
