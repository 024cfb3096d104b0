import type { TraceMapping } from '../../../spec/mapping.js';
import { type Addressed, type Guard, nodeName, type Rule } from '../../../spec/specification.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { describeAllowed, ViolationCollector } from '../violations.js';
import type { ParsedEvent } from './causal-order.js';

/** A step that the specification does not allow. */
export interface RefusedStep<Node> {
  readonly node: number;
  readonly eventNumber: number;
  readonly timeUs: Micros;
  readonly rule: Rule;
  /** The guard that failed, or the variable that differs. */
  readonly guard?: Pick<Guard<Node, never>, 'name' | 'statement'> | undefined;
  readonly variable?: string;
  readonly before: Node;
  /** What the specification allows instead: "only to enter term 4". */
  allowed(): string;
  /** What the node did, as a clause without a subject: "voted for n2". */
  did(): string;
}

/** Gives an event's position in its file: "a.ndjson, line 4". `eventNumber` counts the node's own events, from 1. */
export type EventLocator = (node: number, eventNumber: number) => string;

export const COMMON_EVENT_FIELDS: readonly string[] = ['kind', 'timeUs', 'node', 'name'];

/** Collects the refused steps of a trace, and describes them for the report. */
export class RefusedSteps<Node, Message extends Addressed> {
  readonly violations = new ViolationCollector();
  total = 0;
  /** The nodes that had a step refused. */
  readonly nodes = new Set<number>();

  constructor(
    private readonly mapping: TraceMapping<Node, Message, unknown>,
    private readonly ids: readonly NodeId[],
    private readonly placeOf?: EventLocator,
    private readonly onRefusal?: (refusal: RefusedStep<Node>, kind: string) => void,
  ) {}

  add(refusal: RefusedStep<Node>): void {
    const { node, eventNumber, timeUs, rule, guard, variable = '' } = refusal;
    const { kinds = {} } = this.mapping;
    const kind =
      kinds[guard?.name ?? ''] ?? kinds[`${rule.name}.${variable}`] ?? kinds[variable] ?? kinds[rule.name] ?? rule.name;
    const id = this.ids[node] as NodeId;
    const place = this.placeOf?.(node, eventNumber);
    this.total++;
    this.nodes.add(node);
    this.violations.add(kind, () => ({
      kind,
      title: `${id} ${refusal.did()} (${place ?? `event ${eventNumber} of ${id}`})`,
      story: [
        ...this.story(refusal),
        ruleInWords(rule),
        ...(guard ? [`The guard that failed is ${guard.name}: ${guard.statement}`] : []),
      ],
      operations: [],
      nodes: [id],
      fromUs: timeUs,
      toUs: timeUs,
    }));
    this.onRefusal?.(refusal, kind);
  }

  /** The node's state, what it was allowed to do, and what it did. */
  story({ node, eventNumber, timeUs, before, allowed, did }: RefusedStep<Node>): string[] {
    const id = this.ids[node] as NodeId;
    const at = this.placeOf?.(node, eventNumber) ?? showTime(timeUs);
    return [
      `Before event ${eventNumber} of ${id}, at ${at}, it was ${this.state(before)}.`,
      describeAllowed(id, this.named(allowed())),
      `What happened: ${id} ${did()}.`,
    ];
  }

  /** Replaces the specification's node names (n1, n2, …) in a text with the names from the trace. */
  named(text: string): string {
    return text.replace(/\bn(\d+)\b/g, (name, number: string) => this.ids[Number(number) - 1] ?? name);
  }

  state(node: Node): string {
    const { describeState, specification } = this.mapping;
    if (describeState) return this.named(describeState(node));
    const variables = Object.entries(specification.words.node(node));
    return this.named(`in the state ${variables.map(([name, value]) => `${name} = ${value}`).join(', ')}`);
  }

  /** Describes a variable and its value: "commitIndex = 5". */
  variable(node: Node, name: string): string {
    const value = this.mapping.specification.words.node(node)[name] ?? JSON.stringify(node[name as keyof Node]);
    return `${name} = ${value}`;
  }

  /** Describes the change of a variable as a verb phrase: "enter term 4". */
  change(node: Node, name: keyof Node & string, former: unknown): string {
    return this.named(this.mapping.describeChange?.(name, node, former) ?? `record ${this.variable(node, name)}`);
  }

  /** Describes what the node may do instead of sending the recorded message. */
  send(specified: Message | undefined, recorded: Message): string {
    const to = nodeName(recorded.to);
    return (
      this.mapping.describeSend?.(specified, recorded) ??
      `send ${to} ${specified ? this.message(specified) : `no ${recorded.type}, because none of its steps produced that message`}`
    );
  }

  message(message: Message): string {
    const { kind, content } = this.mapping.specification.words.message(message);
    return content === '' ? kind : `${kind} (${content})`;
  }

  event({ event, name, message }: ParsedEvent<Message>): string {
    const described = this.mapping.describeEvent?.(event);
    if (described !== undefined) return described;
    if (message !== undefined) {
      const [to, from, content] = [nodeName(message.to), nodeName(message.from), this.message(message)];
      if (name === 'Send') return this.named(`sent ${to} ${content}`);
      const shown = 'state' in event ? ` and recorded the state ${JSON.stringify(event.state)}` : '';
      return `${this.named(`received ${content} from ${from}`)}${shown}`;
    }
    const fields = Object.entries(event).filter(([field]) => !COMMON_EVENT_FIELDS.includes(field));
    const given = fields.map(([field, value]) => `${field} = ${JSON.stringify(value)}`).join(', ');
    return `recorded ${name}${given === '' ? '' : ` with ${given}`}`;
  }
}

export function ruleInWords({ name, section, statement }: Rule): string {
  return `${name}${section === '' ? '' : ` (${section})`}: ${statement}`;
}
