import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { TRANSFERS, writeAdministered } from '../support/administered-system.js';
import { removeImagesOf } from '../support/docker.js';
import { lacksTool } from '../support/native.js';
import { IS_NIGHTLY, sized } from '../support/nightly.js';
import { assay, NODE_TEST, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { repeatIfUnlucky } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';
import { runInDocker } from '../support/run-in-docker.js';

describe.skipIf(await lacksDocker())('assay new system', () => {
  afterAll(async () => {
    for (const name of ['my-own', 'my-own-assay-client']) await removeImagesOf(new Engine().docker, name);
  });

  it('writes an adapter and its test that pass the type checker and work at once', async () => {
    const folder = temporaryFolder();
    const { stdout } = await assay(folder, ['new', 'system', 'my-own', '--json']);
    const { written, tryIt } = JSON.parse(stdout);
    expect(written).toEqual(['systems/my-own.mts', 'test/my-own.test.mts']);

    mkdirSync(join(folder, 'node_modules/@types'), { recursive: true });
    symlinkSync(PACKAGE_ROOT, join(folder, 'node_modules/assay'));
    symlinkSync(join(PACKAGE_ROOT, 'node_modules/@types/node'), join(folder, 'node_modules/@types/node'));
    const tsc = join(PACKAGE_ROOT, 'node_modules/typescript/bin/tsc');
    const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--types', 'node'];
    const types = await execa(process.execPath, [tsc, ...flags, ...written], { cwd: folder, reject: false });
    expect(types.stdout).toBe('');

    const args = [
      ...tryIt.split(' ').slice(4),
      ...sized(['--nemesis', 'none', '--time-limit', '2'], ['--time-limit', '15']),
    ];
    const { verdict, narrative } = await repeatIfUnlucky((seed) => runInDocker(seed, args, folder));
    expect(verdict, narrative.join(' ')).toBe('valid');

    // Run the generated test only at night, because it performs a whole run under faults.
    if (!IS_NIGHTLY) return;
    const test = await execa(process.execPath, [...NODE_TEST, written[1]], {
      cwd: folder,
      reject: false,
    });
    expect(test.stdout).toMatch(/# pass 1\n# fail 0/);
  });

  it.skipIf(lacksTool('go'))('writes a server that the program of `assay new client` talks to', async () => {
    const folder = temporaryFolder();
    await quickAssay(folder, ['new', 'system', 'my-own']);
    const { stdout } = await quickAssay(folder, ['new', 'client', 'own', '--language', 'go', '--json']);
    const { build, field } = JSON.parse(stdout);
    await execa('sh', ['-c', build], { cwd: folder });
    const adapter = join(folder, 'systems/my-own.mts');
    writeFileSync(adapter, readFileSync(adapter, 'utf8').replace(/^ {2}client: .*?^ {4}\}\),$/ms, field));

    const args = ['my-own', '--backend', 'docker', '--nemesis', 'none', '--time-limit', '2'];
    const { verdict, narrative, checks } = await repeatIfUnlucky((seed) => runInDocker(seed, args, folder));
    expect(verdict, narrative.join(' ')).toBe('valid');
    expect(checks.map(({ checker }) => checker)).toContain('client-program');

    writeAdministered(folder, field, 'docker');
    const moved = await repeatIfUnlucky((seed) => runInDocker(seed, [...TRANSFERS, '--backend', 'docker'], folder));
    expect(moved.verdict, moved.narrative.join(' ')).toBe('valid');
    expect(moved.counts.leaderChanges).toBeGreaterThan(0);
  });
});
