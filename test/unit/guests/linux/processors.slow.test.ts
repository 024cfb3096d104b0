import { describe, expect, it } from 'vitest';
import { loadGuest } from '../../../../src/guests/load.js';
import { buildFolder, buildWith, lacksSupervisor, lacksTool, outcomeOf } from '../../../support/native.js';

const COUNTS = [
  'nproc',
  'getconf _NPROCESSORS_ONLN',
  'getconf _NPROCESSORS_CONF',
  'grep -c ^processor /proc/cpuinfo',
  'grep -c "^cpu[0-9]" /proc/stat',
];

async function outputOf(commands: readonly string[], processors: number): Promise<string[]> {
  const program = await loadGuest({ file: 'sh', args: ['-c', commands.join(';')] });
  return (await outcomeOf(program, 1, { processors })).log;
}

describe.skipIf(await lacksSupervisor())('the processors of a node', () => {
  const folder = buildFolder();

  it.each([1, 4])('are %i, however a program counts them', async (processors) => {
    expect(await outputOf(COUNTS, processors)).toEqual(COUNTS.map(() => String(processors)));
  });

  it('can be chosen among, but not added to', async () => {
    const commands = ['taskset -c 1,3,5 nproc', 'taskset -c 4 nproc 2>/dev/null || echo refused'];
    expect(await outputOf(commands, 4)).toEqual(['2', 'refused']);
  });

  for (const tool of ['cc', 'go', 'rustc', 'javac'] as const) {
    it.skipIf(lacksTool(tool))(`run threads in the same order for a seed: ${tool}`, async () => {
      const program = await loadGuest(await buildWith(tool, 'workers', folder));
      const first = await outcomeOf(program, 1, { processors: 4 });
      expect([first.end?.exitCode, first.replayWarnings]).toEqual([0, []]);
      expect(await outcomeOf(program, 1, { processors: 4 })).toEqual(first);
    });
  }
});
