import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

/** An entry of `expected.json`; see test/inputs/README.md. */
interface Expected {
  readonly exit: readonly number[];
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly says?: string;
  readonly stdin?: boolean;
  readonly why: string;
}

function withInput(path: string, args: readonly string[]) {
  const running = assay(temporaryFolder(), args);
  running.stdin.end(readFileSync(path));
  return running;
}

describe.each(['histories', 'hard-cases'])('the inputs in test/inputs/%s', (name) => {
  const folder = join(PACKAGE_ROOT, 'test', 'inputs', name);
  const expected = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as Record<string, Expected>;

  it.each(Object.entries(expected))('get the right result: %s', async (input, right) => {
    const { exit, command = ['check'], args = [], says = '', stdin, why } = right;
    const path = join(folder, input);
    const { exitCode, stdout, stderr } = await (stdin
      ? withInput(path, [...command, '-', ...args])
      : quickAssay(temporaryFolder(), [...command, path, ...args]));
    // Remove the path from the output, because the file's name may contain the very word that is expected.
    const output = `${stdout}\n${stderr}`.replaceAll(path, 'INPUT');
    expect(exit, `${why}\n${output}`).toContain(exitCode);
    expect(output, why).toMatch(new RegExp(says));
  });
});
