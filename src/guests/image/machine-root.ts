import { createHash } from 'node:crypto';
import { readFileSync, realpathSync } from 'node:fs';
import { posix } from 'node:path';
import { execa } from 'execa';
import { findInPath } from '../../backends/process/command.js';
import { runsOnHost } from '../../core/contracts/node-traits.js';
import type { ImageRecipe, ServerImage } from '../../core/contracts/system.js';
import { isFile } from '../../core/reading/files.js';
import { localPath } from '../../core/reading/local-path.js';
import { localPathOf } from '../archive/host.js';
import { launchFromArchive } from '../archive/launches.js';
import { DATA_FOLDER } from '../hosting/guest-process.js';
import type { SupervisorBinaries } from '../linux/build.js';
import { hostFacts } from '../linux/host.js';
import { launchOf } from '../linux/launch.js';
import { describeProcessor } from '../linux/load.js';
import { NativeProcess } from '../linux/process.js';
import { type RootFileSystem, realPath } from './root.js';

const USUAL_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Commands that only install Debian packages, prepare folders or check something. A server that needs them fails to start. */
const SKIPPABLE = /^(apt-get|mkdir|install -d|chown|chmod|cd|ls) |^\S+ --version$|^python3 -c "import [\w.]+"$/;

/** What this machine has in place of an image. */
export interface ImageSubstitute extends Required<Pick<RootFileSystem, 'mounted'>> {
  /** The first word of the server's command line, and the file that it means. */
  readonly name: string;
  readonly file: string;
  /** Whether that file comes from the recipe. */
  readonly isBrought: boolean;
  readonly hash: string;
}

/**
 * Uses this machine's files as a substitute for an image that Assay would build. A recipe's `files` and `copy` are
 * added to them. Its commands do not run, so none may change what the server does.
 *
 * @param name the first word of the server's command line
 * @returns what the machine lacks, if it cannot stand in
 */
export async function imageSubstituteFor(
  image: ServerImage,
  name: string,
  description: string,
): Promise<ImageSubstitute | string> {
  if ('name' in image || 'dockerfile' in image) return 'the simulator has no copy of the image';
  const { packages = [], files = {}, copy = {}, run = [] }: ImageRecipe = 'target' in image ? {} : image;
  const mounted = Object.fromEntries(
    Object.entries(copy).map(([path, source]) => [
      realPath({ folder: undefined }, path),
      realpathSync(localPath(source)),
    ]),
  );
  const brought = Object.keys({ ...files, ...copy }).find((path) => path === name || posix.basename(path) === name);
  const file = brought ?? (name.includes('/') ? name : findInPath(name));
  if (file === undefined || (brought === undefined && !isFile(file))) return `this machine has no program ${name}`;
  const isOwnServer = brought !== undefined && brought in copy;
  const missing = isOwnServer || runsOnHost(image) ? undefined : await missingPackage(packages);
  if (missing !== undefined) return `this machine lacks the package ${missing}`;
  const commands = runsOnHost(image) ? [] : run.flatMap((script) => script.split(/&&|\|\|?|[;\n]/));
  const needed = commands.map((command) => command.trim()).find((command) => command && !SKIPPABLE.test(command));
  if (needed)
    return `its command \`${needed}\` runs only there. If this machine needs no such command, set \`runsOnHost: true\` in the image`;
  const hash = createHash('sha256').update(description);
  if (brought === undefined) hash.update(readFileSync(file));
  return { name, file, isBrought: brought !== undefined, mounted, hash: hash.digest('hex') };
}

export function hostAsRootFs(
  build: SupervisorBinaries,
  image: ServerImage,
  { name, file, isBrought, mounted, hash }: ImageSubstitute,
): RootFileSystem {
  return {
    name: isBrought ? name : file,
    folder: undefined,
    standIn: isBrought ? undefined : file,
    mounted,
    files: ('files' in image && image.files) || {},
    entrypoint: [],
    command: [],
    user: '',
    volumes: [],
    openFolders: [],
    openFiles: [],
    workingFolder: posix.dirname(DATA_FOLDER),
    env: { PATH: USUAL_PATH },
    program: {
      hash,
      way: "a Linux program under the supervisor, with this machine's files in place of an image",
      root: localPathOf('/'),
      facts: { processor: describeProcessor(), ...hostFacts() },
      start(machine) {
        const [first = name, ...args] = machine.args;
        const program = first === name ? file : first;
        const { shared } = launchOf({ name, file, binary: file, args }, machine);
        const launch = { file: program, args: machine.args, env: machine.env, shared, mounted };
        return new NativeProcess(build, launchFromArchive({ ...launch, folder: machine.env.PWD as string }), machine);
      },
    },
  };
}

async function missingPackage(packages: readonly string[]): Promise<string | undefined> {
  for (const name of packages) {
    const query = ['--status', name.replace(/=.*/, '')];
    const { stdout = '' } = await execa('dpkg-query', query, { reject: false, cleanup: false });
    if (!/^Status: .* installed$/m.test(stdout)) return name;
  }
  return undefined;
}
