import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { sized } from '../support/nightly.js';
import { folderWith } from '../support/plugin-folder.js';
import { quickAssay } from '../support/quick-assay.js';
import { lacksGo } from '../support/requirements.js';

const ANNOUNCED = /```sh\n(?<commands>[^`]*)\n```\n\nThe verdict is _\w+_, with exit code (?<code>\d)/g;

describe('assay new node', async () => {
  for (const language of ['python', 'javascript', 'go']) {
    it.skipIf(language === 'go' && (await lacksGo()))(
      `writes a node in ${language} that passes alone and fails with three, as its README says`,
      async () => {
        const folder = folderWith({ 'package.json': '{ "type": "commonjs" }' });
        expect((await quickAssay(folder, ['new', 'node', 'json', '--language', language])).exitCode).toBe(0);
        const own = join(folder, 'json');
        const codes: unknown[] = [];
        for (const { groups } of readFileSync(join(own, 'README.md'), 'utf8').matchAll(ANNOUNCED)) {
          const commands = groups?.commands?.split('\n') ?? [];
          const [, , , ...words] = commands.pop()?.split(' ') ?? [];
          for (const build of commands) await execa('sh', ['-c', build], { cwd: own });
          const shorter = sized(['--time-limit', '2', '--rate', '75'], []);
          const { exitCode, stdout, stderr } = await quickAssay(own, [...words, ...shorter, '--seed', '1']);
          expect(exitCode, stdout + stderr).toBe(Number(groups?.code));
          expect(stdout).toMatch(exitCode === 0 ? /✓ Linearizability/ : /✗ Linearizability.*✓ Well-formed messages/s);
          codes.push(exitCode);
        }
        expect(codes).toEqual([0, 1]);
      },
    );
  }
});
