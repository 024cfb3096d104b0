import { execSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { runOptions } from 'assay';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildFolder, compileC, lacksSupervisor } from '../support/native.js';
import { NATIVE_GUESTS } from '../support/native-systems.js';
import { assay } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { zipOf } from '../support/zip.js';

/** It ends early unless it finds all its files, in their order. */
const START = `#!/bin/sh -e
cd "$(dirname "$0")"
test -r marker
test "$(ls -U parts | tr -d '\\n')" = abcdef
test "$(cat ../beside/word)" = there
test "$(ls -l private | cut -d ' ' -f 5)" = 14
$(printf 'own-%s' tool)
for part in $(echo "$PWD:$PATH" | tr '/:' '  '); do test -e "$part" || :; done
test "$(command -v "\${TOOL:-cksum}")" = /assay/home/work/project/first/cksum
test "$($(printf 'un%s' ame))" = shadow
test "$(ls -U /usr/bin)" = "$(ls /usr/bin)"
cd /assay/data
touch b c a
test "$(ls -U | tr -d '\\n')" = cba
exec "$OLDPWD/keeper" "$(cat "$OLDPWD/end")"
`;

const FILES: Readonly<Record<string, string>> = {
  'start.sh': START,
  marker: '',
  'first/cksum': '#!/bin/sh\n',
  'second/bin/uname': '#!/bin/sh\necho shadow',
  end: 'segv',
  port: '8080',
  private: 'private-secret',
  '../beside/path-secret/unused': '',
  '../beside/word': 'there',
  '../tools/own-tool': '#!/bin/sh\n',
  ...Object.fromEntries([...'dbfaec'].map((name) => [`parts/${name}`, ''])),
  'store/naming/package.json': '{}',
  'store/naming/index.js': "module.exports = 'started';",
  'systems/started.ts': `import { readFileSync } from 'node:fs';
    import name from 'naming';
    import keeper from '../lib/keeper.ts';
    export default { ...keeper, name, node: { ...keeper.node,
      program: new URL('../start.sh', import.meta.url), clientPort: Number(readFileSync('port', 'utf8')) } };`,
};

