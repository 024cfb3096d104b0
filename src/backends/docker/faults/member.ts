import type { NodeId } from '../../../core/kernel/ids.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { MemberControls } from '../../membership.js';
import type { NodeContainer } from '../containers/node-container.js';

/** A server in a container that leaves its cluster and returns. */
export class ContainerMember implements MemberControls {
  /** The hold that keeps the server down until it has been added back to the cluster and its disk has been emptied. */
  private hold: symbol | undefined;

  constructor(
    private readonly node: NodeContainer,
    /** Called when clients must stop sending requests to the node. */
    private readonly onDown: (node: NodeId) => void,
    /** Waits until the node answers, unless another fault keeps it down or paused. */
    private readonly probeServing: (node: NodeId) => Promise<ProbeResult>,
  ) {}

  get id(): NodeId {
    return this.node.id;
  }

  leaves(): void {
    this.node.setTrouble({ member: 'removed' });
  }

  async stop(): Promise<void> {
    this.hold = await this.node.hold('down');
    this.onDown(this.id);
  }

  async empty(): Promise<void> {
    await this.node.emptyDisk();
  }

  async returns(files: Readonly<Record<string, string>>, isEmpty: boolean): Promise<ProbeResult> {
    const { node } = this;
    await node.writeFiles(files);
    node.setTrouble({ member: isEmpty ? 'empty' : undefined });
    const probe = await this.start();
    if (!isEmpty) return probe;
    if ((await node.process.examine()) === 'stopped' && !node.isHeld('down') && !node.isSpoilt) {
      return { confirmed: false, detail: `${this.id} has ended instead of joining` };
    }
    node.setTrouble({ member: undefined });
    return probe;
  }

  async staysOutside(): Promise<void> {
    await this.start();
  }

  private async start(): Promise<ProbeResult> {
    const { node, hold } = this;
    if (hold === undefined) await node.process.ensureState();
    else await node.release(hold);
    return await this.probeServing(this.id);
  }
}
