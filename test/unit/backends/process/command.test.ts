import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { dockerBackend } from '../../../../src/backends/docker/backend.js';
import { processBackend } from '../../../../src/backends/process/backend.js';
import { resolveCommand } from '../../../../src/backends/process/command.js';
import { whyNotRunnable } from '../../../../src/run/plan/unsupported-faults.js';
import { hostedWitness, witnessProgram, witnessServer } from '../../../contract/witness/systems.js';
import { temporaryFolder } from '../../../support/program.js';

function script(text: string, mode = 0o755): string {
  const file = join(temporaryFolder(), 'node.py');
  writeFileSync(file, text, { mode });
  return file;
}

function refusal(message: string, wayOut: string) {
  const [why, how] = [expect.stringContaining(message), expect.stringContaining(wayOut)];
  return expect.objectContaining({ code: 'bad-file', message: why, wayOut: how });
}

it.each([
  ['print(1)\n', 'does not begin with `#!`', '#!/usr/bin/env python3'],
  ['', 'it is empty', '#!/usr/bin/env python3'],
  ['#!\n', 'names no interpreter', '#!/usr/bin/env python3'],
  ['#!/bin/sh\r\necho\r\n', 'ends in CRLF', 'LF line endings'],
  ['\uFEFF#!/bin/sh\n', 'byte order mark', 'without BOM'],
  ['#!/no/python\n', 'names /no/python', 'Install the interpreter'],
  ['#!/usr/bin/env no-python\n', 'no-python, which is not in PATH', 'Install the interpreter'],
  ['#!/usr/bin/env -S no-python -u\n', 'no-python, which is not in PATH', 'Install the interpreter'],
  ['PK\x03\x04\0', 'an archive', 'java -jar'],
])('refuses the program %j: %s', (text, message, wayOut) => {
  expect(() => resolveCommand({ file: script(text), args: [] })).toThrow(refusal(message, wayOut));
});

it.runIf(process.platform === 'linux')('refuses an option after the interpreter of `env`', () => {
  const file = script('#!/usr/bin/env sh -e\n');
  expect(() => resolveCommand({ file, args: [] })).toThrow(refusal('as a single name', '#!/usr/bin/env -S sh -e'));
});

it('refuses what is missing, a folder, and a file that is not executable', () => {
  const start = (file: string) => () => resolveCommand({ file, args: [] });
  expect(start('./no-node')).toThrow(refusal(`there is no file ${resolve('no-node')}`, 'Check the path'));
  expect(start('no-node')).toThrow(refusal('nor in PATH', 'Check the path'));
  expect(start('python3 node.py')).toThrow(refusal('nor in PATH', 'its arguments separately'));
  expect(start('./src')).toThrow(refusal('it is a folder', 'Name the executable file'));
  const file = script('#!/bin/sh\n', 0o644);
  expect(start(file)).toThrow(refusal('not executable', `chmod +x ${file}`));
});

it('makes the paths of the program and of existing files absolute, and leaves other arguments', () => {
  const file = script('#!/usr/bin/env -S sh -e\n');
  const folder = join(temporaryFolder(), 'data');
  mkdirSync(folder);
  const same = [relative('.', folder), 'no.json', '-v', '', 'LICENSE'];
  expect(
    resolveCommand({ file: relative('.', file), args: ['package.json', '--in=./knip.json', ...same] }),
  ).toMatchObject({
    file,
    args: [resolve('package.json'), `--in=${resolve('knip.json')}`, ...same],
  });
  expect(resolveCommand({ file: 'sh', args: ['LICENSE'] }).args).toEqual([resolve('LICENSE')]);
});

it('each backend refuses the nodes of the others, and names the one that runs them', async () => {
  const cases = [
    [dockerBackend, witnessProgram, 'process'],
    [processBackend, hostedWitness, 'sim'],
    [processBackend, witnessServer, 'docker'],
  ] as const;
  for (const [backend, system, other] of cases) {
    expect(whyNotRunnable(await backend.abilities(system))).toContain(`Try --backend ${other}`);
  }
});
