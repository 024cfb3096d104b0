import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import type { DataFile } from '../../../core/contracts/server-logs.js';
import type { CommandResult } from '../../../core/contracts/system-groups.js';
import { ANY_CLIENT_PORT } from '../../../core/contracts/test-commands.js';
import { AssayError, invariant } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { SIGTERM, type StopSignal } from '../../../core/kernel/stop-signals.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { Address } from '../../../core/ports/requests.js';
import { SDK_LIBRARY } from '../../assertions/sdk-files.js';
import type { LogLine } from '../../crashes/log-line.js';
import type { CrashContext } from '../../crashes/rule.js';
import { type HealthCheck, healthCheckIn } from '../../start-and-volumes/health-check.js';
import { type Engine, undefinedIfNotFound } from '../engine/engine.js';
import type { EnvVariables } from '../engine/execution.js';
import { BORROWED_TOOLS_DIR, ownDiskCommand, withBorrowedCommands } from './borrowed-tools.js';
import type { NodeSpec } from './container-spec.js';
import { dataFilesOf } from './data-files.js';
import { DATA_DIR, initialNodeFiles, type ThirdPartyServer, thirdPartyImageFolders } from './first-files.js';
import { COMMAND_OVERRIDE_FILE, commandScript } from './helpers.js';
import { ContainerLaunch, IDLE_COMMAND, type ImageSettings } from './launch.js';
import { LOG_CONFIG } from './log-limits.js';
import { logLines } from './log-lines.js';
import { openFileLimits } from './open-files.js';
import { EMPTY_DISK_IMAGE, OWN_DISK_SCRIPT } from './own-disk.js';
import { sdkFolderOf } from './sdk-collector.js';
import { type DownOrPaused, type ProcessState, ServerProcess, type UnexpectedExit } from './server-process.js';
import { serverUidOf } from './server-user.js';
import { startSidecar } from './sidecar-container.js';
import { SERVER_UID } from './sidecar-contract.js';
import { STEPS_FOLDER, StepsFile } from './steps-file.js';
import { firstFileOfTar, packTar, type TarFile } from './tar.js';

/** Size of /dev/shm. The engine's default of 64 MB is too small for some servers. */
const SHARED_MEMORY_BYTES = 1 << 30;

type Trouble = Pick<CrashContext, 'disk' | 'member'>;

/**
 * One node or companion, made of two containers. The sidecar container owns the network namespace (address, published
 * ports, iptables rules) for the whole run. The server container runs the process that faults kill and pause.
 */
export class NodeContainer {
  readonly id: NodeId;
  readonly sidecar: string;
  readonly server: string;
  readonly process: ServerProcess;
  /** The file to which the server writes its protocol steps; undefined if it writes none. */
  readonly steps: StepsFile | undefined;
  /** Each change of what faults do to the server's disk and membership, by the harness's wall clock. */
  private readonly troubles: (Trouble & { readonly fromMs: number })[] = [];
  /** Why clock jumps and slow disks do not reach the server. See {@link examineLibraries}. */
  whyNoLibraries: string | undefined;
  /** That of its image, once it is created. */
  healthCheck: HealthCheck | undefined;
  private image: ImageSettings | undefined;
  private launch: ContainerLaunch | undefined;
  private foreigner: ThirdPartyServer | undefined;
  private stepsVolume: string | undefined;
  private ports:
    | { address: string; client: Address | undefined; control: Address; named: ReadonlyMap<string, Address> }
    | undefined;

  constructor(
    private readonly engine: Engine,
    readonly spec: NodeSpec,
    onUnexpectedExit: (node: NodeContainer, end: UnexpectedExit) => Promise<Micros | undefined>,
  ) {
    this.id = spec.id;
    this.server = `${spec.prefix}-${spec.id}`;
    this.sidecar = `${this.server}-sidecar`;
    this.steps = spec.writesSteps ? new StepsFile(engine, this.sidecar) : undefined;
    this.process = new ServerProcess(engine, this.server, (end) => onUnexpectedExit(this, end));
  }

