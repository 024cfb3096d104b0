import type { StartAndVolumes } from '../../core/contracts/companions.js';
import { ENDED_AS_JOB, type Excuse } from '../../core/history/events.js';
import type { Micros } from '../../core/kernel/units.js';
import type { CrashContext } from '../crashes/rule.js';
import { FaultAwareTimeout, type TimeoutClock } from '../patience.js';

/** The pause before a restart doubles, as in Docker. It stops sooner, so that a node is back soon after a heal. */
const PAUSE_US = { first: 100_000, most: 1_600_000 } as const;

/** How long a command may give up again and again while no fault is in force, unless `--start-timeout` is longer. */
const LIMIT_MS = 30_000;

/** A node without a port is up after this time. One that ends sooner was started wrongly. */
export const PORTLESS_START_US: Micros = 2_000_000;

/** Docker counts a start as successful after this time. */
const YOUNG_US: Micros = 10_000_000;

/** This long after its last restart, a node that is up has started for good. */
export const STABLE_UPTIME_US: Micros = PAUSE_US.most + YOUNG_US;

interface Ports extends TimeoutClock {
  readonly onNote: (text: string) => void;
  readonly isSettingUp: () => boolean;
  readonly startTimeoutMs?: number | undefined;
}

/** Decides what follows when a machine's command ends by itself: see `restart` and `mayBeJob` of {@link StartAndVolumes}. */
export class RestartPolicy {
  /** The code with which a node has ended as a job. From then on, it idles. */
  exitCodeOfJob: number | undefined;
  private isUp = false;
  /** Only a node is ever young. */
  private startedUs: Micros = Number.NEGATIVE_INFINITY;
  private hasListened = false;
  /** Present from a restart until the machine is up. */
  private tries:
    | { pauseUs: Micros; readonly patience: FaultAwareTimeout; readonly last: FaultAwareTimeout }
    | undefined;

  constructor(
    private readonly id: string,
    private readonly startAndVolumes: Pick<StartAndVolumes, 'restart' | 'mayBeJob'>,
    private readonly ports: Ports,
  ) {}

  /** Whether to wait on for the machine: it will soon come up, or crash. */
  get isTrying(): boolean {
    return this.tries?.last.isOver() === false;
  }

  /** Whether it is judged as a companion is. */
  get mayBeJob(): boolean {
    return this.startAndVolumes.mayBeJob === true && !this.hasListened;
  }

  private get isYoung(): boolean {
    return this.ports.clock.nowUs() - this.startedUs < YOUNG_US;
  }

  started(): void {
    this.isUp = false;
    this.startedUs = this.ports.clock.nowUs();
  }

  /** Call it when a companion's command starts. That is restarted only during the set-up. */
  commandStarted(): void {
    this.isUp = true;
    this.hasListened = true;
    this.startedUs = Number.NEGATIVE_INFINITY;
  }

  /** Call it whenever the machine is seen to be up. */
  cameUp(listens: boolean): void {
    this.isUp = true;
    this.hasListened ||= listens;
    if (!this.ports.isSettingUp() && !this.isYoung) this.tries = undefined;
  }

  /** What the rule for crashes must know about an end with this code. */
  situationOf(exitCode: number | undefined): Pick<CrashContext, 'mayRestart' | 'isCompanion'> {
    const { restart } = this.startAndVolumes;
    const isAsked = exitCode === 0 ? restart === 'always' && !this.isDone(0) : Boolean(restart);
    const isStarting = !this.isUp || this.ports.isSettingUp();
    const mayRestart = isAsked && !this.tries?.patience.isOver() && (isStarting || (this.isYoung && 'for-peer'));
    return { mayRestart, ...(this.mayBeJob && { isCompanion: true }) };
  }

  /** Whether a node's command has done its job, so that there is nothing to judge. */
  isDone(exitCode: number | undefined): boolean {
    return exitCode === 0 && Boolean(this.startAndVolumes.mayBeJob) && !this.hasListened;
  }

  /** The pause after which the machine starts again, with its command or to idle. Undefined: it stays down. */
  pauseAfter(exitCode: number | undefined, excuse: Excuse | undefined): Micros | undefined {
    const { ports } = this;
    if (excuse !== 'restarted') {
      this.tries = undefined;
      if (!this.isDone(exitCode) && !(this.mayBeJob && excuse === 'companion-exit')) return undefined;
      this.exitCodeOfJob = exitCode ?? 1;
      ports.onNote(this.id + ENDED_AS_JOB);
      return 0;
    }
    const limitMs = Math.max(LIMIT_MS, ports.startTimeoutMs ?? 0);
    if (this.tries) this.tries.pauseUs = Math.min(PAUSE_US.most, 2 * this.tries.pauseUs);
    this.tries ??= {
      pauseUs: PAUSE_US.first,
      patience: new FaultAwareTimeout(ports, limitMs),
      last: new FaultAwareTimeout(ports, 2 * limitMs),
    };
    return this.tries.pauseUs;
  }
}
