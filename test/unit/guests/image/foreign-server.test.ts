import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { refuseForeignServer } from '../../../../src/guests/image/foreign-server.js';
import { ELSEWHERE, HERE } from '../../../support/platform.js';
import { temporaryFolder } from '../../../support/program.js';

it("an image's server for the other architecture is refused, however its command names it", () => {
  const folder = temporaryFolder();
  const elf = (machine: number) => Buffer.from('\x7fELF'.padEnd(20, '\0')).fill(machine, 18, 19);
  mkdirSync(join(folder, 'opt'));
  symlinkSync('/opt', join(folder, 'bin'));
  writeFileSync(join(folder, 'opt/server'), elf(ELSEWHERE.elf));
  writeFileSync(join(folder, 'opt/right'), elf(HERE.elf));
  const check = (program: string) => () =>
    refuseForeignServer({ folder, name: 'mine:1' }, program, { PATH: '/sbin:/bin', PWD: '/opt' });
  for (const program of ['server', './server', '/bin/server']) {
    expect(check(program)).toThrow(new RegExp(`of mine:1, which is built for .*${ELSEWHERE.name}`));
  }
  for (const program of ['right', 'missing', '']) expect(check(program)).not.toThrow();
});
