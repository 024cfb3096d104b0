import type { Random } from '../../../core/kernel/random.js';
import type { Micros } from '../../../core/kernel/units.js';
import { type Clock, sleep } from '../../../core/ports/clock.js';
import type { MachineId } from '../../../core/ports/programs.js';
import { type CommandLoad, POLL_US } from './command-load.js';
import type { CommandPlan } from './script.js';
import type { TestCommand } from './templates.js';

/** The longest pause after a start. Half of all drivers follow at once, so that even short ones overlap. */
const PAUSE_US = { driver: 400_000, anytime: 1_000_000 } as const;

interface DriversContext {
  readonly clock: Clock;
  readonly load: CommandLoad;
  readonly random: Random;
  /** The most drivers at once. */
  readonly concurrency: number;
  /** Whether a fault keeps the machine from running commands now. */
  readonly isUnfit: (machine: MachineId) => boolean;
}

/** Starts the drivers and the `anytime_` commands of a run, as their prefixes allow. */
export class DriverScheduler {
  hasStarted = false;
  private hasSingletonStarted = false;
  private starts = 0;
  private isOver = false;
  /** The number of a schedule's commands, if none of them has a time. */
  private readonly untimed: number | undefined;

  constructor(
    private readonly script: CommandPlan,
    private readonly context: DriversContext,
  ) {
    this.untimed = script.listed?.every(({ atUs }) => atUs === undefined) ? script.listed.length : undefined;
  }

  /** Resolves at `untilUs` or once all is done. Other commands may still run then. */
  async run(untilUs: Micros): Promise<void> {
    const { clock, random } = this.context;
    const { listed, drivers, anytime } = this.script;
    const starting = listed
      ? [this.follow(listed)]
      : [this.draw(drivers, random.fork('drivers')), this.draw(anytime, random.fork('anytime'))];
    const watch = async (): Promise<void> => {
      while (clock.nowUs() < untilUs && !this.isDone()) await sleep(clock, Math.min(POLL_US, untilUs - clock.nowUs()));
      this.isOver = true;
    };
    const watching = watch();
    await Promise.race([watching, Promise.all([watching, ...starting])]);
  }

  /** A singleton ends the load. So do the commands of a schedule, if none of them has a time. */
  private isDone(): boolean {
    if (this.untimed !== undefined) return this.starts === this.untimed && this.context.load.commands.length === 0;
    return this.hasSingletonStarted && this.runningDrivers().length === 0;
  }

  private async follow(listed: NonNullable<CommandPlan['listed']>): Promise<void> {
    const { clock } = this.context;
    const startUs = clock.nowUs();
    const inOrder = async (entries: typeof listed): Promise<void> => {
      for (const { command, atUs = 0 } of entries) {
        if (startUs + atUs > clock.nowUs()) await sleep(clock, startUs + atUs - clock.nowUs());
        while (!this.isOver && !(this.allows(command) && !this.context.isUnfit(command.machine)))
          await sleep(clock, POLL_US);
        if (!this.isOver) this.start(command);
      }
    };
    const isAnytime = ({ command }: (typeof listed)[number]) => command.role === 'anytime_';
    await Promise.all([inOrder(listed.filter((each) => !isAnytime(each))), inOrder(listed.filter(isAnytime))]);
  }

  private async draw(commands: readonly TestCommand[], random: Random): Promise<void> {
    const { clock, isUnfit } = this.context;
    while (commands.length > 0 && !this.isOver) {
      const command = random.pick(commands);
      // A serial driver waits until the parallel ones have ended, and no other is drawn meanwhile.
      while (!this.isOver && !this.allows(command)) await sleep(clock, POLL_US);
      const starts = !this.isOver && !isUnfit(command.machine);
      if (starts) this.start(command);
      if (starts && command.role === 'singleton_driver_') return;
      const longestUs = command.role === 'anytime_' ? PAUSE_US.anytime : random.pick([1000, PAUSE_US.driver]);
      await sleep(clock, starts ? random.int(1, longestUs) : POLL_US);
    }
  }

  private allows({ role }: TestCommand): boolean {
    const { load, concurrency } = this.context;
    const drivers = this.runningDrivers();
    const hasAnytime = load.commands.length > drivers.length;
    if (role === 'anytime_') return !hasAnytime;
    if (drivers.length >= concurrency) return false;
    // One place is kept for `anytime_`.
    if (load.room <= Number(this.script.anytime.length > 0 && !hasAnytime)) return false;
    return drivers.every((each) => each.role === 'parallel_driver_' && role === 'parallel_driver_');
  }

  private runningDrivers(): TestCommand[] {
    return this.context.load.commands.filter(({ role }) => role !== 'anytime_');
  }

  private start(command: TestCommand): void {
    this.hasStarted ||= command.role !== 'anytime_' || this.script.drivers.length === 0;
    this.hasSingletonStarted ||= command.role === 'singleton_driver_';
    this.starts++;
    this.context.load.start(command);
  }
}
