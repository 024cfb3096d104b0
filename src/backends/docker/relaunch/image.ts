import { type Dirent, readdirSync, readlinkSync } from 'node:fs';
import { AssayError } from '../../../core/kernel/errors.js';
import { BuildFailure, ensureBuilt, type ImageBuild } from '../containers/image-build.js';
import { ensureBase } from '../containers/images.js';
import type { Engine } from '../engine/engine.js';

/** Folders in `/` that a container does not take from the host. */
const OWN_FOLDERS = ['dev', 'proc', 'run', 'sys', 'tmp'];

const WITH_COMPILER = `ARG BASE_IMAGE
FROM \${BASE_IMAGE}
USER 0
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev python3 python-is-python3 \\
    && rm -rf /var/lib/apt/lists/*
`;

/** The entries in `/` that a container takes from a Linux host. */
export function hostRootFolders(): Dirent[] {
  return readdirSync('/', { withFileTypes: true }).filter(({ name }) => !OWN_FOLDERS.includes(name));
}

/** @throws AssayError if it cannot be built */
export async function ensureRelaunchImage(
  engine: Engine,
  platform: NodeJS.Platform,
  onProgress: (text: string) => void,
): Promise<string> {
  try {
    return await ensureBuilt(engine, platform === 'linux' ? empty() : await debian(engine, onProgress), onProgress);
  } catch (error) {
    if (!(error instanceof BuildFailure)) throw error;
    const { tag, message, lines } = error;
    throw new AssayError('image-build', `the image ${tag} could not be built: ${message}\n${lines.join('\n')}`);
  }
}

/**
 * The image for a Linux host. The container mounts the host's own programs, so the image holds only the symbolic links
 * in `/` and needs no registry.
 */
function empty(): ImageBuild {
  const links = hostRootFolders()
    .filter((entry) => entry.isSymbolicLink())
    .map(({ name }) => ({ name: `root/${name}`, content: '', link: readlinkSync(`/${name}`) }));
  const files = [
    { name: 'Dockerfile', content: 'FROM scratch\nCOPY root/ /\n' },
    ...['root/', 'root/tmp/'].map((name) => ({ name, content: '', mode: 0o755 })),
    ...links,
  ];
  return { name: 'empty', basis: [], files, arguments: {} };
}

async function debian(engine: Engine, onProgress: (text: string) => void): Promise<ImageBuild> {
  const { name, id } = await ensureBase(engine, onProgress);
  return {
    name: 'simulator',
    basis: [id],
    files: [{ name: 'Dockerfile', content: WITH_COMPILER }],
    arguments: { BASE_IMAGE: name },
  };
}
