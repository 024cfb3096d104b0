import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { ContainerNode } from '../../src/core/contracts/system.js';
import { imageFor, outputIn, removeImagesOf } from '../support/docker.js';
import { temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

describe.skipIf(await lacksDocker())('an image that an adapter describes', () => {
  const engine = new Engine();
  const name = 'recipe-test';

  afterAll(() => removeImagesOf(engine.docker, name));

  const build = (image: ContainerNode['image']) => imageFor(engine, name, image);
  const output = (tag: string, command: string) => outputIn(engine, tag, command);

  it('has the packages, files and commands of its recipe, and is built once', async () => {
    const recipe = {
      packages: ['netcat-openbsd'],
      files: { '/app/hello': '#!/bin/sh\necho "hello from $(id -u), $(id -un):$(id -gn)"\ntouch ~/mine && echo ~\n' },
      copy: { '/app/copied': new URL('../../docker', import.meta.url), '/app/LICENSE': 'LICENSE' },
      run: [
        'command -v nc >/app/where',
        'test -f /app/copied/own-disk -a -x /app/LICENSE',
        'cat /assay/wall-clock.so >/dev/null',
      ],
    };
    const { tag, progress } = await build(recipe);
    expect(progress).toContain(`building the image ${tag}`);
    expect(await output(tag, '/app/hello; cat /app/where')).toBe(
      'hello from 10001, assay:assay\n/home/assay\n/usr/bin/nc\n',
    );
    expect(await build(recipe)).toEqual({ tag, progress: [] });
  });

  it('may come from a Dockerfile, which copies files of its folder', async () => {
    const folder = join(temporaryFolder(), 'image');
    mkdirSync(join(folder, 'deep'), { recursive: true });
    writeFileSync(join(folder, 'deep', 'greeting'), 'hello\n');
    const dockerfile = join(folder, 'server.dockerfile');
    writeFileSync(dockerfile, 'ARG ASSAY_TOOLS\nFROM $ASSAY_TOOLS\nCOPY deep/greeting /\n');
    const { tag } = await build({ dockerfile: pathToFileURL(dockerfile) });
    expect(await output(tag, 'cat /greeting')).toBe('hello\n');
    expect((await build({ dockerfile })).tag).toBe(tag);

    writeFileSync(dockerfile, 'FROM scratch\nCOPY deep/greeting /\n');
    await expect(build({ dockerfile })).rejects.toThrow("is not based on Assay's tools image");
  });

  it('reports the system, the step and the last lines of output if its build fails', async () => {
    const attempt = build({ files: { '/app/x': '' }, run: ['true', 'echo no such luck; exit 3'] });
    const step = 'it failed at the step "run echo no such luck; exit 3"';
    await expect(attempt).rejects.toThrow(`The image of recipe-test could not be built: ${step}`);
    await expect(attempt).rejects.toThrow(/\nno such luck$/m);
    await expect(attempt).rejects.toMatchObject({ code: 'image-build', wayOut: expect.stringContaining('node.image') });
  });
});
