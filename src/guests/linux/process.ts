import { constants } from 'node:os';
import { isMainThread } from 'node:worker_threads';
import type { Caller } from '../../core/history/events.js';
import { invariant } from '../../core/kernel/errors.js';
import type { StopSignal } from '../../core/kernel/stop-signals.js';
import type { Micros } from '../../core/kernel/units.js';
import { limitV8Optimizer } from '../../core/modules/v8-flags.js';
import type { RunningProgram } from '../../core/ports/programs.js';
import { hostAccess, queryHost, withOriginalPaths } from '../archive/host.js';
import { reportFileUse } from '../archive/launches.js';
import type { Guest, GuestEnvironment, LinuxEnvironment, SpawnedProgram, TurnEndReason } from '../guest.js';
import { INITIAL_UPTIME_US } from '../hosting/guest-process.js';
import { Breakpoints } from './breakpoints.js';
import type { SupervisorBinaries } from './build.js';
import { NEG_ERRNO } from './errno.js';
import { GUEST_CACHE_PATH, javaCache } from './jvm/cache.js';
import { JvmPreparer } from './jvm/jvms.js';
import { hostPathOf, type LaunchSpec } from './launch.js';
import { procFileContent } from './machine/describe.js';
import { fixedFiles, LIVE_FILES } from './machine/machine-files.js';
import { DiskMirror } from './mirror.js';
import { callersIn, describeStack } from './places/stacks.js';
import { GUEST_PROJECT_PATH, withFolderMoved } from './project.js';
import { unsupportedCallOf } from './refusals.js';
import { interfaceIoctl } from './sockets/interfaces.js';
import { SocketTable } from './sockets/sockets.js';
import { Supervisor } from './supervisor.js';
import { withTools } from './tools.js';
import {
  FROM_SUPERVISOR,
  type FromSupervisor,
  type ReportWithPrefix,
  type SyscallAnswer,
  type ToSupervisor,
} from './wire/messages.js';
import { bytesOfText } from './wire/texts.js';

/** The most bytes of stdin sent to the supervisor at once. */
const INPUT_BYTES = 2 ** 20;

/** The output numbers of the main program. Each spawned one has the next three numbers. */
const STREAMS = { stdout: 1, stderr: 2 } as const;
const STREAMS_OF_PROGRAM = 3;

/** After the last, pids begin again at the first. */
const PIDS = { first: 300, last: 30_000 } as const;

type LastReport = FromSupervisor<'waits' | 'exited' | 'killed' | 'unsupported' | 'buried'>;

/** The middle of a turn, in which the supervisor waits for a debugger. Its bytes last until the process is inspected. */
export type DebuggerStop = FromSupervisor<'dies' | 'output'>;

/**
 * A Linux program with its threads and children. The supervisor runs the program, and asks this class for the outcome
 * of its file and network calls.
 */
export class NativeProcess implements Guest {
  heldThread: number | undefined;
  readonly supervisor: Supervisor;
  readonly mirror: DiskMirror;
  /** The last report. If it is a question, the turn has not ended. */
  report: FromSupervisor | undefined;
  /** Called within a turn, wherever the orders for gdb make a thread pause. */
  onPause: ((pause: FromSupervisor<'paused'>) => void) | undefined;
  private readonly kernel: LinuxEnvironment;
  private readonly sockets: SocketTable;
  private readonly breakpoints: Breakpoints | undefined;
  private readonly jvms: JvmPreparer;
  /** By the number of its stdin. */
  private readonly spawned = new Map<number, SpawnedProgram>();
  /** The supervisor's clock shows the time since the boot. That of the machine is ahead by this much. */
  private readonly aheadUs: Micros;
  private nowUs: Micros = 0;
  private wallOffsetUs: Micros = 0;
  private hasUnreadInput = false;
  private isSupervised = true;
  private onStop: ((stop: DebuggerStop) => void) | undefined;

