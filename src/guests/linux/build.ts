import { createHash, randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { ARCHITECTURES } from '../../backends/architecture.js';
import { findInPath } from '../../backends/process/command.js';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { announcingBuild } from '../../core/modules/builds.js';
import { cacheFolder } from '../../core/modules/cache-folder.js';
import { makeFolder } from '../../core/reading/files.js';

/** The paths of the compiled supervisor and its vDSO. */
export interface Build {
  readonly supervisor: string;
  readonly vdso: string;
}

const SOURCES = fileURLToPath(new URL('supervisor', import.meta.url));

const VDSO_FLAGS = [
  ...['-O2', '-fPIC', '-shared', '-nostdlib', '-s', '-fno-stack-protector', '-fcf-protection=none'],
  '-Wl,-soname,linux-vdso.so.1,--build-id=none,-T,vdso/vdso.lds',
];

/** The folders of builds, by processor and flags. A thread hashes the sources once. */
const names = new Map<string, string>();

/**
 * Compiles the supervisor on first use, and caches it for later runs. `ASSAY_SUPERVISOR_FLAGS` adds flags of the
 * compiler, such as those of a sanitizer.
 *
 * @param processor the name of the architecture for which `cc` compiles
 * @throws AssayError `unsupported` if there is no suitable compiler
 */
export async function buildSupervisor(processor: string = process.arch): Promise<Build> {
  const flags = ['-std=gnu11', '-O1', ...(process.env.ASSAY_SUPERVISOR_FLAGS?.split(' ').filter(Boolean) ?? [])];
  const name = getOrAdd(names, `${processor} ${flags}`, () => {
    const hash = createHash('sha256').update(`${flags} ${VDSO_FLAGS}`);
    for (const file of sourcesFor(processor)) hash.update(readFileSync(join(SOURCES, file)));
    return `supervisor-${hash.digest('hex').slice(0, 16)}`;
  });
  const folder = join(cacheFolder(), name);
  const build = buildIn(folder);
  if (isComplete(build)) return build;

  // Build in a temporary folder and rename it, because other runs may be doing the same concurrently.
  const drafts = `${folder}.${randomUUID()}`;
  const draft = buildIn(drafts);
  try {
    for (const each of [drafts, folder]) makeFolder(each);
    await announcingBuild('compiling the supervisor, which runs Linux programs in the simulator', async () => {
      await compile([...VDSO_FLAGS, `@${processor}/vdso.flags`, '-I', processor, '-o', draft.vdso, 'vdso/vdso.c']);
      const units = sourcesFor(processor).filter((name) => name.endsWith('.c') && !name.includes('vdso'));
      await compile([...flags, '-I', processor, '-o', draft.supervisor, ...units]);
    });
    renameSync(draft.vdso, build.vdso);
    renameSync(draft.supervisor, build.supervisor);
    return build;
  } finally {
    rmSync(drafts, { recursive: true, force: true });
  }
}

/** All sources but those in the folders of other processors. */
function sourcesFor(processor: string): string[] {
  const isForeign = (file: string) =>
    ARCHITECTURES.some(({ name }) => name !== processor && file.startsWith(`${name}/`));
  const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' });
  return files.filter((file) => /\.(c|h|lds|flags)$/.test(file) && !isForeign(file)).sort();
}

function buildIn(folder: string): Build {
  return { supervisor: join(folder, 'assay-supervisor'), vdso: join(folder, 'vdso.so') };
}

function isComplete({ supervisor, vdso }: Build): boolean {
  return existsSync(supervisor) && existsSync(vdso);
}

async function compile(args: readonly string[]): Promise<void> {
  const compiler = findInPath('cc');
  const wayOut = 'Install gcc or clang with the headers of glibc and of Linux 5.12 or newer (Debian: build-essential).';
  if (compiler === undefined) {
    throw new AssayError(
      'unsupported',
      'there is no C compiler `cc` to build the supervisor of Linux programs',
      wayOut,
    );
  }
  const { failed, stderr, shortMessage } = await execa(compiler, args, { cwd: SOURCES, reject: false, cleanup: false });
  if (!failed) return;
  const why = stderr.split('\n').find((line) => /error|undefined|cannot/.test(line)) ?? shortMessage;
  throw new AssayError('unsupported', `the supervisor of Linux programs cannot be built: ${why}`, wayOut);
}
