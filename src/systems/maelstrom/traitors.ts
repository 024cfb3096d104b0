import {
  type CheckResult,
  count,
  enumerated,
  type Micros,
  type NodeId,
  originalOf,
  showTime,
  twinOf,
  type Wires,
} from 'assay/plugin';
import type { TrackedMessage } from './message.js';

interface Context {
  readonly wires: Pick<Wires, 'nodes' | 'sides'>;
  /** Whether the nodes promise to tolerate traitors. */
  readonly areTolerated: boolean;
  readonly isReady: (machine: string) => boolean;
}

/**
 * Keeps clients from relying on traitors. A client asks a single node, so it cannot outvote a lie, and a correct system
 * would fail if it believed one. A node stays a traitor until the run ends, because its state may never mend.
 */
export class TraitorAvoidance {
  /** The answers of traitors that no client believed. */
  unbelieved = 0;
  /** When each node became a traitor, the earliest first. */
  private readonly sinceUs = new Map<NodeId, Micros>();
  /** The honest node of each client that began after its own node had become a traitor. */
  private readonly standIns = new Map<string, NodeId>();
  private turns = 0;

  constructor(private readonly context: Context) {}

  add(timeUs: Micros, node: NodeId): void {
    if (!this.sinceUs.has(node)) this.sinceUs.set(node, timeUs);
  }

  has(machine: string): boolean {
    return this.sinceUs.size > 0 && this.sinceUs.has(originalOf(machine));
  }

  /**
   * The twin or original that gets the next operation, whoever invokes it. Twins equivocate only if both get requests, so
   * they get their node's share of all operations, in turns. Undefined if it is not their turn.
   */
  nextTwin(): string | undefined {
    if (this.sinceUs.size === 0) return undefined;
    const { wires, isReady } = this.context;
    const { nodes, sides } = wires;
    const turn = this.turns++;
    const node = nodes[turn % nodes.length] as NodeId;
    if (!isReady(twinOf(node))) return undefined;
    const isOriginals = Math.floor(turn / nodes.length) % 2 === 1 && isReady(node);
    return sides?.reachedByClients(node) ?? (isOriginals ? node : twinOf(node));
  }

  /**
   * The node that a client asks in place of its own: for a traitor, the next honest one.
   *
   * @param mayMove false for a client that has seen the state of a node, and could see an older one elsewhere. It stays
   * for one more operation, whose unknown outcome ends it.
   */
  standInFor(client: string, node: NodeId, mayMove: boolean): NodeId {
    if (!this.has(node)) return node;
    if (!mayMove) return this.standIns.get(client) ?? node;
    const { nodes } = this.context.wires;
    const standIn = [...nodes.slice(nodes.indexOf(node)), ...nodes].find((each) => !this.has(each)) ?? node;
    this.standIns.set(client, standIn);
    return standIn;
  }

  /**
   * The traitor because of which the client that asked `machine` ignores this answer, if any. Without a promise, an
   * honest node may leave its answer to the leader, as many Rafts do, and is then as wrong as that leader.
   */
  behind({ writer }: TrackedMessage, machine: string): string | undefined {
    if (this.has(machine)) return machine;
    return this.context.areTolerated && this.has(writer) ? writer : undefined;
  }

  /** Adds to the verdict on the protocol what it has left out. */
  excusedIn(result: CheckResult, malformed: number): CheckResult {
    const { sinceUs, unbelieved } = this;
    if (sinceUs.size === 0) return result;
    const who = `${sinceUs.size > 1 ? 'traitors' : 'traitor'} ${enumerated([...sinceUs.keys()])}`;
    const excused = malformed > 0 ? `, and ${count(malformed, 'violation')} of the protocol did not count` : '';
    const ignored = `Clients ignored ${count(unbelieved, 'answer')} of the ${who}${excused}.`;
    return {
      ...result,
      summary: result.verdict === 'invalid' ? result.summary : `${result.summary} ${ignored}`,
      facts: { ...result.facts, answersOfTraitors: unbelieved, violationsOfTraitors: malformed },
    };
  }

  /** Adds to the verdict of a check that assumes honest nodes where it has stopped. */
  stoppedIn(result: CheckResult): CheckResult {
    const [first] = this.sinceUs;
    if (!first) return result;
    const [node, timeUs] = first;
    const stop = `Checked only until ${showTime(timeUs)}, when ${node} became a traitor: the rules assume honest nodes.`;
    if (result.verdict === 'invalid') return result;
    return {
      ...(result.verdict === 'valid' && { caveat: 'not-judged', isPartial: true, lacks: stop }),
      ...result,
      summary: `${stop} ${result.summary}`,
    };
  }
}