  constructor(
    build: SupervisorBinaries,
    readonly launch: LaunchSpec,
    private readonly machine: GuestEnvironment,
  ) {
    const { kernel } = machine;
    invariant(kernel, () => "a Linux program runs only on the simulator's thread");
    const { streams, boot } = kernel;
    this.launch = withTools(launch, kernel.tools);
    boot.clockAheadUs ??= machine.nowUs() - INITIAL_UPTIME_US;
    this.aheadUs = boot.clockAheadUs;
    this.kernel = kernel;
    // A single run ends before most optimizing pays. A campaign's threads run long enough, but gain little from inlining.
    limitV8Optimizer(isMainThread ? 'later' : 'smaller');
    this.supervisor = new Supervisor(build);
    const { wire } = this.supervisor;
    const refuse = (error: number, what: string) => this.refuse(error, what);
    this.mirror = new DiskMirror(kernel, wire);
    const wallUs = () => this.nowUs + this.wallOffsetUs + Math.max(0, -streams.time.aheadUs);
    this.sockets = new SocketTable({ streams, boot, refuse, wallUs }, wire);
    this.breakpoints = kernel.sight && new Breakpoints(kernel.sight, this.launch, wire);
    this.jvms = new JvmPreparer(build, this.launch, kernel, wire);
    this.start();
  }

  turn(): TurnEndReason {
    const { machine } = this;
    const { wire } = this.supervisor;
    for (let room = this.hasUnreadInput ? 0 : INPUT_BYTES; room > 0 && machine.hasInput; ) {
      const bytes = machine.readInput(room) as Uint8Array;
      wire.send('input', { bytes });
      room -= bytes.length;
    }
    const { mounts } = this.kernel;
    mounts?.beginTurn(wire);
    this.sockets.tellNews();
    this.breakpoints?.tellWatches();
    const { isFull, isUnreadable, mayFailWrite } = this.kernel.files.faults;
    const wallUs = machine.wallUs();
    const nowUs = machine.nowUs() - this.aheadUs;
    this.wallOffsetUs = wallUs - nowUs;
    wire.send('turn', {
      nowUs,
      wallOffsetUs: this.wallOffsetUs,
      isDiskFull: isFull,
      isDiskUnreadable: isUnreadable,
      mayFailWrite,
    });
    const halt = this.haltOf(this.serve());
    this.mirror.lastTurnUs = this.kernel.streams.time.reachedUs;
    mounts?.endTurn();
    if (mounts?.limit) return { kind: 'unsupported', ...mounts.limit };
    return halt;
  }

  spawn(spawned: SpawnedProgram): RunningProgram {
    const { launch } = this;
    const { wire } = this.supervisor;
    const { args, env, isInteractive = false } = spawned;
    const program = STREAMS_OF_PROGRAM * (this.spawned.size + 1);
    this.spawned.set(program, spawned);
    this.sendCommand(args.length > 0 ? args : [launch.args[0] ?? '', ...launch.args.slice(1)], env);
    wire.send('spawn', { program, isInteractive, file: this.asSeen(args[0] ?? launch.file) });
    return {
      write: (bytes) => wire.send('input', { program, bytes }),
      kill: () => wire.send('killSpawned', { program }),
    };
  }

  terminate({ number }: StopSignal): void {
    this.supervisor.wire.send('terminate', { signal: number });
  }

  stall(points: number | undefined): void {
    this.supervisor.wire.send('stall', { points: points ?? -1 });
    if (points === undefined) this.heldThread = undefined;
  }

  /**
   * From now on, calls back within the turn: before any process ends by itself, or after each write to stdout or stderr,
   * while the thread is still in that call. It changes no event.
   */
  stopAt(kinds: Partial<ToSupervisor<'stopAt'>>, onStop: (stop: DebuggerStop) => void): void {
    this.supervisor.wire.send('stopAt', kinds);
    this.onStop = onStop;
  }

