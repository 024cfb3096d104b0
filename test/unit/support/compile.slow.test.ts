import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { compile } from '../../support/compile.js';
import { temporaryFolder } from '../../support/program.js';

it('a guest is compiled once, and again for other flags, another target or another compiler', async () => {
  const folder = temporaryFolder();
  vi.stubEnv('TMPDIR', folder);
  /** Puts a `cc` first on the PATH that counts its calls, and writes its name and last argument. */
  const install = (name: string): void => {
    const script = `#!/bin/sh\n[ "$1" = -o ] || exit 0\nprintf . >>${folder}/calls\necho ${name} "$3" $GOARCH >"$2"\n`;
    mkdirSync(join(folder, name));
    writeFileSync(join(folder, name, 'cc'), script, { mode: 0o755 });
    vi.stubEnv('PATH', `${join(folder, name)}:${process.env.PATH}`);
  };
  const built = async (flag: string) =>
    readFileSync(await compile('guest', { compiler: 'cc', args: [flag], folder: 'c' }), 'utf8').trim();
  const calls = () => readFileSync(join(folder, 'calls'), 'utf8').length;

  vi.stubEnv('GOARCH', undefined);
  install('native');
  expect([await built('-O1'), await built('-O1'), calls()]).toEqual(['native -O1', 'native -O1', 1]);
  expect(await Promise.all([built('-O2'), built('-O2')])).toEqual(['native -O2', 'native -O2']);
  install('cross');
  expect(await built('-O1')).toBe('cross -O1');
  vi.stubEnv('GOARCH', 'arm64');
  expect(await built('-O1')).toBe('cross -O1 arm64');
});
