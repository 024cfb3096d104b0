import { createHash, randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { ARCHITECTURES } from '../../backends/architecture.js';
import { findInPath } from '../../backends/process/command.js';
import { withLock } from '../../backends/releases/lock.js';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { announcingBuild } from '../../core/modules/builds.js';
import { cacheFolder } from '../../core/modules/cache-folder.js';
import { makeFolder } from '../../core/reading/files.js';

/** The paths of the compiled supervisor, its vDSO, and the library behind the probes in Java's classes. */
export interface SupervisorBinaries {
  readonly supervisor: string;
  readonly vdso: string;
  readonly probes: string;
}

const SOURCES = fileURLToPath(new URL('supervisor', import.meta.url));
export const PROBES_SOURCE = join(SOURCES, 'java/probes.c');

const LIBRARY_FLAGS = ['-O2', '-fPIC', '-shared', '-nostdlib', '-s', '-fno-stack-protector', '-fcf-protection=none'];
/** Each segment costs the loader a system call, so their number must not depend on the linker's defaults. */
const PROBES_FLAGS = [...LIBRARY_FLAGS, '-Wl,--build-id=none,-z,noseparate-code,-z,norelro,-z,noexecstack'];
const VDSO_FLAGS = [...LIBRARY_FLAGS, '-Wl,-soname,linux-vdso.so.1,--build-id=none,-T,vdso/vdso.lds'];

/** The folders of builds, by processor and flags. A thread hashes the sources once. */
const names = new Map<string, string>();

/**
 * Compiles the supervisor on first use, and caches it for later runs. `ASSAY_SUPERVISOR_FLAGS` adds flags of the
 * compiler, such as those of a sanitizer.
 *
 * @param processor the name of the architecture for which `cc` compiles
 * @throws AssayError `unsupported` if there is no suitable compiler
 */
export async function buildSupervisor(processor: string = process.arch): Promise<SupervisorBinaries> {
  const flags = ['-std=gnu11', '-O1', ...(process.env.ASSAY_SUPERVISOR_FLAGS?.split(' ').filter(Boolean) ?? [])];
  const name = getOrAdd(names, `${processor} ${flags}`, () => {
    const hash = createHash('sha256').update(`${flags} ${VDSO_FLAGS} ${PROBES_FLAGS}`);
    for (const file of sourcesFor(processor)) hash.update(readFileSync(join(SOURCES, file)));
    return `supervisor-${hash.digest('hex').slice(0, 16)}`;
  });
  const folder = join(cacheFolder(), name);
  const build = buildIn(folder);
  if (isComplete(build)) return build;
  await announcingBuild('compiling the supervisor, which runs Linux programs in the simulator', (onStep) =>
    withLock(
      folder,
      () => onStep('waiting for another build'),
      async () => {
        if (!isComplete(build)) await compileInto(folder, processor, flags);
      },
    ),
  );
  return build;
}

async function compileInto(folder: string, processor: string, flags: readonly string[]): Promise<void> {
  // Build in a temporary folder and rename the files, because the lock does not exclude a run in another container.
  const drafts = `${folder}.${randomUUID()}`;
  const [draft, build] = [buildIn(drafts), buildIn(folder)];
  try {
    for (const each of [drafts, folder]) makeFolder(each);
    await compile([...VDSO_FLAGS, `@${processor}/vdso.flags`, '-I', processor, '-o', draft.vdso, 'vdso/vdso.c']);
    await compile([...PROBES_FLAGS, '-I', processor, '-o', draft.probes, PROBES_SOURCE, 'java/sites.s']);
    const units = sourcesFor(processor).filter((name) => name.endsWith('.c') && !/vdso|^java\//.test(name));
    await compile([...flags, '-I', processor, '-o', draft.supervisor, ...units]);
    renameSync(draft.probes, build.probes);
    renameSync(draft.vdso, build.vdso);
    renameSync(draft.supervisor, build.supervisor);
  } finally {
    rmSync(drafts, { recursive: true, force: true });
  }
}

/** All sources but those in the folders of other processors. */
function sourcesFor(processor: string): string[] {
  const isForeign = (file: string) =>
    ARCHITECTURES.some(({ name }) => name !== processor && file.startsWith(`${name}/`));
  const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' });
  return files.filter((file) => /\.(c|h|s|lds|flags)$/.test(file) && !isForeign(file)).sort();
}

function buildIn(folder: string): SupervisorBinaries {
  return {
    supervisor: join(folder, 'assay-supervisor'),
    vdso: join(folder, 'vdso.so'),
    probes: join(folder, 'probes.so'),
  };
}

function isComplete(build: SupervisorBinaries): boolean {
  return Object.values(build).every(existsSync);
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