  /** @throws AssayError `unsupported` if the image names an unusable one */
  get stopSignal(): StopSignal {
    return this.spec.stopSignal?.(this.image?.StopSignal) ?? SIGTERM;
  }

  /** The node's IPv4 address in the cluster's network. */
  get address(): string {
    return this.startedPorts().address;
  }

  /** The names that resolve to that address. */
  get hostNames(): string[] {
    return [this.spec.id, ...(this.spec.hostNames ?? [])];
  }

  /** The port for clients inside the container. */
  get clientPort(): number {
    return this.spec.clientPort;
  }

  /** @throws AssayError `plugin` if it has no port for clients */
  get clientAddress(): Address {
    const { client } = this.startedPorts();
    if (client) return client;
    throw new AssayError('plugin', `${this.id} has no port for clients`, "Give the system's node a `clientPort`.");
  }

  /** @throws AssayError `plugin` if the system's node has no port of this name */
  namedAddress(name: string): Address {
    const { named } = this.startedPorts();
    const address = named.get(name);
    if (address) return address;
    const known =
      named.size === 0 ? 'The node has only its client port.' : `Its named ports are: ${[...named.keys()].join(', ')}.`;
    throw new AssayError(
      'plugin',
      `the system's node has no port "${name}"`,
      `${known} Add the missing port to \`ports\`.`,
    );
  }

  get controlAddress(): Address {
    return this.startedPorts().control;
  }

  // Kills or pauses the server's process until `release` is called with the returned token.

  hold(hold: DownOrPaused): Promise<symbol> {
    return this.process.hold(hold);
  }

  release(token: symbol): Promise<void> {
    return this.process.release(token);
  }

  isHeld(hold: DownOrPaused): boolean {
    return this.process.isHeld(hold);
  }

  /** Records a change of what faults do to the server's disk or membership. */
  setTrouble(change: Trouble): void {
    const trouble = { ...this.troubleAt(), ...change, fromMs: Date.now() };
    this.troubles.push(trouble);
    this.process.mayEnd = trouble.disk !== undefined || trouble.member !== undefined;
  }

  /** @param atMs by the harness's wall clock. Default: now. */
  troubleAt(atMs = Number.POSITIVE_INFINITY): Trouble {
    const { disk, member } = this.troubles.findLast(({ fromMs }) => fromMs <= atMs) ?? {};
    return { disk, member };
  }

  diskTroubleBetween(sinceMs: number, untilMs: number): Trouble['disk'] {
    const begun = this.troubles.findLast(({ disk, fromMs }) => disk && sinceMs <= fromMs && fromMs <= untilMs);
    return (begun ?? this.troubleAt(sinceMs)).disk;
  }

  /** Whether a fault is damaging the server's disk. The server then need not answer. */
  get isSpoilt(): boolean {
    return this.troubleAt().disk !== undefined;
  }

  /** Whether a fault may keep the server from answering. */
  get isHindered(): boolean {
    return this.isHeld('down') || this.isHeld('paused') || this.process.mayEnd;
  }

  /** The process's current state, from the engine. */
  async processState(): Promise<ProcessState> {
    return (await this.process.inspect()).state;
  }

  async exitCode(): Promise<number> {
    return (await this.process.inspect()).exitCode;
  }

  get hasOwnDisk(): boolean {
    return this.spec.ownDisk !== undefined;
  }

  /**
   * Cuts the power to the server's own disk, so that unsynced writes are lost, and then kills the server and keeps it
   * down. No other fault can kill or start the server between the two steps.
   */
  async cutPower(): Promise<{ token: symbol; probe: ProbeResult }> {
    const { token, result } = await this.process.holdAfter('down', () => this.shutDiskDown());
    return { token, probe: result };
  }

  /** Shuts the disk down. This freezes the server's processes, so the caller must kill them. */
  private async shutDiskDown(): Promise<ProbeResult> {
    if ((await this.processState()) === 'stopped') {
      return { confirmed: true, detail: 'it was down, so that its disk had everything' };
    }
    const { exitCode, output } = await this.onOwnDisk('cut-power');
    return exitCode === 0
      ? { confirmed: true, detail: 'its disk lost what was not synced' }
      : { confirmed: false, detail: `its disk lost nothing: ${output.trim()}` };
  }

