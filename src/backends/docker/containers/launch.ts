import { posix } from 'node:path';
import type Docker from 'dockerode';
import { rememberSecrets } from '../../../core/secrets/hide-secrets.js';
import { secretsIn } from '../../../core/secrets/plain-data.js';
import type { EnvVariables, ExecOptions } from '../engine/execution.js';
import { borrowedProgram, inBorrowedShell, ownDiskCommand, SOURCE_SHELL_FUNCTIONS } from './borrowed-tools.js';
import type { NodeSpec } from './container-spec.js';
import { commandScript, shellQuoted, startScript } from './helpers.js';
import { OWN_DISK_SCRIPT, OWN_DISK_SETTINGS } from './own-disk.js';
import { SERVER_UID } from './sidecar-contract.js';

/** The part of an image's configuration that says how its program starts and stops. */
export interface ImageSettings {
  readonly Entrypoint?: string | readonly string[] | null | undefined;
  readonly Cmd?: readonly string[] | null;
  readonly Env?: readonly string[] | null;
  readonly User?: string;
  readonly StopSignal?: string;
}

type Spec = Pick<NodeSpec, 'command' | 'env' | 'envFile' | 'beside' | 'changeable' | 'ownDisk' | 'foreign' | 'idles'>;

/** The command of a container that only waits for programs. */
export const IDLE_COMMAND = [...borrowedProgram('sleep'), 'infinity'];

const SERVER_USER = `${SERVER_UID}:${SERVER_UID}`;

/** Whether a shell must run before the server. */
function needsScript({ beside = {}, changeable = false, envFile }: Spec): boolean {
  return Object.keys(beside).length > 0 || changeable || envFile !== undefined;
}

/** Whether the server's start needs tools that its image lacks. If not, a foreign image starts exactly as with `docker run`. */
export function borrowsTools(spec: Spec): boolean {
  return spec.foreign !== undefined && (spec.foreign.preloads || spec.ownDisk !== undefined || needsScript(spec));
}

/** A line of the borrowed shell that waits for docker/own-disk. Until then, the folder shows what lies below the disk. */
function untilMounted(folder: string): string {
  const isMounted = ['data', 'unreadable'].map((name) => `${shellQuoted(folder)} -ef /assay/disk/${name}`).join(' || ');
  return `until [[ ${isMounted} ]]; do ${borrowedProgram('sleep').join(' ')} 0.02; done; cd "$PWD" 2>/dev/null`;
}

/**
 * What a container does between its start and running the server: it mounts the disk, drops privileges, and starts the
 * helpers.
 */
export class ContainerLaunch {
  constructor(
    private readonly spec: Spec,
    private readonly image: ImageSettings,
  ) {
    rememberSecrets(secretsIn(image.Env));
  }

  get serverUser(): string {
    return this.spec.foreign ? (this.spec.foreign.user ?? this.image.User ?? '') : SERVER_USER;
  }

  get settings(): Docker.ContainerCreateOptions {
    const { command, env, foreign, ownDisk, idles } = this.spec;
    const [first, ...rest] = idles
      ? IDLE_COMMAND
      : [...this.mounting(), ...this.script(), ...this.fullCommand(command)];
    // The borrowed programs cannot load the image's libraries, so LD_PRELOAD is cleared here and the last script
    // restores it.
    const variables =
      (idles || borrowsTools(this.spec)) && this.variable('LD_PRELOAD') ? { ...env, LD_PRELOAD: '' } : env;
    const { CapDrop, ...mayMount } = OWN_DISK_SETTINGS.HostConfig;
    return {
      ...(first !== undefined && { Entrypoint: [first], Cmd: rest }),
      ...(foreign?.workingFolder !== undefined && { WorkingDir: foreign.workingFolder }),
      User: ownDisk === undefined ? this.serverUser : OWN_DISK_SETTINGS.User,
      Env: Object.entries(variables).map(([name, value]) => `${name}=${value}`),
      HostConfig: {
        // Drop capabilities only in Assay's own images. The entry point of another image may need the engine's
        // defaults, for example to change its user.
        ...(!foreign && { CapDrop }),
        SecurityOpt: ['no-new-privileges'],
        ...(ownDisk !== undefined && mayMount),
        // Without SYS_PTRACE, not even root can inspect another user's process.
        ...(foreign?.preloads && { CapAdd: [...(ownDisk === undefined ? [] : mayMount.CapAdd), 'SYS_PTRACE'] }),
      },
    };
  }

