import { readFileSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import { execa } from 'execa';
import type { Engine } from '../engine/engine.js';
import { buildContextOf } from './build-context.js';
import { BuildFailure, buildOnEngine, ensureBuilt, IMAGE_LABEL, type ImageBuild } from './image-build.js';
import { ensurePulled } from './image-pull.js';

/** The name given to a Dockerfile that its own `.dockerignore` excludes. The engine still needs it in the context. */
export const EXCLUDED_DOCKERFILE = '.assay-excluded-dockerfile';

/**
 * The `# syntax=` line that fetches Docker's own parser from Docker Hub. The engine has a built-in parser, which may be
 * older.
 */
const USUAL_SYNTAX = /^\uFEFF?#\s*syntax\s*=\s*(docker\.io\/)?docker\/dockerfile\b(?!-).*\r?\n/i;

interface Build extends Pick<ImageBuild, 'name' | 'basis' | 'arguments' | 'target'> {
  /** Default: the Dockerfile's folder. */
  readonly context?: string;
}

/**
 * Builds a user's Dockerfile with BuildKit, unless the engine has the image.
 *
 * @returns its name and tag, and whether it may contain {@link EXCLUDED_DOCKERFILE}
 * @throws BuildFailure
 */
export async function ensureDockerfileBuilt(
  engine: Engine,
  path: string,
  build: Build,
  onProgress: (text: string) => void,
): Promise<{ tag: string; isExcluded: boolean }> {
  const folder = build.context ?? dirname(path);
  const context = buildContextOf(path, folder);
  const place = relative(folder, path).replaceAll(sep, '/');
  const isExcluded = !context.some(({ name, link }) => name === place && link === undefined);
  const dockerfile = isExcluded ? EXCLUDED_DOCKERFILE : place;
  const withText = (content: string): ImageBuild => ({
    ...build,
    basis: [...build.basis, dockerfile],
    files: [...context.filter(({ name }) => name !== dockerfile), { name: dockerfile, content }],
    dockerfile,
    withBuildKit: true,
  });
  const written = readFileSync(path, 'utf8');
  const pulled = new Set<string>();

  // Builds the image, and retries according to the error. Over the engine's API, BuildKit cannot ask its client for
  // credentials or secrets. So missing base images are pulled here, and a build that needs a client session falls back
  // to `docker build`.
  const attempt = async (tag: string, text: string): Promise<void> => {
    try {
      await buildOnEngine(engine, withText(text), tag);
    } catch (error) {
      if (!(error instanceof BuildFailure)) throw error;
      const missing = error.missing.filter((name) => !pulled.has(name));
      for (const name of missing) {
        pulled.add(name);
        await ensurePulled(engine, { name, wayOut: `Otherwise correct the image name in ${path}.` }, onProgress);
      }
      if (missing.length > 0) return await attempt(tag, text);
      if (/no active session/.test(error.message)) return await buildByCommand(path, build, error);
      if (error.step === undefined && text !== written) return await attempt(tag, written);
      throw error;
    }
  };
  const make = (tag: string) => attempt(tag, written.replace(USUAL_SYNTAX, ''));
  return { tag: await ensureBuilt(engine, withText(written), onProgress, make), isExcluded };
}

/** Builds with the `docker` command, which reads the same settings as Assay and so uses the same engine. */
async function buildByCommand(path: string, build: Build, { tag, step }: BuildFailure): Promise<void> {
  const flags = [
    ...['--tag', tag, '--file', path, '--label', `${IMAGE_LABEL}=${build.name}`],
    ...(build.target === undefined ? [] : ['--target', build.target]),
    ...Object.entries(build.arguments).flatMap(([name, value]) => ['--build-arg', `${name}=${value}`]),
  ];
  const env = { DOCKER_BUILDKIT: '1', BUILDKIT_PROGRESS: 'plain' };
  const result = await execa('docker', ['build', ...flags, build.context ?? dirname(path)], {
    env,
    all: true,
    reject: false,
  });
  if (!result.failed) return;
  const problem = result.code === 'ENOENT' ? 'is not on the PATH' : 'failed';
  const reason = `it needs the command \`docker build\` with BuildKit, which ${problem}`;
  throw new BuildFailure(tag, reason, { lines: (result.all ?? '').split('\n'), step, missing: [] }, result);
}
