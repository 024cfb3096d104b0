import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import type { ClassicBug } from './bugs.js';

/** Commands that run here find the adapter `classics`. */
export const CLASSICS = fileURLToPath(new URL('.', import.meta.url));

/**
 * Builds the server into the folder as people release a program: without symbols or debug information.
 *
 * @param bug undefined for the correct server
 * @returns the program's path
 */
export async function buildServer(
  bug: ClassicBug | undefined,
  folder: string,
  source = join(CLASSICS, 'server'),
): Promise<string> {
  const file = join(folder, bug?.name ?? 'correct');
  const flags = ['-buildvcs=false', '-trimpath', '-ldflags', `-s -w -X main.bug=${bug?.name ?? ''}`];
  // Debian's packages of Go's libraries are no modules.
  const env = { CGO_ENABLED: '0', GO111MODULE: 'off', GOPATH: '/usr/share/gocode' };
  await execa('go', ['build', ...flags, '-o', file], { cwd: source, env });
  return file;
}
