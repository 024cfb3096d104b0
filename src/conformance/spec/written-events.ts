import { type AnyProtocol, mappingOf } from '../../../spec/protocol.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { stepsChecker } from '../engine/steps-checker.js';

type Fields = Readonly<Record<string, unknown>>;

export const EVENT_FORMAT_ADVICE =
  'An event looks like {"node":"a","name":"Vote","ballot":1}: see `assay docs models`.';

/**
 * Checks a trace in the simple form that people write: events need only `node` and `name`, and nodes may have any
 * names. It makes two passes over the events, because the specification depends on the number of nodes.
 */
export class SimpleTraceChecker {
  /** The nodes that the events mention, each with the position of its first mention. */
  readonly mentioned = new Map<NodeId, number>();
  /** The positions of each node's events. */
  private readonly positions = new Map<NodeId, number[]>();
  private readonly nodeFields: readonly string[];
  private latest: NodeId | undefined;
  /** How often consecutive events belong to different nodes. */
  private turns = 0;

  /** @param placeOf "a.ndjson, line 4" */
  constructor(
    private readonly protocol: AnyProtocol,
    private readonly placeOf: (position: number) => string,
  ) {
    this.nodeFields = protocol.specification(protocol.defaults).nodeFields ?? [];
  }

  /**
   * The first pass: validates an event, and records its position and the nodes that it mentions. `position` must
   * increase from event to event.
   *
   * @throws AssayError `bad-file` if `json` is not an event
   */
  survey(json: unknown, position: number): void {
    const event = this.eventOf(json, position);
    const { node, name } = event;
    const positions = getOrAdd(this.positions, node, () => []);
    positions.push(position);
    if (node !== this.latest) this.turns++;
    this.latest = node;
    const fields = json as Fields;
    const parameters = this.nodeFields
      .flatMap((field) => fields[field])
      .filter((id) => typeof id === typeof fields.node);
    const others = name === 'Send' ? [event.to] : name === 'Receive' ? [event.from] : parameters.map(String);
    for (const id of [node, ...others]) if (!this.mentioned.has(id)) this.mentioned.set(id, position);
  }

  /**
   * Creates the checker for the second pass.
   *
   * @param nodes the cluster, in the order of the specification's node numbers
   * @param isOneList whether all events come from one list, so that the positions of different nodes' events can be
   *   compared
   */
  checker(
    nodes: readonly NodeId[],
    isOneList: boolean,
  ): { observe: SimpleTraceChecker['survey']; conclude(): CheckResult } {
    const { leastNodes } = this.protocol;
    if (nodes.length < leastNodes) {
      const what = `the trace mentions ${count(nodes.length, 'node')}, but the specification needs at least ${leastNodes}`;
      throw new AssayError('bad-argument', what, 'Include the events of all nodes, or list the nodes of the cluster.');
    }
    const stranger = [...this.mentioned].find(([id]) => !nodes.includes(id));
    if (stranger !== undefined) {
      const what = `${this.placeOf(stranger[1])}: ${stranger[0]} is not one of the nodes ${nodes.join(', ')}`;
      throw new AssayError('bad-file', what, 'Correct the name, or add the node to the list of cluster nodes.');
    }
    const mapping = mappingOf(this.protocol, nodes);
    const { name } = mapping.specification;
    const positionsOf = (node: number): readonly number[] => this.positions.get(nodes[node] as NodeId) ?? [];
    // Compare positions across nodes only if their events are interleaved. If per-node files were merely concatenated,
    // positions say nothing about the order of events.
    const isInterleaved = isOneList && this.turns > this.positions.size;
    const checker = stepsChecker({
      name: `${name}-steps`,
      title: name,
      nodes,
      mapping,
      isOwn: true,
      written: {
        placeOf: (node, eventNumber) => this.placeOf(positionsOf(node)[eventNumber - 1] as number),
        outlasts: (sender, receiver, eventNumber) =>
          isInterleaved && (positionsOf(sender).at(-1) ?? 0) > (positionsOf(receiver)[eventNumber - 1] as number),
      },
      unknownReasons: (_, { receipts: { firstUnsent, unobserved }, skippedCuts, unread }) => ({
        unknownReason:
          unread > 0
            ? `The mapping could not read ${count(unread, 'message')}, so the trace was not checked completely.`
            : firstUnsent !== undefined
              ? `${count(unobserved, 'received message')} had no matching Send event, first at ${firstUnsent}: either the sender's trace ends early, or the message was never sent.`
              : skippedCuts > 0 &&
                unobserved === 0 &&
                !mapping.starts &&
                'The events have no order in which each message is sent before it is received.',
      }),
    });
    return {
      observe: (json, position) => {
        const event = this.eventOf(json, position);
        const isTyped = !('message' in event) || typeof (event.message as Fields | null)?.type === 'string';
        if (!isTyped && !mapping.message && ['Send', 'Receive'].includes(event.name)) {
          throw this.malformed(position, 'the message needs a "type"');
        }
        checker.observe(event);
      },
      conclude() {
        const result = checker.conclude();
        if (result.reason !== 'harness') return result;
        const what = result.summary.replace(/^.*? failed: /, `${name} cannot check the trace: `).replace(/\.$/, '');
        throw new AssayError(
          'bad-file',
          what,
          'Correct the event, or the specification and its mapping: see `assay docs models`.',
        );
      },
    };
  }

  private eventOf(json: unknown, position: number): TraceEvent {
    if (typeof json !== 'object' || json === null || Array.isArray(json)) {
      throw this.malformed(position, 'an event must be an object');
    }
    const fields = json as Fields;
    const { name, timeUs, message } = fields;
    const nodeIn = (field: string): NodeId => {
      const id = fields[field];
      if (typeof id === 'number' || (typeof id === 'string' && id !== '')) return String(id);
      throw this.malformed(position, `the event needs the name of a node in "${field}"`);
    };
    if (typeof name !== 'string') throw this.malformed(position, 'the event needs a "name"');
    const peer = name === 'Send' ? 'to' : name === 'Receive' ? 'from' : undefined;
    if (peer !== undefined && message === undefined) throw this.malformed(position, `a ${name} needs a "message"`);
    return {
      ...fields,
      ...(peer !== undefined && { [peer]: nodeIn(peer) }),
      kind: 'trace',
      node: nodeIn('node'),
      timeUs: typeof timeUs === 'number' ? timeUs : 0,
    } as TraceEvent;
  }

  private malformed(position: number, what: string): AssayError {
    return new AssayError('bad-file', `${this.placeOf(position)}: ${what}`, EVENT_FORMAT_ADVICE);
  }
}
