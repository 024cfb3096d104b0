import { execSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildFolder, compileC, lacksSupervisor } from '../support/native.js';
import { NATIVE_GUESTS } from '../support/native-systems.js';
import { assay } from '../support/program.js';

const KEY = String(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }));
const LEAK = new RegExp(`made-up-\\w+|${KEY.split('\n')[1]?.replaceAll('+', '\\+')}`);

/** The server prints its secrets, and ends early unless it has the right ones. */
const FILES: Readonly<Record<string, string>> = {
  'start.sh': `#!/bin/sh -e
cd "$(dirname "$0")"
. ./.env
cat tls/server.pem .env settings
tr -d '\\n' < conf/server.yaml
echo "started with $* and $JOIN_TOKEN"
echo "connecting with $DB_PASSWORD and $(cat "$TOKEN_AT")"
test "$(cat tls/server.pem .env mounted/token | cksum)" = "$(cat sum)"
test "\${#3}" = 14
cd /assay/data
exec "$OLDPWD/keeper" "$1"
`,
  '.env': 'DB_PASSWORD=made-up-dotenv\n',
  'tls/server.pem': KEY,
  'mounted/0001': 'made-up-linked',
  'conf/server.yaml': 'auth:\n  tokens:\n    n1: made-up-nested\n',
  settings: 'upstream = pg://app:made-up-url@db\n',
  'systems/guarded.ts': `import { z } from 'assay/plugin';
    import keeper from '../lib/keeper.ts';
    export default { ...keeper, name: 'guarded', options: keeper.options.extend({ password: z.string() }), node: { ...keeper.node,
      program: new URL('../start.sh', import.meta.url),
      command: ({ options }) => ({ command: ['start.sh', 'segv', '-p', options.password], env: { JOIN_TOKEN: process.env.JOIN ?? 'none', TOKEN_AT: 'mounted/token' } }) },
      status: async (...args) => ({ ...(await keeper.status(...args)), joinToken: process.env.JOIN }) };`,
};

function textOf(file: string): string {
  const bytes = readFileSync(file);
  const text = (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('latin1');
  // A report has its data compressed.
  return text.replace(/(?<=id="data">)[^<]+/, (data) => gunzipSync(Buffer.from(data, 'base64')).toString());
}

/** Each file below the folder that has a secret, with the secret. */
function leaksIn(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(folder, name)).isFile());
  expect(files).not.toEqual([]);
  return files.flatMap((name) => LEAK.exec(textOf(join(folder, name)))?.map((secret) => `${name}: ${secret}`) ?? []);
}

describe.skipIf(await lacksSupervisor())('the secrets of a server that crashes', () => {
  const top = buildFolder();
  const [project, home] = [join(top, 'project'), join(top, 'home')];
  const archive = join(top, 'out/bug.tar.gz');
  const JOIN = { JOIN: 'made-up-variable' };
  const ALL = { ...JOIN, ASSAY_SECRET_PASSWORD: 'made-up-option' };
  let run: Awaited<ReturnType<typeof assay>>;
  let packing: Awaited<ReturnType<typeof assay>>;

  beforeAll(async () => {
    for (const [name, text] of Object.entries(FILES)) {
      mkdirSync(dirname(join(project, name)), { recursive: true });
      writeFileSync(join(project, name), text, { mode: 0o755 });
    }
    symlinkSync('0001', join(project, 'mounted/token'));
    writeFileSync(join(project, 'sum'), execSync('cat tls/server.pem .env mounted/token | cksum', { cwd: project }));
    mkdirSync(home);
    cpSync(join(NATIVE_GUESTS, 'systems'), join(project, 'lib'), { recursive: true });
    await compileC('keeper.c', project);
    execSync('git init -q && git add settings conf', { cwd: project });
    const flags = '--backend sim --nemesis none --time-limit 1s --recovery 1s --rate 50 --seed 1'.split(' ');
    run = await assay(project, ['run', 'guarded', ...flags, '--password', 'made-up-option'], JOIN);
    packing = await assay(project, ['replay', 'latest', '--pack', archive], ALL);
  });

  it('are in no result and not on the screen', () => {
    expect(run.all).toContain('SIGSEGV');
    expect(textOf(join(project, 'results/latest/nodes/n1.log'))).toContain('started with segv -p *** and ***');
    expect(leaksIn(join(project, 'results'))).toEqual([]);
    expect(run.all + packing.all).not.toMatch(LEAK);
  });

  it('are asked for by a replay, which takes the variable or the flag', async () => {
    const refused = await assay(project, ['replay', 'latest'], JOIN);
    expect([refused.exitCode, refused.stderr]).toEqual([254, expect.stringContaining('ASSAY_SECRET_PASSWORD')]);
    expect(packing.stdout).toContain('to the byte.');
    const withFlag = await assay(project, ['replay', 'latest', '--password', 'made-up-option'], JOIN);
    expect(withFlag.stdout).toContain('to the byte.');
  });

  it('are left out of its archive, and named', () => {
    expect(leaksIn(dirname(archive))).toEqual([]);
    expect(packing.stdout).toContain(`Left out, because they are not code, and git does not track them:
  ./sum
To pack a file that has no secret, add it to git, or name it or its folder: --pack-file sum
Left out, because they look like secrets:
  ./.env (a file of variables)
  ./conf/server.yaml (contains a secret)
  ./mounted/0001 (a file of credentials)
  ./settings (contains a secret)
  ./tls/server.pem (a private key)
  the variable ASSAY_SECRET_PASSWORD
`);
  });

  it('are asked for by the archive, which replays to the byte with them', async () => {
    const refused = await assay(home, ['replay', archive, '--trust']);
    expect(refused.exitCode).toBe(254);
    expect(refused.stderr).toMatch(/tls\/server\.pem.*the variable ASSAY_SECRET_PASSWORD.*--secrets FOLDER/s);
    const { stdout } = await assay(home, ['replay', archive, '--trust', '--secrets', '../project'], ALL);
    expect(stdout).toMatch(/SIGSEGV.*to the byte\./s);
  });

  it('come into an archive only by name', async () => {
    const file = join(top, 'with-key.tar.gz');
    const names = ['--pack-secret', 'tls/server.pem', '--pack-secret', 'start.sh', '--pack-file', '.'];
    const { stdout, stderr } = await assay(project, ['replay', 'latest', '--pack', file, ...names], ALL);
    expect(textOf(file)).toContain(KEY);
    expect(textOf(file)).not.toContain('made-up-');
    expect(stderr).toContain('--pack-secret start.sh');
    expect(stdout).toMatch(/KiB {2}\.\/sum\n/);
  });
});
