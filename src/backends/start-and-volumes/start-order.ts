import { START_WARNING } from '../../core/history/events.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { MachineId, ProgramRunner } from '../../core/ports/programs.js';
import { runBriefly } from '../run-briefly.js';
import type { HealthCheck } from './health-check.js';
import type { ClusterMachine } from './machines.js';

const PAUSE_US = { look: 20_000, failedCheck: 250_000 } as const;

/** By default, a health check that takes longer is ended, and counts as failed. */
const CHECK_MS = 10_000;

/** What a backend does for {@link startInOrder}. */
export interface MachineStarter {
  readonly clock: Clock;
  /** Runs the health checks. */
  readonly programs: Pick<ProgramRunner, 'start'>;
  /** How long after its start a machine may take to get healthy, or to end. */
  readonly limitUs: Micros;
  /** Resolves once the machine's command has been started. */
  start(machine: MachineId): void | Promise<void>;
  /** The code with which the machine's command has ended. Undefined if it has not. */
  exitCodeOf(machine: MachineId): number | undefined | Promise<number | undefined>;
  /** Undefined if the machine's image has none. */
  healthCheckOf(machine: MachineId): HealthCheck | undefined;
  onNote(text: string): void;
  /** The end of the machine's log, with its heading. */
  lastLines(machine: MachineId): string | Promise<string>;
}

/** @throws AssayError `plugin` unless there is an order in which all machines can start */
export function requireStartOrder(machines: readonly ClusterMachine[]): void {
  const byId = new Map(machines.map((machine) => [machine.id, machine]));
  const cleared = new Set<MachineId>();
  const visit = ({ id, dependsOn = {} }: ClusterMachine, waiting: readonly MachineId[]): void => {
    if (cleared.has(id)) return;
    if (waiting.includes(id)) {
      const cycle = [...waiting.slice(waiting.indexOf(id) + 1), id].join(', which depends on ');
      throw new AssayError(
        'plugin',
        `${id} can never start: it depends on ${cycle}`,
        'Remove one of these dependencies from `dependsOn`.',
      );
    }
    for (const [name, state] of Object.entries(dependsOn)) {
      const other = byId.get(name);
      if (!other) {
        const what = `${id} depends on "${name}", which is neither a node nor an auxiliary machine`;
        throw new AssayError('plugin', what, didYouMean(name, byId.keys()));
      }
      if (state === 'completed' && other.isNode) {
        const wayOut = `Change the condition in \`dependsOn\` to 'started' or 'healthy', or make ${name} an auxiliary machine (\`companions\`).`;
        throw new AssayError(
          'plugin',
          `${id} waits for ${name} to exit, but ${name} is a server and keeps running`,
          wayOut,
        );
      }
      if (state === 'healthy' && !other.healthCheck) {
        const wayOut = `Give ${name} a \`healthCheck\`, or change the condition in \`dependsOn\` to 'started'.`;
        throw new AssayError(
          'plugin',
          `${id} waits until ${name} is healthy, but ${name} has no \`healthCheck\``,
          wayOut,
        );
      }
      visit(other, [...waiting, id]);
    }
    cleared.add(id);
  };
  for (const machine of machines) visit(machine, []);
}

/**
 * Starts each machine as soon as those that it depends on allow. It is for the first starts only: a restart does not
 * wait again. It ends only when none of its starts is under way.
 *
 * @param machines that have passed {@link requireStartOrder}
 * @throws AssayError `not-ready` if a machine waits in vain
 */
export async function startInOrder(machines: readonly ClusterMachine[], starter: MachineStarter): Promise<void> {
  await new Starts(machines, starter).all();
}

type State = NonNullable<ClusterMachine['dependsOn']>[MachineId];

function isInVain(error: unknown): error is AssayError {
  return error instanceof AssayError && error.code === 'not-ready';
}

class Starts {
  private readonly reached = new Map<`${State} ${MachineId}`, Promise<void>>();
  private failure: { readonly error: unknown } | undefined;

  constructor(
    private readonly machines: readonly ClusterMachine[],
    private readonly starter: MachineStarter,
  ) {}

  async all(): Promise<void> {
    await Promise.allSettled(this.machines.map(({ id }) => this.until(id, 'started')));
    await Promise.allSettled(this.reached.values());
    this.giveUpIfFailed();
  }

  private until(id: MachineId, state: State): Promise<void> {
    const reached =
      this.reached.get(`${state} ${id}`) ??
      this.reach(id, state).catch((error: unknown) => {
        if (!isInVain(error) || this.isRequired(id, state)) this.failure ??= { error };
        throw error;
      });
    this.reached.set(`${state} ${id}`, reached);
    return reached;
  }

