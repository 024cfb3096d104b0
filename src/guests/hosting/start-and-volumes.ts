import type { SimContext } from '../../backends/sim/sim-context.js';
import { CLIENTS_HOST } from '../../backends/sim/streams/host.js';
import { fixedAddresses } from '../../backends/start-and-volumes/addresses.js';
import { type ClusterMachine, needsStartOrder } from '../../backends/start-and-volumes/machines.js';
import { requireStartOrder, startInOrder } from '../../backends/start-and-volumes/start-order.js';
import { ownedVolumes } from '../../backends/start-and-volumes/volume-owners.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { AssayError } from '../../core/kernel/errors.js';
import { usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';
import type { MachineId, ProgramRunner } from '../../core/ports/programs.js';
import { isForLinux } from '../load.js';
import { Volumes } from '../volumes/volumes.js';
import { Companion } from './companion.js';
import { type GuestNode, START_TIMEOUT_US } from './guest-node.js';
import { programOfServer } from './programs.js';
import { lastLogLines } from './start-up.js';

/** A machine starts within this time after it may, each at its own microsecond. */
const SPREAD_US = 5000;

/** The order of first starts and the volumes of a simulated cluster. */
export class SimStartAndVolumes {
  readonly volumes: Volumes;
  /** Whether {@link start} starts all machines. */
  readonly isOrdered: boolean;
  /** Undefined if no machine has a fixed one. */
  readonly addresses: ReadonlyMap<MachineId, string> | undefined;

  /** @throws AssayError if the start order or the volumes are contradictory, or cannot be simulated */
  constructor(
    private readonly cluster: readonly ClusterMachine[],
    private readonly surroundings: SimContext,
  ) {
    requireStartOrder(cluster);
    refuseSandboxes(cluster, surroundings);
    this.volumes = new Volumes(cluster, surroundings);
    this.isOrdered = cluster.some(needsStartOrder);
    this.addresses = fixedAddresses(cluster, [CLIENTS_HOST]);
  }

  /** @throws AssayError `not-ready` if a machine waits in vain */
  async start(machines: ReadonlyMap<MachineId, GuestNode>, programs: ProgramRunner): Promise<void> {
    const { clock, options } = this.surroundings;
    const machineOf = (id: MachineId) => machines.get(id) as GuestNode;
    await startInOrder(this.cluster, {
      clock,
      programs,
      limitUs: Math.max(START_TIMEOUT_US, usFromMs(options.startTimeoutMs ?? 0)),
      start: async (id) => {
        await sleep(clock, options.random.fork(id).fork('boot').int(0, SPREAD_US));
        machineOf(id).boot();
      },
      exitCodeOf: (id) => {
        const machine = machineOf(id);
        if (!(machine instanceof Companion)) return machine.alive ? machine.restarts.exitCodeOfJob : 1;
        if (machine.exitCode !== undefined) this.volumes.jobHasEnded(machine);
        return machine.exitCode;
      },
      healthCheckOf: (id) => machineOf(id).role.rootOf?.(id)?.healthCheck,
      onNote: options.onNote,
      lastLines: (id) => lastLogLines(machineOf(id)),
    });
  }
}

/** A node in a sandbox has only its own disk, and no mounts. */
function refuseSandboxes(cluster: readonly ClusterMachine[], { options }: SimContext): void {
  const { guest } = nodeTraitsOf(options.system);
  const program = guest && programOfServer(guest, options.systemOptions);
  if (!program || isForLinux(program)) return;
  for (const { name, owner, mounts } of ownedVolumes(cluster)) {
    const mount = mounts.find((each) => each.machine.isNode && (each !== owner || each.isReadOnly));
    if (!mount) continue;
    throw new AssayError(
      'unsupported',
      `${mount.machine.id} cannot see the volume ${name}, because ${program.file} runs in a sandbox, where a node sees only its own writable volumes`,
      "Use a Linux program, or set `native: true` for a script. Or list the files in the command's `files`.",
    );
  }
}