  /** Makes the files on the server's own disk readable for {@link dataFiles}. */
  async saveOwnDisk(): Promise<void> {
    if (this.spec.ownDisk !== undefined) await this.onOwnDisk('save', this.spec.ownDisk);
  }

  /** Runs an action of docker/own-disk. */
  onOwnDisk(...words: string[]): Promise<CommandResult> {
    return this.executeBesideServer([...(this.spec.foreign ? ownDiskCommand() : [OWN_DISK_SCRIPT]), ...words]);
  }

  /**
   * Checks whether the running server of a foreign image has loaded the libraries for clock jumps and slow disks. The
   * probes of those faults cannot show this, because they measure a separate process.
   */
  async examineLibraries(peerPorts: readonly number[]): Promise<void> {
    const { foreign, clientPort, namedPorts = {} } = this.spec;
    if (!foreign?.preloads) return;
    const ports = [clientPort, ...Object.values(namedPorts), ...peerPorts];
    // Runs as the image's user, because root has no capabilities in a container that runs as another user.
    const command = withBorrowedCommands(`examine ${ports.join(' ')}`);
    const { exitCode, output } = await this.executeBesideServer(command, 'server');
    if (exitCode !== 0) this.whyNoLibraries = output.trim() || `its examination ended with exit code ${exitCode}`;
  }

  /** Flushes everything on the server's own disk. */
  async syncOwnDisk(): Promise<void> {
    if (this.spec.ownDisk !== undefined) await this.runScript('sync -f /assay/disk');
  }

  /** @param binds volumes that the sidecar mounts */
  async createSidecar(binds: readonly string[] = []): Promise<void> {
    const { spec } = this;
    const clientPorts = spec.clientPort === ANY_CLIENT_PORT ? [] : [spec.clientPort];
    const { settings, mounts, control, others } = await startSidecar(this.engine, {
      name: this.sidecar,
      image: spec.sidecarImage,
      publishedPorts: spec.publishedPorts,
      ports: [...clientPorts, ...Object.values(spec.namedPorts ?? {})],
      more: {
        Hostname: spec.hostNames?.[0] ?? spec.id,
        Labels: { ...spec.labels },
        Volumes: this.steps ? { [STEPS_FOLDER]: {} } : {},
        HostConfig: { NetworkMode: spec.network, Binds: [...binds] },
        NetworkingConfig: {
          EndpointsConfig: {
            [spec.network]: {
              Aliases: this.hostNames,
              ...(spec.address && { IPAMConfig: { IPv4Address: spec.address } }),
            },
          },
        },
      },
    });
    this.stepsVolume = mounts.find(({ Destination }) => Destination === STEPS_FOLDER)?.Name;
    const address = settings.Networks[spec.network]?.IPAddress;
    const [client] = others.slice(0, clientPorts.length);
    const further = others.slice(clientPorts.length);
    invariant(address, () => `${this.sidecar} has no address in ${spec.network}`);
    const names = Object.keys(spec.namedPorts ?? {});
    this.ports = { address, client, control, named: new Map(further.map((port, index) => [names[index] ?? '', port])) };
  }

