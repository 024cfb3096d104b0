import { describe, expect, it } from 'vitest';
import { tagOf } from '../../../../../src/backends/docker/containers/image-build.js';
import { recipeBuild } from '../../../../../src/backends/docker/containers/image-recipe.js';
import type { ImageRecipe } from '../../../../../src/core/contracts/system.js';

const RECIPE: ImageRecipe = {
  packages: ['redis-server', 'python3=3.11.2-1+b1'],
  files: { '/app/server.py': 'print(1)\n', '/app/$start': '#!/bin/sh\n' },
  run: ['make\nmake install "$PREFIX"'],
};

describe('the recipe of an image', () => {
  it('becomes a Dockerfile that extends the tools: packages, then files, then commands', () => {
    const { dockerfile, steps } = recipeBuild('redis', RECIPE);
    const lines = dockerfile.trimEnd().split('\n');
    expect(lines.slice(0, 2)).toEqual(['ARG ASSAY_TOOLS', 'FROM $ASSAY_TOOLS']);
    expect(lines[2]).toContain('apt-get install -q -y --no-install-recommends redis-server python3=3.11.2-1+b1');
    expect(lines.slice(3)).toEqual([
      'COPY --chown=10001:10001 ["files/0","/app/server.py"]',
      'COPY --chown=10001:10001 ["files/1","/app/\\\\$start"]',
      'RUN ["/bin/sh","-ec","make\\nmake install \\"$PREFIX\\""]',
      'RUN ["/assay/name-user"]',
      'USER 10001:10001',
      'WORKDIR /assay',
    ]);
    expect(steps).toHaveLength(lines.length);
    expect(steps[2]).toBe('install redis-server python3=3.11.2-1+b1');
  });

  it('makes scripts executable, and no other file', () => {
    expect(recipeBuild('redis', RECIPE).files.map(({ mode }) => mode)).toEqual([0o644, 0o755]);
  });

  it.each([
    [{ packages: ['redis server'] }, '"redis server" is not the name of a Debian package'],
    [{ packages: ['--force-yes'] }, '"--force-yes" is not the name'],
    [{ files: { 'server.py': '' } }, 'the file "server.py" has no absolute path'],
    [{ files: { '/app/': '' } }, 'the file "/app/" has no absolute path'],
  ])('is refused if it is malformed: %j', (recipe, reason) => {
    expect(() => recipeBuild('redis', recipe)).toThrow(`The image of redis: ${reason}`);
  });

  it('gets another tag when its basis, a name, a content or a mode changes', () => {
    const file = { name: 'a', content: 'bc' };
    const builds = [
      { basis: ['tools:1'], files: [file] },
      { basis: ['tools:2'], files: [file] },
      { basis: ['tools:1'], files: [{ name: 'ab', content: 'c' }] },
      { basis: ['tools:1'], files: [{ ...file, content: 'bd' }] },
      { basis: ['tools:1'], files: [{ ...file, mode: 0o755 }] },
      { basis: ['tools:1'], files: [{ name: 'a', content: '' }, file] },
    ];
    const tags = builds.map((build) => tagOf({ name: 'redis', ...build }));
    expect(new Set(tags).size).toBe(builds.length);
    expect(tags[0]).toMatch(/^assay-redis:[0-9a-f]{12}$/);
    expect(tagOf({ name: 'redis', basis: ['tools:1'], files: [{ ...file }] })).toBe(tags[0]);
  });
});
