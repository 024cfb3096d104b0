import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { ensureImage } from '../../src/backends/docker/containers/images.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { removeImagesOf } from '../support/docker.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { repeatIfUnlucky } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';
import { runInDocker } from '../support/run-in-docker.js';

describe.skipIf(await lacksDocker())('assay new system --compose', () => {
  afterAll(() => removeImagesOf(new Engine().docker, 'composed'));

  it('writes an adapter that passes the type checker, and runs the services as they are', async () => {
    const folder = temporaryFolder();
    cpSync(join(PACKAGE_ROOT, 'test/support/compose'), join(folder, 'composed'), { recursive: true });
    const { tag } = await ensureImage(new Engine(), 'tools', () => undefined);
    const { stdout } = await assay(folder, ['new', 'system', 'mine', '--compose', 'composed', '--json'], {
      BASE: tag,
    });
    const { written, nodes, leftOut } = JSON.parse(stdout);
    expect({ nodes, leftOut }).toEqual({ nodes: { n1: 'alpha', n2: 'beta', n3: 'gamma' }, leftOut: [] });

    writeFileSync(join(folder, 'nats.yml'), 'services: { a: { image: nats, healthcheck: { test: "true" } } }');
    await assay(folder, ['new', 'system', 'lent', '--compose', 'nats.yml']);
    await assay(folder, ['new', 'system', 'guest', '--bin', 'composed/server.mjs']);
    mkdirSync(join(folder, 'node_modules/@types'), { recursive: true });
    symlinkSync(PACKAGE_ROOT, join(folder, 'node_modules/assay'));
    symlinkSync(join(PACKAGE_ROOT, 'node_modules/@types/node'), join(folder, 'node_modules/@types/node'));
    const tsc = join(PACKAGE_ROOT, 'node_modules/typescript/bin/tsc');
    const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--types', 'node'];
    const files = [...written, 'systems/lent.mts', 'systems/guest.mts'];
    expect((await execa(process.execPath, [tsc, ...flags, ...files], { cwd: folder, reject: false })).stdout).toBe('');
    expect(readFileSync(join(folder, written[0]), 'utf8')).toContain('peerPorts: [8001]');

    const unset = await assay(folder, ['run', 'mine', '--backend', 'docker']);
    expect(unset.stderr).toContain('needs a value for BASE');
    writeFileSync(join(folder, 'composed/.env'), `BASE=${tag}`);
    const args = ['mine', '--nemesis', 'none', '--time-limit', '2'];
    const { verdict, narrative } = await repeatIfUnlucky((seed) => runInDocker(seed, args, folder));
    expect(verdict, narrative.join(' ')).toBe('valid');
    const { stderr } = await assay(folder, ['run', 'mine', '--backend', 'docker', '--nodes', '5']);
    expect(stderr).toContain('mine has at most 3 nodes, not 5');
  });
});
