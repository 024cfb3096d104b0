import { createHash } from 'node:crypto';
import { lateClients } from '../../backends/network/late-clients.js';
import { saveDataFiles, saveLog } from '../../backends/saved-log.js';
import type { Population, Surroundings } from '../../backends/sim/population.js';
import type { SimRequests } from '../../backends/sim/requests.js';
import type { Resets } from '../../backends/sim/streams/resets.js';
import { Tcp } from '../../backends/sim/streams/tcp.js';
import { stepsReader } from '../../backends/written-steps.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { NodeStatus } from '../../core/history/events.js';
import { typeOfBytes } from '../../core/history/signs.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { sleep } from '../../core/ports/clock.js';
import { Sight } from '../sight.js';
import { factsOfCaveats } from './caveats.js';
import { GuestNode, type GuestWorld } from './guest-node.js';
import type { GuestRole, RoleContext } from './guest-role.js';

const LOOK_AGAIN_US = 5000;

/** The nodes of a cluster whose processes are a user's program. */
export class Guests implements Population {
  readonly functions: Sight | undefined;
  readonly resets: Resets;
  private readonly nodes = new Map<NodeId, GuestNode>();
  private readonly cluster: GuestWorld;
  private readonly role: GuestRole;

  constructor(
    private readonly surroundings: Surroundings,
    readonly facts: Readonly<Record<string, string>>,
    roleIn: (context: RoleContext) => GuestRole,
  ) {
    const { world, network, options } = surroundings;
    const tcp = new Tcp(world, network, options.nodes, options.random.fork('tcp'), (link, bytes) =>
      options.onSend?.(world.nowUs, link, { type: typeOfBytes(bytes), bytes }),
    );
    this.resets = tcp.resets;
    const steps = stepsReader(options, (event) => options.onTrace?.(event));
    const { guest, image } = nodeTraitsOf(options.system);
    this.functions = options.seesFunctions
      ? new Sight(world, (guest ?? image)?.packages, options.awaitedFunctions)
      : undefined;
    const context = { ...surroundings, steps, tcp, sight: this.functions, nodes: this.nodes };
    this.cluster = context;
    this.role = roleIn(context);
  }

  createNode(id: NodeId, random: Random): GuestNode {
    const node = new GuestNode(this.cluster, id, random, this.role);
    this.nodes.set(id, node);
    return node;
  }

  requests({ late }: SimRequests): ReturnType<Population['requests']> {
    const { requests } = this.role;
    return { ofHarness: requests, ofClients: lateClients(requests, late, this.surroundings.clock) };
  }

  async start(): Promise<void> {
    while (!(await this.role.haveStarted())) await sleep(this.surroundings.clock, LOOK_AGAIN_US);
  }

  status(node: NodeId): Promise<NodeStatus> | undefined {
    return this.role.status?.(node);
  }

  stop(): void {
    this.role.stop?.();
  }

  systemCalls(): string | undefined {
    const calls = [...this.nodes.values()].flatMap((node) => [...node.calls.values()]);
    if (calls.length === 0) return undefined;
    const count = calls.reduce((sum, [each]) => sum + each, 0);
    return `${count}, with the hash ${createHash('sha256').update(calls.join()).digest('hex').slice(0, 16)}`;
  }

  caveats(): Record<string, string> {
    return factsOfCaveats([...this.nodes].map(([id, { caveats }]) => [id, caveats]));
  }

  checks(): CheckResult[] {
    return this.role.checks?.() ?? [];
  }

  examineLogs(): void {
    for (const node of this.nodes.values()) node.crashes.examine();
  }

  handOverLogs(): void {
    for (const node of this.nodes.values()) node.closeOutlet();
    this.cluster.steps?.flush();
    const { options } = this.surroundings;
    const { onLog, onDataFiles } = options;
    for (const [id, { log }] of this.nodes) {
      onLog?.(id, log);
      saveLog(options, id, log.lines);
      const files = onDataFiles && this.role.dataFiles?.(id);
      if (files) onDataFiles?.(id, files);
      if (files) saveDataFiles(options, id, files);
    }
  }
}
