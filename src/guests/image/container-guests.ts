import { findPanics } from '../../backends/crashes/find-panics.js';
import { firstFiles } from '../../backends/docker/containers/first-files.js';
import type { FileSystem } from '../../backends/sim/files/file-system.js';
import { type ContainerNode, forNode } from '../../core/contracts/system.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Limit } from '../guest.js';
import { afterShellHasRead, plainVariables } from '../hosting/env-file.js';
import type { Launch } from '../hosting/guest-node.js';
import type { RoleContext } from '../hosting/guest-role.js';
import { Servers, textOf } from '../hosting/servers.js';
import { refuseForeignServer } from './foreign-server.js';
import { READ_ONLY } from './read-only.js';
import { commandLineOf, furnish, realPath } from './root.js';
import type { Roots } from './roots.js';

const TRY_DOCKER = 'If it comes up with --backend docker, the simulator lacks something that it needs.';
const DOCKERS_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const LAST_WORDS = 16;

/** The nodes of a container adapter in the simulator. Each runs its image under the supervisor. */
export class ContainerGuests extends Servers {
  private isUp = false;
  private readonly furnished = new WeakSet<FileSystem>();

  constructor(
    context: RoleContext,
    private readonly container: ContainerNode,
    private readonly roots: Roots,
  ) {
    super(context, container);
  }

  launch(id: NodeId, options: OptionValues): Launch {
    const { container, context } = this;
    const { image, root } = this.roots.get(id) as NonNullable<ReturnType<Roots['get']>>;
    const { dataFolder, hostNames } = forNode(container, id);
    const {
      command,
      env,
      envFile,
      files = {},
      modes,
      beside = {},
    } = container.command({ id, nodes: context.options.nodes, options });
    const { disk, clock } = this.node(id);
    const workingFolder = ('name' in image && image.workingFolder) || root.workingFolder;
    if (!this.furnished.has(disk.system)) {
      // Called only for its check: it throws if a path is not absolute.
      firstFiles({ files });
      furnish(disk.system, root, { image, dataFolder, workingFolder, files, modes }, Math.round(1000 * clock.wallMs()));
      this.furnished.add(disk.system);
    }
    const text = envFile === undefined ? '' : textOf(disk.system, realPath(root, envFile));
    const variables = text === undefined ? undefined : plainVariables(text);
    const prepared = (args: readonly string[]) => (variables ? args : afterShellHasRead(envFile as string, args));
    this.helpers.set(id, Object.fromEntries(Object.entries(beside).map(([name, args]) => [name, prepared(args)])));
    const args = commandLineOf(root, image, command);
    const environment = { PATH: DOCKERS_PATH, ...root.env, ...env, ...variables, PWD: workingFolder };
    if (!this.isUp) refuseForeignServer(root, args[0] ?? '', environment);
    return {
      program: root.program,
      args: prepared(args),
      env: environment,
      files: {},
      hostName: hostNames?.[0],
    };
  }

  limitIn(lastWords: readonly string[]): Limit | undefined {
    const line = lastWords.slice(-LAST_WORDS).findLast((each) => READ_ONLY.pattern.test(each));
    if (line !== undefined) return { ...READ_ONLY, what: `${READ_ONLY.what}:\n${line}` };
    if (this.isUp) return undefined;
    // Treat any exit before the cluster is up as a limit of the simulator, not as a crash. Whatever the log says, the
    // cause may be a difference between the simulator and a container.
    const panic = findPanics(lastWords).at(-1);
    const lines = panic ? lastWords.slice(panic.line, panic.line + LAST_WORDS) : lastWords.slice(-LAST_WORDS);
    return { what: ['ended before the cluster was up', ...lines].join('\n'), wayOut: TRY_DOCKER };
  }

  async haveStarted(): Promise<boolean> {
    const startUp = this.startUp((log) =>
      READ_ONLY.pattern.test(log)
        ? READ_ONLY.wayOut
        : `If the server needs more time, raise --start-timeout. ${TRY_DOCKER}`,
    );
    await startUp.operate();
    await startUp.untilLed();
    await this.flushDisks();
    this.isUp = true;
    return true;
  }
}