  /** Ends the supervisor, after a last look at what outlives the process: its stores into mappings, and its pids. */
  dispose(): void {
    const { boot } = this.kernel;
    try {
      this.sockets.abandon();
      if (!this.isSupervised) return;
      boot.segments = [];
      this.supervisor.wire.send('lastLook');
      const last = this.serve();
      if (last.kind === 'buried') boot.lastPid = last.lastPid < PIDS.last ? last.lastPid : PIDS.first;
    } finally {
      this.supervisor.end();
    }
  }

  private start(): void {
    const { launch, machine } = this;
    const { wire } = this.supervisor;
    const { boot, streams, showCall, pinsHost, freeLogs, isIdle = false, callUs = 1, processors = 1 } = this.kernel;
    const { name, random } = machine;
    this.mirror.restore();
    const fixed = fixedFiles({
      name,
      address: streams.host.address,
      addresses: streams.tcp.addresses,
      bootId: boot.id,
      processors,
    });
    for (const [path, content] of Object.entries({ ...fixed, ...launch.texts }))
      wire.send('putText', { path, content });
    for (const path of Object.keys(LIVE_FILES)) wire.send('putText', { path, isLive: true });
    for (const segment of boot.segments) wire.send('putSegment', segment);
    // An archive from before that has no answer.
    if (queryHost('whether JVMs are prepared', [], () => true, false))
      wire.send('prepareJvms', { path: GUEST_CACHE_PATH, pathOnMachine: javaCache() });
    this.supervisor.share(launch, launch.folder ?? machine.folder);
    this.sendCommand(launch.args);
    const process = { seed: random.uint32(), firstPid: boot.lastPid + 1, program: this.asSeen(launch.file) };
    wire.send('start', {
      ...process,
      reportsCalls: showCall !== undefined,
      hasSites: this.breakpoints !== undefined,
      hasShortcuts: !this.kernel.isWatched && !hostAccess.observer,
      pinsHost,
      reportsUses: hostAccess.observer !== undefined,
      freeLogs: freeLogs.reduce((bits, to) => bits | (1 << STREAMS[to]), 0),
      callUs,
      processors,
      isIdle,
      hostName: name,
    });
  }

  private sendCommand(args: readonly string[], env?: SpawnedProgram['env']): void {
    const { wire } = this.supervisor;
    for (const text of args) wire.send('argument', { text: this.asSeen(text) });
    for (const pair of Object.entries({ ...this.launch.env, ...env }))
      wire.send('variable', { text: this.asSeen(pair.join('=')) });
  }

  /** An argument or a variable, with the paths at which the program sees the files. */
  private asSeen(text: string): string {
    return this.launch.isOfHarness
      ? text
      : withFolderMoved(withOriginalPaths(text), this.launch.project, GUEST_PROJECT_PATH);
  }

  /** Handles reports until the one that ends the supervisor's work. */
  private serve(): LastReport {
    for (;;) {
      const report = this.supervisor.receive();
      this.report = report;
      this.nowUs = report.timeUs;
      this.kernel.passUntil(report.timeUs + this.aheadUs);
      switch (report.kind) {
        case 'waits':
        case 'exited':
        case 'killed':
          this.kernel.countCalls(report.calls, report.hash);
          return report;
        case 'unsupported':
        case 'buried':
          return report;
        default: {
          const answer = isAboutSocket(report) ? this.sockets.handle(report) : this.handle(report);
          if (report.isQuestion) this.supervisor.wire.send('answer', answer);
        }
      }
    }
  }

