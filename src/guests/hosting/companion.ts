import { companionCrashListeners } from '../../backends/crashes/crash-reports.js';
import type { CrashContext } from '../../backends/crashes/rule.js';
import type { Companions } from '../../core/contracts/adapter/companions.js';
import type { NodeCommand } from '../../core/contracts/system.js';
import { LineSplitter } from '../../core/kernel/line-splitter.js';
import type { Random } from '../../core/kernel/random.js';
import type { MachineId } from '../../core/ports/programs.js';
import type { GuestProgram, SpawnedProgram } from '../guest.js';
import { launchOfImage } from '../image/launch.js';
import type { NodeImages } from '../image/roots.js';
import { type GuestCommunication, GuestNode } from './guest-node.js';
import { type GuestWorld, hiddenFromObservers } from './guest-world.js';
import { fromCurrentFolder, launchOfProgram } from './launch.js';
import { endingRunAtLimits } from './program-limits.js';

/** At this cost, a machine makes at most 10,000 calls in a virtual second. */
const CALL_US = 100;

const MOST_LINE_BYTES = 2 ** 20;

/** A companion with its program or its image. */
export interface LoadedCompanion {
  readonly id: MachineId;
  readonly settings: Companions[MachineId];
  readonly program: GuestProgram;
  /** Undefined for a `program`. */
  readonly source: ReturnType<NodeImages['get']>;
}

/** A machine that is no server. It has no first process, so it stays up when its command ends. */
export class Companion extends GuestNode {
  /** Undefined until its command has ended by itself. */
  exitCode: number | undefined;

  constructor(
    private readonly surroundings: GuestWorld,
    private readonly loaded: LoadedCompanion,
    random: Random,
  ) {
    const machine = (): GuestNode => this;
    super(
      hiddenFromObservers(surroundings, companionCrashListeners(surroundings.options)),
      loaded.id,
      random,
      roleOf(loaded, surroundings, machine),
    );
  }

  override situation(): CrashContext {
    return { ...super.situation(), isCompanion: true, hasAnswered: true };
  }

  override boot(): void {
    if (this.alive) return;
    super.boot();
    const { command, isIdle } = this.loaded.settings;
    // A job that has ended does not run again after a kill.
    if (!command || isIdle || this.exitCode !== undefined) return;
    this.runCommand();
  }

  private runCommand(): void {
    this.restarts.commandStarted();
    const lines = new LineSplitter(MOST_LINE_BYTES, (line) => this.addToLog(line));
    const spawned: SpawnedProgram = {
      args: [],
      onOutput: (_, bytes) => lines.push(Buffer.from(bytes)),
      onKilled: () => lines.finish(),
      onEnd: (code) => {
        lines.finish();
        this.commandEnded(code);
      },
    };
    this.spawn(endingRunAtLimits(this, spawned));
  }

  private commandEnded(code: number): void {
    const { crashes, restarts, incarnation } = this;
    const { world } = this.surroundings;
    const finding =
      code === 0 ? undefined : crashes.ended({ kind: 'exited', code }, () => {}, restarts.situationOf(code));
    const pauseUs = restarts.pauseAfter(code, finding?.excuse);
    const happen = (): void => {
      if (incarnation !== this.incarnation) return;
      crashes.started();
      this.runCommand();
    };
    if (pauseUs === undefined) this.exitCode = code;
    else world.at(world.nowUs + pauseUs, { happen });
  }
}

function roleOf(loaded: LoadedCompanion, cluster: GuestWorld, machine: () => GuestNode): GuestCommunication {
  const { id, settings, program, source } = loaded;
  const { nodes, systemOptions: options } = cluster.options;
  return {
    launch() {
      const command: NodeCommand = settings.command?.({ id, nodes, options }) ?? { command: [] };
      const launch = source
        ? launchOfImage(machine(), source, command, settings)
        : launchOfProgram(machine(), program, command, settings);
      return { ...launch, isIdle: true, callUs: settings.callUs ?? CALL_US };
    },
    isReady: ({ alive }) => alive,
    startAndVolumesOf: () => settings,
    rootOf: () => source?.root,
    commandBeside: (args) => (source ? args : fromCurrentFolder(args)),
  };
}