describe.skipIf(await lacksSupervisor())('the crash of a server that a script starts', () => {
  const top = buildFolder();
  const [first, moved, home] = ['ci/project', 'a/longer/path/checkout', 'home'].map((name) => join(top, name)) as [
    string,
    string,
    string,
  ];
  const archive = join(top, 'out/new/bug.tar.gz');
  const pathOf = (project: string, more = '') => ({
    PATH: `${more}${project}/first:${project}/second/bin:${process.env.PATH}:${dirname(project)}/tools:${dirname(project)}/beside/path-secret`,
  });
  let id: string;
  let packing: Awaited<ReturnType<typeof assay>>;

  beforeAll(async () => {
    for (const [name, text] of Object.entries(FILES)) {
      mkdirSync(dirname(join(first, name)), { recursive: true });
      writeFileSync(join(first, name), text, { mode: 0o755 });
    }
    for (const folder of [home, join(first, 'node_modules'), join(top, 'a/longer')])
      mkdirSync(folder, { recursive: true });
    symlinkSync('../store/naming', join(first, 'node_modules/naming'));
    cpSync(join(NATIVE_GUESTS, 'systems'), join(first, 'lib'), { recursive: true });
    await compileC('keeper.c', first);
    execSync('git init -q && git add end port', { cwd: first });
    const flags = '--backend sim --nemesis none --time-limit 1s --recovery 1s --rate 50 --seed 1 --json'.split(' ');
    const { stdout, stderr, exitCode } = await assay(first, ['run', 'started', ...flags], pathOf(first));
    expect(exitCode, stderr).toBe(1);
    id = JSON.parse(stdout).id;
    const variables = { ...pathOf(first), TOKEN: 'variable-secret' };
    packing = await assay(first, ['replay', id, '--pack', archive, '--pack-file', '../beside'], variables);
    renameSync(first, join(dirname(first), 'checkout'));
    renameSync(dirname(first), dirname(moved));
  });

  it('is packed with a list of its files, without variables and without the files that it did not open', () => {
    expect(packing.exitCode, packing.all).toBe(1);
    for (const name of ['keeper', 'start.sh', 'port', 'systems/started.ts', 'lib/races.ts'])
      expect(packing.stdout).toContain(`./${name}\n`);
    expect(packing.stdout).not.toMatch(/different events|quorum|passwd/);
    expect(
      /(private|path|variable)-secret/.exec(gunzipSync(readFileSync(archive)).toString('latin1'))?.[0],
    ).toBeUndefined();
    expect(readdirSync(dirname(archive))).toEqual(['bug.tar.gz']);
  });

  it('replays from its archive to the byte, without the project, but only with consent', async () => {
    const refused = await quickAssay(home, ['replay', archive]);
    expect([refused.exitCode, refused.stderr]).toEqual([254, expect.stringContaining('add --trust')]);
    const { stdout, exitCode } = await assay(home, ['replay', archive, '--trust']);
    expect(stdout).toMatch(/SIGSEGV.*to the byte\./s);
    expect(exitCode).toBe(1);
    expect((await quickAssay(home, ['debug', 'latest'])).stderr).toContain('add --trust');
    for (const command of ['shrink', 'prove-fix'])
      expect((await quickAssay(home, [command, 'latest'])).stderr).toContain('replayed from an archive');
  });

  it("is debugged from its archive, with the outputs in the user's folder", async () => {
    const { stdout } = await assay(home, ['debug', archive, '--trust', '--stacks', '--pcap', 'packets']);
    expect(stdout).toMatch(/fail +keeper/);
    expect(existsSync(join(home, 'packets'))).toBe(true);
  });

  it('never reads a file whose content the archive lacks', async () => {
    const look = ['--at', '0.1s', '--exec', 'n1', 'cat', '/assay/home/work/project/private'];
    expect((await assay(home, ['debug', archive, '--trust', ...look])).stderr).toContain(
      'private, which the archive lacks',
    );
  });

  it('has the same events in another folder and with another PATH', async () => {
    expect((await assay(moved, ['replay', id], pathOf(moved, '/opt/a:/opt/b:'))).stdout).toContain('to the byte.');
  });

  it('names the first difference after a file has changed, and tries nearby timings', async () => {
    writeFileSync(join(moved, 'end'), 'never');
    const { stdout } = await assay(moved, ['replay', id], pathOf(moved));
    expect(stdout).toContain('a file that the program reads');
    expect(stdout).toMatch(/The first difference is event \d+ of the history:\n {2}then: at .+\n {2}now: {2}at /);
    expect(stdout).toContain('in 5 runs with slightly different timing');
  });
});

describe('an archive', () => {
  const folder = buildFolder();

  it('has a node in JavaScript with its modules', async () => {
    const project = join(folder, 'project');
    cpSync('test/nodes/javascript', project, { recursive: true });
    await quickAssay(
      project,
      'run maelstrom --bin ./lin-kv.mjs --backend sim --nemesis none --time-limit 1s --rate 20 --seed 1'.split(' '),
    );
    await quickAssay(project, ['replay', 'latest', '--pack', '../script']);
    renameSync(project, `${project}-gone`);
    expect((await assay(folder, ['replay', 'script', '--trust'])).stdout).toContain('to the byte.');
  });

  it('is written for a valid schedule of a built-in system, but over no other file, and replays gunzipped or zipped', async () => {
    const { nemeses: _, ...options } = runOptions({ system: 'raft', backend: 'sim', timeLimitMs: 1000, seed: 1 });
    writeFileSync(join(folder, 'calm.json'), JSON.stringify({ format: 1, ...options, schedule: { faults: [] } }));
    expect((await quickAssay(folder, ['replay', 'calm.json', '--pack', 'calm.json'])).stderr).toContain(
      'would overwrite',
    );
    expect((await quickAssay(folder, ['replay', 'calm.json', '--pack', 'calm'])).exitCode).toBe(0);
    const packed = readFileSync(join(folder, 'calm'));
    writeFileSync(join(folder, 'gunzipped'), gunzipSync(packed));
    writeFileSync(join(folder, 'night.zip'), zipOf({ 'summary.md': '', 'archives/calm.tar.gz': packed }));
    for (const name of ['gunzipped', 'night.zip'])
      expect((await assay(folder, ['replay', name, '--trust'])).stdout).toContain('to the byte.');
  });
});
