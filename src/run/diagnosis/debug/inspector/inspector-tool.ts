import { HostedSimNode } from '../../../../backends/sim/hosted-node.js';
import type { SimNode } from '../../../../backends/sim/node.js';
import { enumerated } from '../../../../core/kernel/count.js';
import { AssayError } from '../../../../core/kernel/errors.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { getOrAdd } from '../../../../core/kernel/maps.js';
import { formatDuration, usFromMs } from '../../../../core/kernel/units.js';
import { GuestNode } from '../../../../guests/hosting/guest-node.js';
import { InspectedScript } from '../../../../guests/javascript/inspected-script.js';
import {
  type InspectorCommand,
  pauseInDebugger,
  runInspectorCommand,
} from '../../../../guests/javascript/inspector-commands.js';
import { ScriptProcess } from '../../../../guests/javascript/process.js';
import { describeReplayMatch } from '../comparison.js';
import type { ReplayEnding } from '../debug-tool.js';
import { type DebugTool, linuxProcessOf, type ReplayedCluster, type StoppedReplay } from '../debug-tool.js';
import { waitAtMost } from './deadline.js';

/** Where Chrome and editors look for Node by themselves. */
const USUAL_PORT = 9229;

export interface InspectorFlags {
  /** Of guests, one is inspected. Default: the node that the moment is about, or the first. */
  readonly node: NodeId | undefined;
  readonly port: number | undefined;
  /** How long to wait for a client. */
  readonly patienceMs: number;
  /** Of the events of the stored run, if there is one. */
  readonly streamHash: string | undefined;
}

/** The thread that runs the inspected code. */
interface Target {
  /** Says where a client finds the objects. */
  readonly hint: string;
  order(order: InspectorCommand): string | undefined;
}

/** `--inspect`: gives nodes in TypeScript or JavaScript to Node's inspector, from the moment to the end of the run. */
export class InspectorTool implements DebugTool {
  private readonly scripts = new Map<NodeId, InspectedScript>();
  private target: Target | undefined;
  private record: ReplayEnding | undefined;

  constructor(
    private readonly flags: InspectorFlags,
    private readonly print: (line: string) => void,
  ) {}

  onProcess(node: SimNode): void {
    if (!(node instanceof GuestNode && node.guest instanceof ScriptProcess)) {
      const wayOut = linuxProcessOf(node) ? `For a Linux program: --gdb ${node.id}.` : '--files and --pcap work.';
      throw new AssayError(
        'unsupported',
        `--inspect needs TypeScript or JavaScript, and ${node.id} is neither`,
        wayOut,
      );
    }
    const script = getOrAdd(this.scripts, node.id, () => new InspectedScript());
    script.adopt(node.guest);
  }

  atMoment(stop: StoppedReplay, replay: ReplayedCluster): void {
    const { port = USUAL_PORT, patienceMs } = this.flags;
    const target = this.targetAt(stop, replay);
    const url = target.order({ kind: 'open', port });
    if (url === undefined)
      throw new AssayError('port-taken', `the inspector cannot listen at 127.0.0.1:${port}`, 'Give another --port.');
    this.target = target;
    this.print(`Waiting for Chrome (chrome://inspect) or an editor at ${url}`);
    this.print(target.hint);
    if (!waitAtMost(patienceMs, () => target.order({ kind: 'wait' }))) {
      const message = `no debugger attached within ${formatDuration(usFromMs(patienceMs))}`;
      throw new AssayError('not-ready', message, 'In a terminal, --inspect waits without a limit.');
    }
    target.order({ kind: 'pause' });
    replay.goOn();
  }

  onEnd(record: ReplayEnding | undefined): void {
    this.record = record;
  }

  async close(): Promise<void> {
    this.target?.order({ kind: 'close' });
    for (const script of this.scripts.values()) script.dispose();
    const why = 'the console may have changed a node. If not, run `assay replay` to find the cause';
    if (this.record && this.target) this.print(describeReplayMatch(this.record, this.flags.streamHash, why));
  }

  private targetAt(stop: StoppedReplay, { nodes }: ReplayedCluster): Target {
    const ids = [...nodes.keys()];
    const hosted = [...nodes.values()].filter((node) => node instanceof HostedSimNode);
    if (hosted.length > 0) {
      const protocols = Object.fromEntries(hosted.map((node) => [node.id, node.ownProtocol]));
      return {
        hint: `The variables ${enumerated(ids)} hold the nodes.`,
        order: (order) => runInspectorCommand(order, () => pauseInDebugger(protocols)),
      };
    }
    const id = this.flags.node ?? stop.nodes[0] ?? (ids[0] as NodeId);
    const script = this.scripts.get(id);
    if (!script?.hasWorker)
      throw new AssayError(
        'bad-argument',
        `${id} has no process to inspect at that moment`,
        'Choose another moment with --at.',
      );
    const state = nodes.get(id)?.alive
      ? 'The call stack has one frame for each source file, with the variables of that file.'
      : 'The node is down now; breakpoints work after its restart.';
    return {
      hint: `You are inspecting ${id}; use --node to choose another node. ${state}`,
      order: (order) => script.order(order),
    };
  }
}