  /** Creates the server's container with its files, and does not start it. */
  async createServer(): Promise<void> {
    const { spec } = this;
    const { Config } = await this.engine.ask(`inspect the image ${spec.image}`, (docker) =>
      docker.getImage(spec.image).inspect(),
    );
    this.healthCheck = healthCheckIn(Config ?? {});
    this.image = Config;
    this.launch = new ContainerLaunch(spec, Config ?? {});
    const { HostConfig, ...settings } = this.launch.settings;
    const ownSignal = spec.hasOwnStopSignal && this.stopSignal;
    const options = {
      name: this.server,
      Image: spec.image,
      ...settings,
      // The engine sends it at the end of the run. Without it, the engine takes the image's.
      ...(ownSignal && { StopSignal: String(ownSignal.number) }),
      Labels: { ...spec.labels },
      HostConfig: {
        NetworkMode: `container:${this.sidecar}`,
        ...HostConfig,
        Binds: [...(spec.binds ?? []), ...(this.stepsVolume ? [`${this.stepsVolume}:${STEPS_FOLDER}`] : [])],
        // Run an init process. Otherwise the server would be process 1, which must reap orphans and ignores signals
        // that it does not handle.
        Init: true,
        // A large size costs no memory until it is used. By default, Linux gives /dev/shm half of the machine's memory.
        ShmSize: SHARED_MEMORY_BYTES,
        Ulimits: await openFileLimits(this.engine, this.sidecar),
        LogConfig: LOG_CONFIG,
      },
    };
    await this.engine.ask(`create ${this.server}`, (docker) => docker.createContainer(options));
    if (spec.foreign) {
      const words = [spec.image, ...[settings.Entrypoint ?? [], settings.Cmd ?? []].flat()];
      const passwd = await this.readText('/etc/passwd');
      this.foreigner = { uid: serverUidOf(this.launch.serverUser, passwd, words), dataFolder: spec.foreign.dataFolder };
      await this.extract(thirdPartyImageFolders(spec.foreign));
    }
    await this.makeDataFolder();
    await this.writeFiles(spec.files ?? {});
  }

  /** The id of the user that the server probably runs as. */
  get uid(): number {
    return this.foreigner ? (this.foreigner.uid ?? 0) : SERVER_UID;
  }

  /** Creates the data folder if it is missing: an image may expect its users to mount a volume there. */
  private async makeDataFolder(): Promise<void> {
    const folder = this.spec.foreign?.dataFolder;
    if (folder === undefined || (await this.hasFile(folder))) return;
    await this.extract([{ name: posix.join(folder, '/').slice(1), content: '', mode: 0o777 }]);
  }

  /** Lets the programs of docker/sdk-lines.h find the machine's folder, and puts Assay's library in place of the image's. */
  async linkSdkTools(hasLibrary: boolean): Promise<void> {
    const library = { name: SDK_LIBRARY.slice(1), content: '', link: `${BORROWED_TOOLS_DIR}/libvoidstar.so` };
    await this.extract([
      { name: 'assay/own-sdk', content: '', link: sdkFolderOf(this.id) },
      ...(hasLibrary ? [library] : []),
    ]);
  }

  /** From its next start on, the container only waits for programs. */
  async becomeIdle(): Promise<void> {
    await this.putFile('/', COMMAND_OVERRIDE_FILE, commandScript(IDLE_COMMAND, { LD_PRELOAD: '' }));
  }

  /** Sets the server's command line and environment from its next start on. */
  async changeCommand(changed: Pick<NodeSpec, 'command' | 'env'>): Promise<void> {
    await this.putFile('/', COMMAND_OVERRIDE_FILE, this.launched().changedTo(changed));
  }

  /**
   * Runs a command in the server's container and environment, as root or as the server's user. Errors from the engine
   * are returned as exit code -1, because the server may end in the meantime and the engine reports that with many
   * different errors.
   */
  async executeBesideServer(
    command: readonly string[],
    as: 'root' | 'server' = 'root',
    env?: EnvVariables,
  ): Promise<CommandResult> {
    try {
      return await this.engine.execute(this.server, as === 'root' ? '0:0' : this.launched().serverUser, command, env);
    } catch (error) {
      if (error instanceof AssayError && error.code === 'harness') return { exitCode: -1, output: error.message };
      throw error;
    }
  }

  /**
   * Runs a fault's shell script in the server's container, as root. Its commands preload the server's libraries for
   * clock jumps and slow disks. It may use only the commands that docker/lend-tools provides.
   */
  runScript(script: string): Promise<CommandResult> {
    return this.executeBesideServer(
      this.spec.foreign ? withBorrowedCommands(`preload; ${script}`) : ['sh', '-c', script],
    );
  }

  /** Runs a function of docker/borrowed.bash as the server's user, without the server's libraries and locale. */
  runTool(script: string): Promise<CommandResult> {
    return this.executeBesideServer(withBorrowedCommands(script), 'server', { LD_PRELOAD: '', LC_ALL: 'C' });
  }

