import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { ensureImage } from '../../src/backends/docker/containers/images.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { describeImage } from '../../src/guests/image/engine-image.js';
import { imageFor, outputIn, removeImagesOf } from '../support/docker.js';
import { startWith, systemOf } from '../support/named-images.js';
import { ELSEWHERE, HERE } from '../support/platform.js';
import { temporaryFolder } from '../support/program.js';
import { IDENTITY_TOKEN, LOGIN, Registry } from '../support/registry.js';
import { lacksDocker } from '../support/requirements.js';

const NAME = 'registry-test';
const ON_TOOLS = 'ARG ASSAY_TOOLS\nFROM $ASSAY_TOOLS\n';

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content, { mode: 0o755 });
  }
  return folder;
}

/** Gives the `docker` command this configuration, and a credential helper `test` that knows the identity token. */
function configure(config: object): void {
  const folder = folderWith({
    'config.json': JSON.stringify(config),
    'docker-credential-test': `#!/bin/sh\necho '{"Username": "<token>", "Secret": "${IDENTITY_TOKEN}"}'\n`,
  });
  vi.stubEnv('DOCKER_CONFIG', folder);
  vi.stubEnv('PATH', `${folder}:${process.env.PATH}`);
}

describe.skipIf(await lacksDocker())('images from a private registry and from Dockerfiles', () => {
  const engine = new Engine();
  const registry = new Registry();
  const pull = (repository: string) => imageFor(engine, NAME, { name: `${registry.host}/${repository}:1` });
  const build = (folder: string) => imageFor(engine, NAME, { dockerfile: join(folder, 'Dockerfile') });
  const logIn = () => configure({ auths: { [registry.host]: { auth: btoa(`${LOGIN.username}:${LOGIN.password}`) } } });

  beforeAll(() => registry.start());
  afterEach(() => void vi.unstubAllEnvs());
  afterAll(async () => {
    await removeImagesOf(engine.docker, NAME);
    const pulled = await engine.docker.listImages({ filters: { reference: [`${registry.host}/*`] } });
    for (const { Id } of pulled) await engine.docker.getImage(Id).remove({ force: true });
    registry.stop();
  });

  it('are pulled with the password that `docker login` stored, or with the token of a helper', async () => {
    logIn();
    expect((await pull('by-password')).progress).toContain(`pulling the image ${registry.host}/by-password:1`);
    configure({ credHelpers: { [registry.host]: 'test' } });
    await pull('by-token');
    expect(engine.docker.modem).toMatchObject({ version: expect.stringMatching(/^v1\.\d+$/) });
  });

  it("are pulled for this machine's architecture, and refused with the right command if they are for the other", async () => {
    logIn();
    const named = (repository: string) => `${registry.host}/${repository}:1`;
    const forSimulator = (repository: string) => describeImage(engine, NAME, { name: named(repository) }, () => {});
    await forSimulator(`for-${ELSEWHERE.go}-${HERE.go}`);
    await expect(forSimulator(`for-${ELSEWHERE.go}`)).rejects.toMatchObject({
      message: expect.stringContaining(`but not for linux/${HERE.go}`),
      wayOut: expect.stringContaining(`docker build --platform linux/${HERE.go}`),
    });
    const only = `only-${ELSEWHERE.go}`;
    const refusal = {
      message: expect.stringContaining(`is for linux/${ELSEWHERE.go}`),
      wayOut: expect.stringContaining(`docker pull --platform linux/${HERE.go} ${named(only)}`),
    };
    await expect(forSimulator(only)).rejects.toMatchObject(refusal);
    const command = () => ({ command: ['/from-registry'] });
    await expect(startWith(systemOf(named(only), { command }), { kinds: [], onCrash() {} })).rejects.toMatchObject(
      refusal,
    );
    vi.stubEnv('ASSAY_BASE_IMAGE', named(only));
    await expect(ensureImage(engine, 'tools', () => undefined)).rejects.toMatchObject(refusal);
  });

  it('are refused without credentials, with the way to get them', async () => {
    configure({});
    await expect(pull('locked')).rejects.toMatchObject({
      code: 'image-build',
      message: expect.stringMatching(
        /(401|nauthorized|authentication required).*\nAssay sent no credentials: .*config.json has none/,
      ),
      wayOut: expect.stringMatching(`docker login ${registry.host}.*docker build -t ${registry.host}/locked:1`),
    });
    vi.stubEnv('ASSAY_BASE_IMAGE', `${registry.host}/base:1`);
    await expect(ensureImage(engine, 'tools', () => undefined)).rejects.toMatchObject({
      code: 'image-build',
      message: expect.stringContaining(`${registry.host}/base:1 is not on this engine`),
      wayOut: expect.stringContaining('docker/base-image'),
    });
  });

  it('fail if their pull fails after it has begun', async () => {
    logIn();
    await expect(pull('damaged')).rejects.toThrow(/cannot be pulled: .*(verification failed|unexpected commit digest)/);
  });

  it('are built with BuildKit, from private images and without the files of .dockerignore', async () => {
    logIn();
    const folder = folderWith({
      Dockerfile: `# syntax=docker/dockerfile:1
        ARG ASSAY_TOOLS
        FROM ${registry.host}/stage:1 AS private
        FROM $ASSAY_TOOLS
        COPY --chmod=705 . /app
        RUN --mount=from=private,target=/private cut -c1-7 /private/from-registry >/seen`,
      '.dockerignore': '.env\r\nDockerfile\r\n.dockerignore\r\n',
      '.env': 'SECRET=1',
      'deep/server': '',
    });
    symlinkSync('.env', join(folder, 'link'));
    const { tag } = await build(folder);
    const listing = await outputIn(
      engine,
      tag,
      'id -un; cat /seen; find /app -mindepth 1 -printf "%P %y %m\\n" | sort',
    );
    expect(listing).toBe('assay\nprivate\ndeep d 705\ndeep/server f 705\nlink l 777\n');
    writeFileSync(join(folder, '.env'), 'SECRET=2');
    expect(await build(folder)).toEqual({ tag, progress: [] });
  });

  it('name the step that fails, with its output', async () => {
    const attempt = build(folderWith({ Dockerfile: `${ON_TOOLS}RUN echo no such $((6 * 7)); exit 3\n` }));
    await expect(attempt).rejects.toThrow(/at the step "RUN echo no such .*\nno such 42$/s);
  });

  it('are built by the docker command if a step needs it', async () => {
    const attempt = build(folderWith({ Dockerfile: `${ON_TOOLS}RUN --mount=type=secret,id=optional touch /built\n` }));
    const help = await execa('docker', ['build', '--help'], { env: { DOCKER_BUILDKIT: '1' }, reject: false });
    if (help.stdout.includes('--secret'))
      expect(await outputIn(engine, (await attempt).tag, 'ls /built')).toBe('/built\n');
    else await expect(attempt).rejects.toThrow('it needs the command `docker build` with BuildKit');
  });
});
