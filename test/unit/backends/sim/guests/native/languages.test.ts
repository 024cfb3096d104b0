import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { findInPath } from '../../../../../../src/backends/process/command.js';
import { loadGuest } from '../../../../../../src/backends/sim/guests/load.js';
import type { Program } from '../../../../../../src/core/contracts/program.js';
import { buildFolder, compileC, lacksSupervisor, outcomeOf } from '../../../../../support/native.js';
import { NATIVE_GUESTS } from '../../../../../support/native-systems.js';
import { IS_NIGHTLY, sized } from '../../../../../support/nightly.js';
import { lack } from '../../../../../support/requirements.js';

const SOURCES = join(NATIVE_GUESTS, 'workers');

describe.skipIf(await lacksSupervisor())('threads that use clocks, chance and TCP', () => {
  const folder = buildFolder();
  const built = async (tool: string, args: string[], cwd = SOURCES): Promise<Program> => {
    const file = join(folder, `workers-${tool}`);
    await execa(
      tool,
      args.map((word) => word.replace('OUTPUT', file)),
      { cwd },
    );
    return { file, args: [] };
  };
  /** By the command that each needs. */
  const languages: Record<string, () => Promise<Program>> = {
    cc: async () => ({ file: await compileC('workers/workers.c', folder), args: [] }),
    go: () => built('go', ['build', '-buildvcs=false', '-o', 'OUTPUT'], join(SOURCES, 'go')),
    rustc: () => built('rustc', ['--edition=2021', '-Dwarnings', '-o', 'OUTPUT', 'workers.rs']),
    python3: async () => ({ file: join(SOURCES, 'workers.py'), args: [] }),
    node: async () => ({ file: join(SOURCES, 'workers.mjs'), args: [], native: true }),
    ...(IS_NIGHTLY && {
      javac: async () => {
        await execa('javac', ['-d', folder, join(SOURCES, 'Workers.java')]);
        await execa('jar', ['cfe', 'workers.jar', 'Workers', 'Workers.class'], { cwd: folder });
        return { file: 'java', args: ['-jar', join(folder, 'workers.jar')] };
      },
    }),
  };

  for (const [tool, build] of Object.entries(languages)) {
    const lacksTool = lack(tool, findInPath(tool) ? undefined : `there is no command \`${tool}\``);
    it.skipIf(lacksTool)(`do the same for a seed, beside a busy loop, and not for another: ${tool}`, async () => {
      const program = await loadGuest(await build());
      const first = await outcomeOf(program, 1);
      expect(first.end?.exitCode, first.log.join('\n')).toBe(0);
      expect(first.log.map((line) => line[0]).sort()).toEqual([...'abc'].flatMap((name) => Array(10).fill(name)));
      const busy = execa('sh', ['-c', 'while :; do :; done'], { reject: false });
      try {
        for (let again = 0; again < sized(1, 19); again++) expect(await outcomeOf(program, 1)).toEqual(first);
      } finally {
        busy.kill();
      }
      expect((await outcomeOf(program, 2)).log).not.toEqual(first.log);
    });
  }
});