  private handle(report: Exclude<FromSupervisor, LastReport | ReportWithPrefix<'socket'>>): SyscallAnswer | undefined {
    const { kernel, machine, sockets } = this;
    const { address } = kernel.streams.host;
    switch (report.kind) {
      case 'call':
        return void kernel.showCall?.(`${report.name} in thread ${report.thread}`);
      case 'output': {
        const own = report.stream % STREAMS_OF_PROGRAM;
        const to = own === STREAMS.stdout ? 'stdout' : 'stderr';
        if (own === report.stream) kernel.writeOutput(to, report.bytes);
        else this.spawned.get(report.stream - own)?.onOutput(to, report.bytes);
        return report.isQuestion ? void this.onStop?.(report) : undefined;
      }
      case 'dies':
        this.report = { ...report, cause: Uint8Array.from(report.cause) };
        return void this.onStop?.(this.report);
      case 'paused':
        return void this.onPause?.(report);
      case 'seen':
      case 'seenThread':
        throw new Error('the supervisor sent data that Assay did not request');
      case 'spawnEnded':
        return void this.spawned.get(report.program)?.onEnd(report.code);
      case 'refused':
        return void this.refuse(-report.error, report.what);
      case 'diskFaultMet':
        return void kernel.files.meetFault();
      case 'preempted':
        return void kernel.warnOfReplay(
          `computed for seconds without a system call, and was preempted ${this.stackOf(report)[0]}`,
        );
      case 'untrapped':
        return void kernel.warnOfReplay(`may take random numbers or the time from the processor in ${report.path}`);
      case 'usedFile':
        return void (hostAccess.observer && reportFileUse(hostAccess.observer, this.launch, report));
      case 'code':
        return this.breakpoints?.sitesOf(report);
      case 'site':
        return this.breakpoints?.pass(report);
      case 'jvm':
        this.breakpoints?.expectProbes();
        return this.jvms.prepare(report);
      case 'segment':
        return void kernel.boot.segments.push({ ...report, content: Uint8Array.from(report.content) });
      case 'describe': {
        const text = procFileContent(report, {
          address,
          sockets,
          wallUs: this.nowUs + this.wallOffsetUs,
          random: machine.random,
        });
        return text === undefined ? { result: NEG_ERRNO.ENOENT } : { bytes: bytesOfText(text) };
      }
      case 'interfaces':
        return (
          interfaceIoctl(address, report.request, report.bytes) ?? {
            result: this.refuse(
              NEG_ERRNO.EOPNOTSUPP,
              `the ioctl 0x${report.request.toString(16)} of network interfaces`,
            ),
          }
        );
      default:
        return { result: this.mirror.handle(report) };
    }
  }

  private haltOf(report: LastReport): TurnEndReason {
    switch (report.kind) {
      case 'waits': {
        const { timeUs, untilUs, unreadInput, followsWall, heldThread } = report;
        this.heldThread = heldThread || undefined;
        this.hasUnreadInput = unreadInput > 0;
        if (!this.hasUnreadInput && this.machine.hasInput) return { kind: 'waits', untilUs: timeUs + this.aheadUs };
        return { kind: 'waits', untilUs: untilUs < 0 ? undefined : untilUs + this.aheadUs, followsWall };
      }
      case 'exited':
        return { kind: 'exited', code: report.code, callers: () => this.callersOf(report) };
      case 'killed': {
        const reason = `was killed by ${signalName(report.signal)}`;
        return { kind: 'crashed', reason, stack: this.stackOf(report), callers: () => this.callersOf(report) };
      }
      default:
        invariant(
          report.kind === 'unsupported',
          () => 'the supervisor reported the end of a process that is still running',
        );
        this.isSupervised = false;
        return { kind: 'unsupported', what: report.what, wayOut: report.wayOut };
    }
  }

  private refuse(error: number, what: string): number {
    this.kernel.refused(unsupportedCallOf(what, -error));
    return error;
  }

  private callersOf({ stack }: FromSupervisor<'exited' | 'killed'>): Caller[] {
    return callersIn(stack, (path) => hostPathOf(this.launch, path));
  }

  private stackOf({ stack }: FromSupervisor<'killed' | 'preempted'>): string[] {
    return describeStack(stack, (path) => hostPathOf(this.launch, path));
  }
}

export function signalName(signal: number): string {
  return Object.entries(constants.signals).find(([, number]) => number === signal)?.[0] ?? `the signal ${signal}`;
}

const ABOUT_SOCKETS = new Set(Object.keys(FROM_SUPERVISOR).filter((kind) => kind.startsWith('socket')));

function isAboutSocket(report: FromSupervisor): report is ReportWithPrefix<'socket'> {
  return ABOUT_SOCKETS.has(report.kind);
}
