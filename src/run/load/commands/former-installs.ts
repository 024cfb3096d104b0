import type { Clock } from '../../../core/ports/clock.js';
import type { MachineId, ProgramRunner } from '../../../core/ports/programs.js';
import { runHelperProgram } from './helper-program.js';

const PATH = '/tmp/.assay-stop-faults';
const INSTALL = ['/bin/sh', '-c', `printf %s "$1" >${PATH} && chmod 755 ${PATH}`, 'sh', '#'];

/** A machine that has restarted may be paused at once. */
const AGAIN_US = 300_000_000;

/**
 * Makes the calls with which older releases installed a script for `$ANTITHESIS_STOP_FAULTS`. Nothing uses the file, but
 * the schedules of then need the time and the random draws that this took.
 */
export class LegacyScriptInstaller {
  readonly machines = new Set<MachineId>();
  /** No command starts on these. A machine that restarts twice in a short time is here twice. */
  readonly busy: MachineId[] = [];

  constructor(
    private readonly programs: Pick<ProgramRunner, 'start'>,
    private readonly clock: Clock,
  ) {}

  async repeatOn(machine: MachineId): Promise<void> {
    const limitUs = this.machines.has(machine) ? AGAIN_US : undefined;
    this.machines.add(machine);
    this.busy.push(machine);
    await runHelperProgram(this.programs, this.clock, machine, INSTALL, limitUs);
    this.busy.splice(this.busy.indexOf(machine), 1);
  }
}