  /** The contents of the file that changes the server's command line and environment from its next start. */
  changedTo({ command, env }: Pick<Spec, 'command' | 'env'>): string {
    const reloads = this.spec.foreign?.preloads && env.LD_PRELOAD !== undefined;
    return commandScript(this.fullCommand(command), env) + (reloads ? 'preload\n' : '');
  }

  /**
   * How a program starts in the running container. It first prints a line with its process id.
   *
   * @param args with no words, the machine's own command
   * @param isLogged whether the rest of its output goes to the container's log
   */
  program(args: readonly string[], env: EnvVariables, isLogged: boolean): Omit<ExecOptions, 'onOutput'> {
    const { command, beside = {}, envFile, ownDisk } = this.spec;
    const isOwn = args.length === 0;
    const own = env.LD_PRELOAD ?? this.variable('LD_PRELOAD');
    // Bash complains of a locale that it cannot load, so it gets LC_ALL only where nobody hears that.
    const locale = env.LC_ALL ?? this.variable('LC_ALL');
    const script = [
      'echo $$',
      ...(locale ? [`{ export LC_ALL=${shellQuoted(locale)}; } 2>/dev/null`] : []),
      ...(isLogged ? ['exec >/proc/1/fd/1 2>/proc/1/fd/2'] : []),
      ...(ownDisk === undefined ? [] : [untilMounted(ownDisk)]),
      ...this.preloading(own),
      startScript(isOwn ? beside : {}, envFile, false),
    ];
    return {
      user: this.serverUser,
      command: [...inBorrowedShell(script.join('\n')), ...(isOwn ? this.fullCommand(command) : args)],
      env: { ...env, ...(own && { LD_PRELOAD: '' }), ...(locale && { LC_ALL: 'C' }) },
    };
  }

  private mounting(): string[] {
    const { ownDisk, foreign } = this.spec;
    if (ownDisk === undefined) return [];
    const start = { user: this.serverUser, hasHome: Boolean(this.variable('HOME')) };
    return [...(foreign ? ownDiskCommand(start) : [OWN_DISK_SCRIPT]), 'start', ownDisk];
  }

  private script(): string[] {
    const { beside = {}, envFile } = this.spec;
    const script = startScript(beside, envFile);
    if (!borrowsTools(this.spec)) return needsScript(this.spec) ? ['/bin/sh', '-c', script, 'sh'] : [];
    return inBorrowedShell([...this.preloading(this.variable('LD_PRELOAD')), script].join('\n'));
  }

  /** The lines of a borrowed shell that restore LD_PRELOAD, and add the libraries for faults. */
  private preloading(own: string | undefined): string[] {
    return [
      ...(own ? [`export LD_PRELOAD=${shellQuoted(own)}`] : []),
      ...(this.spec.foreign?.preloads ? [SOURCE_SHELL_FUNCTIONS, 'preload'] : []),
    ];
  }

  /**
   * The full command line: the image's entry point, then `command`, or the image's own command if `command` is empty.
   */
  private fullCommand(command: readonly string[]): string[] {
    const entrypoint = [this.image.Entrypoint ?? []].flat();
    const own = this.image.Cmd ?? [];
    const [program, ...words] = command;
    if (program === undefined) return [...entrypoint, ...own];
    if (!this.spec.foreign?.skipsEntrypoint) return [...entrypoint, ...command];
    // Prefer the path that the image's entry point or command gives for this program: an image that contains only its
    // server may not have it on the PATH.
    const path = [...entrypoint, ...own.slice(0, 1)].find((word) => posix.basename(word) === program);
    return [path ?? program, ...words];
  }

  private variable(name: string): string | undefined {
    return this.spec.env[name] ?? this.image.Env?.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);
  }
}
