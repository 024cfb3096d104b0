import type { World } from '../../backends/sim/world.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import type {
  DiskTrouble,
  ListedFile,
  MachineId,
  ProgramEnd,
  ProgramRunner,
  ProgramSpec,
  RunningProgram,
} from '../../core/ports/programs.js';
import type { SpawnedProgram } from '../guest.js';
import { filesIn } from '../image/list-files.js';
import type { GuestNode } from './guest-node.js';
import { endingRunAtLimits } from './program-limits.js';

/** Runs programs on the nodes and the companions of a simulated cluster. */
export class SimProgramRunner implements ProgramRunner {
  constructor(
    private readonly world: World,
    private readonly machines: ReadonlyMap<MachineId, GuestNode>,
    readonly companions: readonly MachineId[],
  ) {}

  start(id: MachineId, { args, env, lacksInput, onOutput, onEnd }: ProgramSpec): RunningProgram {
    const { world } = this;
    const machine = this.machine(id);
    if (args.length === 0 && !this.companions.includes(id)) {
      throw new AssayError('plugin', `an empty command cannot run on ${id}`, 'Name a program.');
    }
    let isOver = false;
    const end = (how: ProgramEnd) => {
      if (isOver) return;
      isOver = true;
      // In an event of its own, so that the caller may use the machine at once.
      const happen = () => {
        world.linger();
        onEnd(how);
      };
      world.at(world.nowUs, { happen });
    };
    const spawned: SpawnedProgram = {
      args: machine.role.commandBeside?.(args) ?? args,
      env,
      isInteractive: !lacksInput,
      onOutput: (to, bytes) => {
        if (isOver) return;
        world.linger();
        onOutput(to, bytes);
      },
      onEnd: (code) => end({ kind: 'exited', code }),
      onKilled: () => end({ kind: 'killed' }),
    };
    const running = machine.spawn(endingRunAtLimits(machine, spawned));
    if (!running) end({ kind: 'killed' });
    return {
      write: (bytes) => running?.write(bytes),
      kill: () => {
        running?.kill();
        end({ kind: 'killed' });
      },
    };
  }

  diskTroubleOf(id: MachineId): DiskTrouble {
    return this.machine(id).situation();
  }

  async filesIn(id: MachineId, folder: string): Promise<ListedFile[]> {
    const { disk, role } = this.machine(id);
    return filesIn(folder, disk.system, role.rootOf?.(id));
  }

  private machine(id: MachineId): GuestNode {
    const machine = this.machines.get(id);
    if (machine) return machine;
    throw new AssayError(
      'unknown-name',
      `there is no node or auxiliary machine ${id}`,
      didYouMean(id, this.machines.keys()),
    );
  }
}
