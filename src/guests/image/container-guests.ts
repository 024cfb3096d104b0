import { findPanics } from '../../backends/crashes/find-panics.js';
import { runsOnHost } from '../../core/contracts/node-traits.js';
import { programOptionsIn } from '../../core/contracts/program-options.js';
import { type ContainerNode, forNode } from '../../core/contracts/system.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { originalOf } from '../../core/ports/traitors.js';
import type { SimulatorLimitation } from '../guest.js';
import type { LaunchSpec } from '../hosting/guest-node.js';
import type { RoleContext } from '../hosting/guest-role.js';
import { Servers } from '../hosting/servers.js';
import { launchOfImage } from './launch.js';
import { READ_ONLY_COMPLAINT } from './read-only.js';
import type { RootFileSystem } from './root.js';
import type { NodeImages } from './roots.js';

const TRY_DOCKER = 'If the server starts with --backend docker, it needs something that the simulator lacks.';
const LAST_WORDS = 16;

/** The nodes of a container adapter in the simulator. Each runs its image under the supervisor. */
export class ContainerGuests extends Servers {
  private isUp = false;

  constructor(
    context: RoleContext,
    private readonly container: ContainerNode,
    private readonly roots: NodeImages,
  ) {
    super(context, container);
  }

  launch(machine: NodeId, options: OptionValues): LaunchSpec {
    const { container, context } = this;
    const id = originalOf(machine);
    const source = this.roots.get(id) as NonNullable<ReturnType<NodeImages['get']>>;
    const { nodes, systemOptions: firstOptions } = context.options;
    const command = container.command({ id, nodes, options, firstOptions });
    // Outside `perNode`, a field of that name is the adapter's own.
    const { volumes = [], postStart = [] } = this.startAndVolumesOf(id) ?? {};
    return launchOfImage(this.node(machine), source, command, { ...forNode(container, id), volumes, postStart });
  }

  rootOf(id: NodeId): RootFileSystem | undefined {
    return this.roots.get(originalOf(id))?.root;
  }

  limitIn(lastWords: readonly string[], mayEnd: boolean): SimulatorLimitation | undefined {
    const line = lastWords.slice(-LAST_WORDS).findLast((each) => READ_ONLY_COMPLAINT.pattern.test(each));
    if (line !== undefined) return { ...READ_ONLY_COMPLAINT, what: `${READ_ONLY_COMPLAINT.what}:\n${line}` };
    if (this.isUp || mayEnd) return undefined;
    // Treat any exit before the cluster is up as a limit of the simulator, not as a crash. Whatever the log says, the
    // cause may be a difference between the simulator and a container.
    const panic = findPanics(lastWords).at(-1);
    const lines = panic ? lastWords.slice(panic.line, panic.line + LAST_WORDS) : lastWords.slice(-LAST_WORDS);
    return { what: ['ended before the cluster was up', ...lines].join('\n'), wayOut: this.howToStart() };
  }

  async haveStarted(): Promise<boolean> {
    const startUp = this.startUp((log) =>
      READ_ONLY_COMPLAINT.pattern.test(log)
        ? READ_ONLY_COMPLAINT.wayOut
        : `If the server needs more time, raise --start-timeout. ${this.howToStart()}`,
    );
    await startUp.operate();
    await startUp.untilLed();
    await this.flushDisks();
    this.isUp = true;
    return true;
  }

  /** Where this machine stands in for an image, it may have `java` or `python`, but not the server that they run. */
  private howToStart(): string {
    const mayLackServer = [...this.roots.values()].some(
      ({ image, root }) => root.standIn !== undefined && !runsOnHost(image) && 'run' in image && image.run?.length,
    );
    if (!mayLackServer) return TRY_DOCKER;
    const { name, options } = this.context.options.system;
    const hasReleases = programOptionsIn(options, { release: true }).length > 0;
    return [
      `There is no Docker engine, so Assay used this machine's files, and did not run the commands that install ${name} in its image.`,
      `Start an engine once, or install ${name} on this machine.`,
      ...(hasReleases ? ['Or pass --release VERSION, which needs no engine.'] : []),
    ].join(' ');
  }
}