  private isRequired(id: MachineId, state: State): boolean {
    const needsIt = ({ dependsOn, startsWithout }: ClusterMachine) =>
      dependsOn?.[id] === state && !startsWithout?.includes(id);
    return state === 'started' || this.machines.some(needsIt);
  }

  private async reach(id: MachineId, state: State): Promise<void> {
    const machine = this.machines.find((each) => each.id === id) as ClusterMachine;
    if (state !== 'started') {
      await this.until(id, 'started');
      return state === 'healthy' ? this.untilHealthy(machine) : this.untilCompleted(id);
    }
    const waits = Object.entries(machine.dependsOn ?? {}).map(([other, wanted]) => {
      const reached = this.until(other, wanted);
      if (!machine.startsWithout?.includes(other)) return reached;
      return reached.catch(() => {
        this.giveUpIfFailed();
        const lack = wanted === 'healthy' ? 'did not get healthy' : 'did not end well';
        this.starter.onNote(
          `${START_WARNING}${id} went on without ${other}, which it does not require, and which ${lack}`,
        );
      });
    });
    await Promise.all(waits);
    this.giveUpIfFailed();
    await this.starter.start(id);
    for (const { command, ...how } of machine.postStart ?? []) {
      const failure = await runBriefly(id, command, { ...this.briefly(this.starter.limitUs), ...how });
      const what = `${id}'s post-start command \`${command.join(' ')}\` ${failure}`;
      if (failure)
        throw await this.inVain(id, what, 'Correct the command. If it needs more time, raise --start-timeout.');
    }
  }

  private briefly(limitUs: Micros): Parameters<typeof runBriefly>[2] {
    const { clock, programs } = this.starter;
    return { clock, programs, limitUs, pause: () => this.pause(PAUSE_US.look) };
  }

  private async untilCompleted(id: MachineId): Promise<void> {
    const { clock, limitUs } = this.starter;
    for (const untilUs = clock.nowUs() + limitUs; ; await this.pause(PAUSE_US.look)) {
      const code = await this.starter.exitCodeOf(id);
      if (code === 0) return;
      if (code !== undefined)
        throw await this.inVain(id, `the job ${id} ended with exit code ${code}`, 'Correct its command.');
      if (clock.nowUs() <= untilUs) continue;
      const wayOut =
        "If the job needs more time, raise --start-timeout. If it never exits, change the condition in `dependsOn` to 'started'.";
      throw await this.inVain(id, `the job ${id} did not end within ${limitUs / 1e6} s`, wayOut);
    }
  }

  private async untilHealthy({ id, healthCheck = [], healthTimeoutMs }: ClusterMachine): Promise<void> {
    const { clock } = this.starter;
    const found = healthCheck === 'image' ? this.starter.healthCheckOf(id) : { command: healthCheck };
    if (!found)
      return this.starter.onNote(
        `${START_WARNING}nothing waited until ${id} was healthy, because its image has no health check`,
      );
    const { command: args, timeoutMs = CHECK_MS, patienceMs = 0 } = found;
    const limitUs = Math.max(this.starter.limitUs, usFromMs(patienceMs));
    const check = this.briefly(usFromMs(healthTimeoutMs ?? timeoutMs));
    for (const untilUs = clock.nowUs() + limitUs; ; await this.pause(PAUSE_US.failedCheck)) {
      const failure = await runBriefly(id, args, check);
      if (failure === undefined) return;
      if ((await this.starter.exitCodeOf(id)) !== undefined) {
        throw await this.inVain(id, `${id} ended before it was healthy`, 'Correct its command.');
      }
      if (clock.nowUs() <= untilUs) continue;
      const what = `${id} did not get healthy within ${limitUs / 1e6} s. Its check \`${args.join(' ')}\` ${failure}`;
      throw await this.inVain(
        id,
        what,
        'Correct the health check. If the machine needs more time, raise --start-timeout.',
      );
    }
  }

  private async pause(us: Micros): Promise<void> {
    await sleep(this.starter.clock, us);
    this.giveUpIfFailed();
  }

  private giveUpIfFailed(): void {
    if (this.failure) throw this.failure.error;
  }

  private async inVain(id: MachineId, what: string, wayOut: string): Promise<AssayError> {
    const log = await this.starter.lastLines(id);
    return new AssayError('not-ready', `The cluster did not come up: ${what}\n${log}`, wayOut);
  }
}
