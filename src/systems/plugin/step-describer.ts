import { fieldsInWords } from '../../../spec/json-words.js';
import type { AnyMapping } from '../../../spec/protocol.js';
import { type Addressed, nodeName, type Step } from '../../../spec/specification.js';
import { Engine } from '../../conformance/engine/engine.js';
import { COMMON_EVENT_FIELDS } from '../../conformance/engine/refusals.js';
import type { StepTeller } from '../../core/contracts/own-steps.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';

/** A story shows at most this many of the last steps. */
const MOST_TOLD = 40;

interface Taken {
  readonly rule: string;
  readonly input: unknown;
  readonly step: Step<unknown, Addressed>;
  readonly timeUs: Micros;
}

/** Replays a trace in a user's specification, and describes each step in terms of its rules. */
export class StepDescriber implements StepTeller {
  private readonly taken: Taken[] = [];
  private readonly engine: Engine<unknown, Addressed, unknown>;

  constructor(
    private readonly mapping: AnyMapping,
    nodes: readonly NodeId[],
  ) {
    // Drop the invariants, and ignore the order across nodes: a node's steps depend only on its own events.
    const specification = { ...mapping.specification, invariants: [], stepInvariants: [] };
    this.engine = new Engine({
      nodes,
      mapping: { ...mapping, specification },
      inOrder: true,
      onStep: (rule, input, step, timeUs) => {
        // Skip a node's steps after the engine has refused one. The engine continues, but those are no longer valid
        // steps of the specification.
        if (!this.engine.refusals.nodes.has(step.self)) this.taken.push({ rule, input, step, timeUs });
      },
    });
  }

  observe(event: TraceEvent): void {
    this.engine.observe(event);
  }

  tell(untilUs: Micros): { timeUs: Micros; text: string }[] {
    const { rules, refusals } = this.engine;
    const all = this.taken
      .filter((taken) => taken.timeUs <= untilUs && this.matters(taken))
      .sort((left, right) => left.timeUs - right.timeUs);
    const explained = new Set<string>();
    const told = all.slice(-MOST_TOLD).map((taken) => {
      const { rule, timeUs } = taken;
      const statement = explained.has(rule) ? '' : `. ${rule}: ${rules.words(rule).statement.replace(/\.$/, '')}`;
      explained.add(rule);
      return { timeUs, text: refusals.named(this.sentence(taken)) + statement };
    });
    const [first] = all;
    if (first === undefined || all.length === told.length) return told;
    return [
      { timeUs: first.timeUs, text: `the nodes take ${count(all.length - told.length, 'step')}, not shown here` },
      ...told,
    ];
  }

  /** A step that changes nothing and sends nothing is left out. */
  private matters({ step }: Taken): boolean {
    return step.sends.length > 0 || this.changes(step).length > 0;
  }

  /** "n2 takes Promise for Prepare (ballot 1) from n1, sets promised = 1 and sends Promise to n1" */
  private sentence({ rule, input, step }: Taken): string {
    const changes = this.changes(step);
    const types = [...new Set(step.sends.map(({ type }) => type))];
    const sends = types.map((type) => {
      const receivers = step.sends.filter((message) => message.type === type).map(({ to }) => nodeName(to));
      return `sends ${type} to ${enumerated([...new Set(receivers)])}`;
    });
    const sets = changes.length === 0 ? [] : [`sets ${changes.join(', ')}`];
    return `${nodeName(step.self)} ${enumerated([`takes ${rule}${this.cause(rule, input)}`, ...sets, ...sends])}`;
  }

  /** Describes what triggered a step: the message of a handler, or the parameters of an action. */
  private cause(name: string, input: unknown): string {
    const { rule, isHandler } = this.engine.rules.named(name);
    if (isHandler) {
      const message = input as Addressed;
      return ` for ${this.engine.refusals.message(message)} from ${nodeName(message.from)}`;
    }
    // Leave out the fields that every event has, because a mapping may pass the whole event as parameters.
    const fields = Object.entries(Object(input)).filter(([field]) => !COMMON_EVENT_FIELDS.includes(field));
    const parameters = Object.fromEntries(fields);
    const label = rule.label?.(parameters) ?? fieldsInWords(parameters, this.mapping.specification.nodeFields ?? []);
    return label === '' ? '' : ` (${label})`;
  }

  private changes({ before, after }: Taken['step']): string[] {
    const { words } = this.mapping.specification;
    const former = words.node(before);
    return Object.entries(words.node(after)).flatMap(([name, value]) =>
      former[name] === value ? [] : `${name} = ${value}`,
    );
  }
}
