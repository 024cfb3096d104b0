import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';

/** Labels of every container, network and named volume that Assay creates. Assay never touches an object without them. */
export const LABEL_KEYS = {
  run: 'assay.run',
  host: 'assay.host',
  pid: 'assay.pid',
  /** Start time of the process: process ids are reused, so the id alone does not identify a process. */
  pidStart: 'assay.pid-start',
  /** Digest that identifies a machine or container: host names are not unique. */
  machine: 'assay.machine',
  /** The container of this engine in which the harness runs, if any. */
  container: 'assay.container',
  created: 'assay.created',
  /** The value of `ASSAY_SCOPE`, by which jobs that share an engine tell their objects apart. */
  scope: 'assay.scope',
} as const;

/** Empty if there is none. */
export function currentScopeLabel(): string {
  return process.env.ASSAY_SCOPE ?? '';
}

/** The harness process that created an object and will remove it. */
export interface OwnerProcess {
  readonly host: string;
  readonly pid: number;
  readonly pidStart: string;
  readonly machine?: string;
  readonly container?: string;
}

/** Placeholder for a process's start time on systems that do not report it, such as Windows. */
const UNKNOWN_START = 'unknown';

export function thisProcessAsOwner(): OwnerProcess {
  const pidStart = startOf(process.pid) ?? UNKNOWN_START;
  return { host: hostname(), pid: process.pid, pidStart, machine: thisMachine() };
}

export function labelsOf(run: string, owner: OwnerProcess, createdAt: Date): Record<string, string> {
  return {
    [LABEL_KEYS.run]: run,
    [LABEL_KEYS.host]: owner.host,
    [LABEL_KEYS.pid]: String(owner.pid),
    [LABEL_KEYS.pidStart]: owner.pidStart,
    ...(owner.machine !== undefined && { [LABEL_KEYS.machine]: owner.machine }),
    ...(owner.container !== undefined && { [LABEL_KEYS.container]: owner.container }),
    [LABEL_KEYS.created]: createdAt.toISOString(),
    [LABEL_KEYS.scope]: currentScopeLabel(),
  };
}

/** The owner that the labels name; undefined if they are incomplete. */
export function ownerOf(labels: Readonly<Record<string, string>>): OwnerProcess | undefined {
  const host = labels[LABEL_KEYS.host];
  const pid = Number(labels[LABEL_KEYS.pid]);
  const pidStart = labels[LABEL_KEYS.pidStart];
  if (host === undefined || pidStart === undefined || !Number.isInteger(pid) || pid <= 0) return undefined;
  const machine = labels[LABEL_KEYS.machine];
  const container = labels[LABEL_KEYS.container];
  return {
    host,
    pid,
    pidStart,
    ...(machine !== undefined && { machine }),
    ...(container !== undefined && { container }),
  };
}

/**
 * Whether the owner has certainly exited. Machines can share an engine, and an owner on another machine or in another
 * container cannot be checked from here, so it counts as alive. If either start time is unknown, any process with the
 * owner's PID counts as the owner.
 */
export function isOwnerDead(owner: OwnerProcess): boolean {
  if (!isOfThisMachine(owner)) return false;
  if (!exists(owner.pid)) return true;
  const start = startOf(owner.pid);
  return start !== undefined && owner.pidStart !== UNKNOWN_START && start !== owner.pidStart;
}

function exists(pid: number): boolean {
  try {
    // Signal 0 only tests whether the process exists. This also works on Windows.
    return process.kill(pid, 0);
  } catch (error) {
    // A process of another user gives EPERM.
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

/** Whether the owner and this process share a PID namespace. */
export function isOfThisMachine({ host, machine = thisMachine() }: OwnerProcess): boolean {
  return host === hostname() && machine === thisMachine();
}

/** Linux's initial PID namespace has this number on every machine. */
const FIRST_NAMESPACE = 'pid:[4026531836]';

/**
 * Identifies this machine or container. A machine keeps its id across reboots, so that it still recognises the Docker
 * objects that it left behind before a reboot. A container's id changes on a restart.
 */
function thisMachine(): string {
  const read = (path: string, how: (path: string) => string) => tryOrUndefined(() => how(path).trim()) ?? '';
  const readText = (path: string) => readFileSync(path, 'utf8');
  const namespace = read('/proc/self/ns/pid', readlinkSync);
  const boot = namespace === FIRST_NAMESPACE ? '' : read('/proc/sys/kernel/random/boot_id', readText);
  // Hashed, because labels are visible to others and machine ids are private.
  const parts = [read('/etc/machine-id', readText), namespace, boot];
  return createHash('sha256').update(parts.join('\0')).digest('hex').slice(0, 12);
}

/** Start time of a process, in the system's own format; undefined if the system does not report it. */
function startOf(pid: number): string | undefined {
  try {
    if (process.platform === 'linux') {
      // Field 22 of /proc/PID/stat is the start in ticks since boot; the name in field 2 may contain spaces.
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
      const ticks = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19];
      return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()}/${ticks}`;
    }
    const text = execFileSync('ps', ['-o', 'lstart=', '-p', String(pid)], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      // Fix the locale and time zone. Otherwise two terminals could see different start times for one process.
      env: { ...process.env, LC_ALL: 'C', TZ: 'UTC' },
    }).trim();
    return text === '' ? undefined : text;
  } catch {
    return undefined;
  }
}
