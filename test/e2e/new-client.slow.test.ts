import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { TRANSFERS, writeAdministered } from '../support/administered-system.js';
import { lacksSupervisor, lacksTool } from '../support/native.js';
import { assay, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

describe('assay new client', async () => {
  const lacking = await lacksSupervisor();

  for (const [language, tool] of [
    ['python', 'python3'],
    ['go', 'go'],
    ['java', 'javac'],
    ['rust', 'rustc'],
  ] as const) {
    it.skipIf(lacking || lacksTool(tool))(
      `writes a client in ${language} that passes the doctor with the server of \`assay new system\`, and can move a leader`,
      async () => {
        const folder = temporaryFolder();
        const system = await quickAssay(folder, ['new', 'system', 'mine']);
        expect(system.stdout).toContain('First, check the adapter: npx --no assay doctor mine\nTry it:');
        const { stdout } = await quickAssay(folder, ['new', 'client', 'own', '--language', language, '--json']);
        const { build = 'true', field } = JSON.parse(stdout);
        await execa('sh', ['-c', build], { cwd: folder, env: { CARGO_PROFILE_RELEASE_OPT_LEVEL: '0' } });
        const adapter = join(folder, 'systems/mine.mts');
        const source = readFileSync(adapter, 'utf8');
        // The server runs as a script, so that the test needs no image.
        writeFileSync(join(folder, 'server.mjs'), /SERVER = `(.*?)`/s.exec(source)?.[1] ?? '');
        const node = "  node: { program: './server.mjs', command: ({ id }) => ['server', id], clientPort: 8080 },";
        writeFileSync(
          adapter,
          source.replace(/^ {2}node: .*?^ {4}\}\),$/ms, () => `${node}\n${field}`),
        );

        // In a new process, the client is the first Linux program. The server's cached bytecode must survive that.
        const doctor = await (language === 'go' ? assay : quickAssay)(folder, ['doctor', 'mine']);
        expect(doctor.stdout + doctor.stderr).toMatch(
          /client: the program is ready.*ok +cas:.*ok +delete, large-values: [^;\n]*\n.*The adapter works/s,
        );

        writeAdministered(folder, field);
        const run = await quickAssay(folder, ['run', ...TRANSFERS, '--seed', '1', '--json']);
        const { verdict, narrative, counts } = JSON.parse(run.stdout);
        expect(verdict, narrative.join(' ')).toBe('valid');
        expect(counts.leaderChanges).toBeGreaterThan(0);
      },
    );
  }

  it.each([
    [['client', 'x', '--language', 'javascript'], /no client template for the language javascript.*python, go, java/s],
    [['node', 'x', '--language', 'java'], /no node template for the language java/],
    [['client', 'systems'], /Assay reserves the folder of that name/],
  ])('refuses %j', async (words, message) => {
    const folder = temporaryFolder();
    const refusal = { exitCode: 254, stderr: expect.stringMatching(message) };
    expect(await quickAssay(folder, ['new', ...words])).toMatchObject(refusal);
    expect(readdirSync(folder)).toEqual([]);
  });
});
