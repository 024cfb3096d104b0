import { forNode, type GuestServer } from '../../core/contracts/system.js';
import type { CommandResult } from '../../core/contracts/system-groups.js';
import { ANY_CLIENT_PORT } from '../../core/contracts/test-commands.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import type { NodeStatus } from '../../core/history/events.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import { originalOf } from '../../core/ports/traitors.js';
import { isForLinux } from '../load.js';
import { type GuestNode, type LaunchSpec, START_TIMEOUT_US } from './guest-node.js';
import type { RoleContext } from './guest-role.js';
import { fromCurrentFolder, launchOfProgram } from './launch.js';
import { type GuestPrograms, programOfServer } from './programs.js';
import { Servers } from './servers.js';
import { lastLogLines } from './start-up.js';

/** Servers that are programs, without an image. */
export class ServerGuests extends Servers {
  private hasExecuted = false;
  /** When the nodes must listen. The time counts from the last of the first starts. */
  private untilUs: number | undefined;

  constructor(
    context: RoleContext,
    private readonly server: GuestServer,
    private readonly programs: GuestPrograms,
  ) {
    super(context, server);
  }

  launch(machine: NodeId, options: OptionValues): LaunchSpec {
    const { server, context } = this;
    const id = originalOf(machine);
    const command = server.command({ id, nodes: context.options.nodes, options });
    if (Object.keys(command.beside ?? {}).length > 0) this.requireLinux('`beside`');
    const { program } = this.programs.of(programOfServer(server, options));
    return launchOfProgram(this.node(machine), program, command, forNode(server, id));
  }

  commandBeside(args: readonly string[], what = 'a command on a node'): string[] {
    this.requireLinux(what);
    return fromCurrentFolder(args);
  }

  protected override listens(id: NodeId): boolean {
    const listens = super.listens(id);
    if (listens) this.node(id).served();
    return listens;
  }

  protected override inTime(status: Promise<NodeStatus>): Promise<NodeStatus> {
    // Each of `requests` has its own timeout.
    return this.clients.isInUse ? super.inTime(status) : status;
  }

  /** @throws AssayError `not-ready` if a node has failed to start */
  async haveStarted(): Promise<boolean> {
    const { world, nodes } = this.context;
    this.untilUs ??= world.nowUs + this.limitUs;
    const { untilUs } = this;
    const late = [...nodes.values()].filter(({ id }) => !this.listens(id));
    const failed = late.find(({ alive, incarnation }) => (incarnation > 0 && !alive) || world.nowUs > untilUs);
    if (failed) throw this.notReady(failed);
    if (late.length > 0) return false;
    await this.startUp(() => "Check the adapter's `status`.").operate();
    if (this.hasExecuted) await this.flushDisks();
    return true;
  }

  protected override execute(id: NodeId, args: readonly string[]): Promise<CommandResult> {
    this.hasExecuted = true;
    return super.execute(id, this.commandBeside(args, '`execute`'));
  }

  private get limitUs(): number {
    return Math.max(START_TIMEOUT_US, usFromMs(this.context.options.startTimeoutMs ?? 0));
  }

  private requireLinux(what: string): void {
    const program = programOfServer(this.server, this.context.options.systemOptions);
    if (isForLinux(program)) return;
    const wayOut =
      "Use a Linux program, or set `native: true` for a script. The adapter's `requests` work with every kind of program.";
    throw new AssayError(
      'unsupported',
      `${what} starts a Linux process, but ${program.file} runs in a sandbox`,
      wayOut,
    );
  }

  private notReady(node: GuestNode): AssayError {
    const { clientPort } = forNode(this.server, node.id);
    const port = clientPort === ANY_CLIENT_PORT ? 'a port' : `port ${clientPort}`;
    const what = node.alive
      ? `did not listen on ${port} within ${this.limitUs / 1e6} s`
      : `ended before it listened on ${port}`;
    const wayOut = "Check the adapter's `command` and `clientPort`.";
    return new AssayError(
      'not-ready',
      `The cluster did not come up: ${node.id} ${what}\n${lastLogLines(node)}`,
      wayOut,
    );
  }
}
