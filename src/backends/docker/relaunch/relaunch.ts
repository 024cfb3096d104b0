import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { PassThrough, type Writable } from 'node:stream';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { isFile, isFolder, makeFolder } from '../../../core/reading/files.js';
import { thisArchitecture } from '../../architecture.js';
import { packageFolder } from '../../package-files.js';
import { harnessContainer } from '../containers/harness-container.js';
import { labelsOf, thisProcessAsOwner } from '../containers/labels.js';
import { removeRun } from '../containers/leftovers.js';
import { Engine } from '../engine/engine.js';
import { type EngineTraits, traitsOfEngine } from '../engine/traits.js';
import { ensureRelaunchImage, hostRootFolders } from './image.js';
import { type Privileges, privilegesToTry, type UserIds } from './privileges.js';
import { CHECK_FOLDERS_SCRIPT, explainMountError, MarkerFiles, NOT_SHARED_EXIT_CODE } from './shared-folders.js';
import { type ContainerInvocation, type HostCommand, toContainerInvocation, toContainerPath } from './view.js';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * The script that runs as the container's first process. It starts the command, and sends it each signal that is named
 * in a line on stdin. When stdin closes, it kills the command. Stdin closes whenever Assay exits, even after `kill -9`.
 */
const FIRST_PROCESS = `${CHECK_FOLDERS_SCRIPT}
  exec 3<&0
  "$@" </dev/null 3<&- &
  command=$!
  (while read -r signal; do kill -s "$signal" $command; done; kill -s KILL $command) <&3 &
  wait $command`;

interface Outputs {
  readonly stdout: Writable;
  readonly stderr: Writable;
}

/** Runs Node commands in a container, for machines on which the supervisor of Linux programs cannot run directly. */
export class ContainerRelauncher {
  constructor(
    private readonly engine: Engine,
    private readonly image: string,
    readonly rights: Privileges,
    private readonly platform: NodeJS.Platform,
  ) {}

  /**
   * Finds the least privileges with which a trial command succeeds.
   *
   * @param trial Node's arguments for the trial command, which prints the reason if it fails
   * @throws AssayError if there is no engine on this machine, or no trial succeeds
   */
  static async find(
    trial: readonly string[],
    onProgress: (text: string) => void,
    { platform = process.platform, rightsFor = privilegesToTry } = {},
  ): Promise<ContainerRelauncher> {
    const engine = new Engine();
    await engine.mustAnswer();
    if (!/^(unix|npipe):/.test(engine.choice.address) || (await harnessContainer(engine))) {
      throw new AssayError('no-engine', `the engine at ${engine.name} cannot access the files on this machine`);
    }
    const traits = await traitsOfEngine(engine);
    requireSameArchitecture(traits);
    const image = await ensureRelaunchImage(engine, platform, onProgress);
    let said = '';
    for (const rights of rightsFor(userIn(traits), traits)) {
      const relaunch = new ContainerRelauncher(engine, image, rights, platform);
      const output = new PassThrough().on('data', (chunk) => {
        said += chunk;
      });
      said = `${rights.description}, `;
      if ((await relaunch.run(trial, { stdout: output, stderr: output })) === 0) return relaunch;
    }
    throw new AssayError('unsupported', said.trim());
  }

  /**
   * Runs the command, forwards this process's signals to it, and returns its exit code.
   *
   * @param written absolute paths of the folders that get its results. They are created, because only then can they be mounted.
   * @throws AssayError `unsupported` if the engine does not share a folder that the command needs
   */
  async run(args: readonly string[], outputs: Outputs, written: readonly string[] = []): Promise<number> {
    const view = toContainerInvocation(invocationOf(args, written.filter(create), this.platform));
    const code = { outside: packageFolder(), inside: toContainerPath(this.platform, packageFolder()) };
    const markers = new MarkerFiles(view.writable, code);
    try {
      const exitCode = await this.runIn({ ...view, command: [...markers.words, ...view.command] }, outputs);
      if (exitCode === NOT_SHARED_EXIT_CODE) throw markers.refusal();
      return exitCode;
    } catch (error) {
      throw explainMountError(error);
    } finally {
      markers.remove();
    }
  }