  /** Runs a command in the node's network namespace, as root with NET_ADMIN. */
  executeInNetwork(command: readonly string[]): Promise<CommandResult> {
    return this.engine.execute(this.sidecar, '0:0', command);
  }

  /** Writes a file owned by root, whether the process runs or not. The folder must exist. */
  async putFile(folder: string, name: string, content: string): Promise<void> {
    const archive = packTar([{ name, content }]);
    await this.engine.ask(`write ${folder}/${name} in ${this.server}`, (docker) =>
      docker.getContainer(this.server).putArchive(archive, { path: folder }),
    );
  }

  /** Writes files, given as a map from absolute path to text. The server may overwrite them. */
  async writeFiles(files: Readonly<Record<string, string>>): Promise<void> {
    await this.extract(initialNodeFiles({ ...this.spec, files }, this.foreigner));
  }

  /**
   * Deletes the server's data and restores the files of its first start. The process must be stopped. The engine cannot
   * run a command in a stopped container, so this replaces the folder with a file, and then that file with an empty
   * folder.
   */
  async emptyDisk(): Promise<void> {
    const name = DATA_DIR.slice(1);
    const folder = { name: `${name}/`, content: '', owner: SERVER_UID, mode: this.spec.foreign ? 0o777 : 0o755 };
    await this.extract([{ name, content: '' }, folder, ...(this.hasOwnDisk ? [EMPTY_DISK_IMAGE] : [])]);
    await this.writeFiles(this.spec.files ?? {});
  }

  private async extract(files: readonly TarFile[]): Promise<void> {
    if (files.length === 0) return;
    await this.engine.ask(`write the files of ${this.server}`, (docker) =>
      docker.getContainer(this.server).putArchive(packTar(files), { path: '/' }),
    );
  }

  /** Whether a file or a folder exists, whether the process runs or not. */
  async hasFile(path: string): Promise<boolean> {
    const stat = this.engine.ask(`look for ${path} in ${this.server}`, (docker) =>
      docker.getContainer(this.server).infoArchive({ path }),
    );
    const found = (await undefinedIfNotFound(stat)) as Readable | undefined;
    found?.resume();
    return found !== undefined;
  }

  /**
   * A file's bytes in pieces, whether the process runs or not; undefined if there is no such file. The caller must read
   * them to the end.
   */
  async readFile(path: string, container = this.server): Promise<AsyncIterable<Uint8Array> | undefined> {
    const archive = await this.archiveOf(path, container);
    return archive && firstFileOfTar(archive);
  }

  /** A file's text, whether the process runs or not. Empty if there is no such file. */
  async readText(path: string): Promise<string> {
    let text = '';
    for await (const piece of (await this.readFile(path)) ?? []) text += Buffer.from(piece).toString();
    return text;
  }

  /** The files whose path matches, whether the process runs or not. A `*` in the file's name stands for any characters. */
  async dataFiles(pattern: string): Promise<DataFile[]> {
    const folder = posix.dirname(pattern);
    const archive = await this.archiveOf(folder);
    return archive ? await dataFilesOf(archive, folder, posix.basename(pattern)) : [];
  }

  private archiveOf(path: string, container = this.server): Promise<Readable | undefined> {
    const archive = this.engine.ask(`read ${path} in ${container}`, (docker) =>
      docker.getContainer(container).getArchive({ path }),
    );
    return undefinedIfNotFound(archive as Promise<Readable>);
  }

  /** The server's log, including earlier processes; with `tail`, only its last lines. */
  async log(tail?: number): Promise<LogLine[]> {
    const raw = await this.engine.ask(`read the log of ${this.server}`, (docker) =>
      docker.getContainer(this.server).logs({
        stdout: true,
        stderr: true,
        timestamps: true,
        ...(tail !== undefined && { tail }),
      }),
    );
    return logLines(raw);
  }

  launched(): ContainerLaunch {
    invariant(this.launch, () => `${this.server} was not created`);
    return this.launch;
  }

  private startedPorts() {
    invariant(this.ports, () => `${this.sidecar} was not started`);
    return this.ports;
  }
}
