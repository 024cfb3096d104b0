import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { loadGuest } from '../../../../src/guests/load.js';
import { buildFolder, buildWith, lacksSupervisor, lacksTool, outcomeOf, TOOLS } from '../../../support/native.js';
import { IS_NIGHTLY, sized } from '../../../support/nightly.js';

describe.skipIf(await lacksSupervisor())('threads that use clocks, chance and TCP', () => {
  const folder = buildFolder();

  for (const tool of TOOLS.filter((each) => IS_NIGHTLY || each !== 'javac')) {
    it.skipIf(lacksTool(tool))(`do the same for a seed, beside a busy loop, and not for another: ${tool}`, async () => {
      const program = await loadGuest(await buildWith(tool, 'workers', folder));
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
