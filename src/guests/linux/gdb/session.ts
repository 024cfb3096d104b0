import { basename } from 'node:path';
import { IN_CONTAINER_VARIABLE } from '../../../backends/docker/relaunch/view.js';
import { findInPath } from '../../../backends/process/command.js';
import { AssayError, invariant } from '../../../core/kernel/errors.js';
import { Inspector } from '../inspect/inspector.js';
import type { NativeProcess } from '../process.js';
import { Connection } from './connection.js';
import { ReplayDriver, type ReplayEvent, type ReplayTask } from './driver.js';
import { goSettingsFor, goSymbolsFor } from './go-symbols.js';
import { launchJson } from './launch-json.js';
import { GdbServer, type GdbServerContext } from './server.js';
import { chooseTarget, type Target } from './target.js';

export interface GdbOptions {
  /** The name of the program's file, in a node that runs several. */
  readonly program: string | undefined;
  /** Where to wait for an editor. Without it, gdb is started with the terminal, and with `args`. */
  readonly port: number | undefined;
  readonly args: readonly string[];
}

/** Where a session begins. */
export interface SessionStart {
  readonly native: NativeProcess;
  readonly life: number;
  readonly thread: number | undefined;
}

/** Whether the replay goes `on`, starts `again`, or is to `end`, because gdb has left. */
export type ReplayDecision = 'on' | 'again' | 'end';

/** One gdb on one node, through as many replays as it takes. Its calls block while the program stands still. */
export class GdbSession {
  private readonly gdb: string | undefined;
  private connection: Connection | undefined;
  private active: { readonly driver: ReplayDriver; readonly journey: ReplayTask<boolean> } | undefined;
  private server: GdbServer | undefined;
  private restoreSignals = (): void => {};

  /** @throws AssayError `unsupported` if there is no gdb to start, or Assay has restarted in a container */
  constructor(private readonly options: GdbOptions) {
    if (process.env[IN_CONTAINER_VARIABLE]) {
      const wayOut =
        'Use --stacks, or save a core dump with --core and open it in gdb. For breakpoints, run Assay on Linux with user namespaces.';
      throw new AssayError(
        'unsupported',
        'Assay runs in a container here, which neither your terminal nor an editor can connect to',
        wayOut,
      );
    }
    if (options.port !== undefined) return;
    this.gdb = findInPath('gdb');
    const wayOut = 'Install gdb (Debian: apt install gdb), or add --port 2345 and connect from an editor.';
    if (this.gdb === undefined) throw new AssayError('unsupported', 'there is no command `gdb`', wayOut);
  }

  /** @throws AssayError `bad-argument` if the port is taken */
  async open(): Promise<void> {
    this.connection = await Connection.open(this.options.port);
  }

  /** Whether gdb wants the running program to stop, or has gone. */
  get isInterrupted(): boolean {
    return this.active !== undefined && this.connection?.isInterrupted === true;
  }

  get changedAt(): string | undefined {
    return this.server?.changedAt;
  }

  begin({ native, life, thread }: SessionStart, surroundings: GdbServerContext): ReplayDecision {
    const { connection } = this;
    const { node } = surroundings;
    invariant(connection, () => 'the session is not open');
    const target = chooseTarget(new Inspector(native), { node, name: this.options.program, thread });
    const driver = new ReplayDriver(target.program);
    driver.learn({ kind: 'up', native, life });
    driver.learn({ kind: 'moment', thread });
    this.invite(connection, target, surroundings);
    this.server = new GdbServer(connection, driver, surroundings);
    this.active = { driver, journey: this.server.serve() };
    return this.tell({ kind: 'moment' });
  }

  tell(news: ReplayEvent): ReplayDecision {
    const next = this.active?.journey.next(news);
    if (!next?.done) return next?.value ?? 'on';
    this.abandon();
    if (next.value) return 'end';
    throw new AssayError(
      'bad-argument',
      'gdb has ended before it reached the node',
      'Check the gdb arguments that you passed after `--`.',
    );
  }

  /** Lets the node run without gdb. */
  abandon(): void {
    this.active?.driver.release();
    this.active = undefined;
  }

  /** Waits until a gdb that was started has ended. */
  async close(): Promise<void> {
    await this.connection?.close();
    this.restoreSignals();
  }

  private invite(
    connection: Connection,
    { onMachine, sysroot, others }: Target,
    { node, note }: GdbServerContext,
  ): void {
    const { gdb } = this;
    const commands = [`set sysroot ${sysroot}`, 'set remotetimeout 60'];
    const symbols = goSymbolsFor(onMachine);
    const attach = `target remote ${connection.address}`;
    if (symbols)
      note(`${basename(onMachine)} is stripped. gdb can show its functions and line numbers, but no variables.`);
    for (const other of others) note(`${node} also runs ${other}: --gdb ${node}:${other}`);
    this.restoreSignals = leaveSignals(gdb !== undefined);
    if (gdb === undefined) {
      const [program, ownSymbols] = [onMachine, symbols ?? onMachine].map((path) => JSON.stringify(path));
      const files = symbols ? [`exec-file ${program}`, `symbol-file ${ownSymbols}`] : [`file ${program}`];
      const lines = [...commands, ...files, attach].map((line) => `  ${line}`);
      const json = launchJson({ node, address: connection.address, program: onMachine, symbols, commands });
      note(`For VS Code with its C/C++ extension, save this as .vscode/launch.json:\n${json}`);
      note(
        [`${node} waits at ${connection.address}. Run these commands in gdb or in your editor:`, ...lines].join('\n'),
      );
    } else {
      // A gdb without Python lacks the setting, which would stop an editor's set-up.
      const first = [...commands, ...goSettingsFor(onMachine)].flatMap((command) => ['-iex', command]);
      const files = symbols ? ['-e', onMachine, '-s', symbols] : [onMachine];
      connection.start(gdb, ['-q', ...first, '-ex', attach, ...files, ...this.options.args], () =>
        this.restoreSignals(),
      );
    }
  }
}

/**
 * A blocked thread runs no handler, so signals must end Assay by themselves. But Ctrl-C is for a gdb that has the
 * terminal. Returns what undoes this.
 */
function leaveSignals(ignoresCtrlC: boolean): () => void {
  const ignore = (): void => {};
  const taken = (['SIGINT', 'SIGTERM', 'SIGHUP'] as const).map((name) => [name, process.listeners(name)] as const);
  for (const [name] of taken) process.removeAllListeners(name);
  if (ignoresCtrlC) process.on('SIGINT', ignore);
  return () => {
    process.off('SIGINT', ignore);
    for (const [name, listeners] of taken.splice(0)) for (const listener of listeners) process.on(name, listener);
  };
}