  private async runIn(view: ContainerInvocation, { stdout, stderr }: Outputs): Promise<number> {
    const { engine } = this;
    const name = `assay-simulator-${randomUUID().slice(0, 8)}`;
    const container = await this.create(name, view);
    let input: NodeJS.ReadWriteStream | undefined;
    const pass = (signal: string) => input?.write(`${signal.slice('SIG'.length)}\n`);
    try {
      const streams = { hijack: true, stream: true, stdin: true, stdout: true, stderr: true };
      input = await engine.ask(`attach to ${name}`, () => container.attach(streams));
      engine.docker.modem.demuxStream(input, stdout, stderr);
      const ends = Promise.all([container.wait({ condition: 'next-exit' }), once(input, 'end')]);
      // Avoids an unhandled rejection: if the start fails, nothing awaits this promise.
      ends.catch(() => {});
      await engine.ask(`start ${name}`, () => container.start());
      for (const signal of SIGNALS) process.on(signal, pass);
      const [{ StatusCode }] = await ends.catch((error) => {
        throw new AssayError('engine-lost', `The Docker engine lost the container ${name}: ${messageOf(error)}`);
      });
      return StatusCode;
    } finally {
      for (const signal of SIGNALS) process.off(signal, pass);
      input?.end();
      await removeRun(engine, name);
    }
  }

  private create(name: string, { command, env, folder, mounts }: ContainerInvocation) {
    const { user, prefix, hostConfig } = this.rights;
    return this.engine.ask(`create ${name}`, (docker) =>
      docker.createContainer({
        name,
        Image: this.image,
        Entrypoint: [...prefix, '/bin/sh', '-c', FIRST_PROCESS, 'sh', ...command],
        Env: [...env],
        WorkingDir: folder,
        User: user,
        Labels: labelsOf(name, thisProcessAsOwner(), new Date()),
        AttachStdin: true,
        OpenStdin: true,
        StdinOnce: true,
        NetworkDisabled: true,
        HostConfig: {
          ...hostConfig,
          Mounts: mounts,
          ReadonlyRootfs: true,
          NetworkMode: 'none',
          AutoRemove: true,
          LogConfig: { Type: 'none', Config: {} },
        },
      }),
    );
  }
}

/** False if the folder cannot be created. The command then says so itself. */
function create(folder: string): boolean {
  try {
    makeFolder(folder);
    return true;
  } catch {
    return false;
  }
}

function invocationOf(args: readonly string[], written: readonly string[], platform: NodeJS.Platform): HostCommand {
  // If Assay is an installed package, mount the whole `node_modules` around it, because that holds its dependencies.
  const code = /^.*?[\\/]node_modules(?=[\\/])/.exec(packageFolder())?.[0] ?? packageFolder();
  const entries = platform === 'linux' ? hostRootFolders() : [];
  // A hidden file, such as /.dockerenv, is the engine's own.
  const roots = entries.filter((entry) => entry.isDirectory() || (entry.isFile() && !entry.name.startsWith('.')));
  return {
    platform,
    node: process.execPath,
    args,
    env: process.env,
    folder: process.cwd(),
    readable: [...new Set([...roots.map(({ name }) => `/${name}`), ...(platform === 'linux' ? ['/tmp'] : []), code])],
    temporary: tmpdir(),
    written,
    isFolder,
    isFile,
    realPath: realpathSync,
  };
}

/** Programs and images are checked against this machine's architecture, so the container must have the same. */
function requireSameArchitecture({ platform }: EngineTraits): void {
  const here = thisArchitecture();
  if (platform === `linux/${here?.go}`) return;
  throw new AssayError(
    'unsupported',
    `the engine runs ${platform}, but this machine needs linux/${here?.go}`,
    `Use an engine for Linux on ${process.arch}. For example, start one with \`colima start --arch ${here?.kernel}\`.`,
  );
}

/** The ids that own the user's files, as a container sees them. Under a rootless engine, that is root. */
function userIn({ isRootless }: EngineTraits): UserIds {
  if (isRootless) return { uid: 0, gid: 0, groups: [] };
  return { uid: process.getuid?.() ?? 1000, gid: process.getgid?.() ?? 1000, groups: process.getgroups?.() ?? [] };
}
