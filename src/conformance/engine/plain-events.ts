import type { TracedNode } from '../../../spec/mapping.js';
import type { Action, Addressed, Specification } from '../../../spec/specification.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { COMMON_EVENT_FIELDS } from './refusals.js';

/**
 * Thrown for an event that can be neither accepted nor refused, for example because a parameter is missing. The report
 * shows the error message after the event's position.
 */
export class UnreadableEvent extends Error {}

type Fields = Readonly<Record<string, unknown>>;

/**
 * The types of an action's parameters are learned by calling its `choices`. This happens for the action's first
 * `CONSULTED` events, and later only on a type mismatch, because a large state can have many choices.
 */
const CONSULTED = 8;

/** Reads events that use the specification's own names for actions, messages and variables, and so need no mapping. */
export class PlainEventReader<Node, Message extends Addressed, Shared> {
  /** For each action: the types that each parameter has in the model's choices, and a counter for {@link CONSULTED}. */
  private readonly known = new Map<string, { readonly types: Map<string, Set<string>>; consulted: number }>();

  constructor(
    private readonly specification: Specification<Node, Message, Shared>,
    private readonly ids: readonly NodeId[],
  ) {}

  /** Converts a recorded message to the specification's form. Returns undefined if the content has no `type` field. */
  message(content: unknown, from: number, to: number): Message | undefined {
    if (typeOf(content) !== 'an object' || !('type' in (content as Fields))) return undefined;
    const { from: _from, to: _to, ...fields } = content as Fields;
    return { ...(this.numbered(fields) as Fields), from, to } as Message;
  }

  /**
   * Reads an action's parameters from an event. The event must have every parameter that all of the model's choices
   * have. Numbers, booleans and lists must have the same type in the trace; a string or an object in the model may
   * stand for any value.
   */
  parameters(
    action: Action<Node, Message, Shared>,
    event: object,
    node: TracedNode<Node, Message>,
    shared: Shared,
  ): Fields {
    const fields = Object.entries(event).filter(([field]) => field !== 'state' && !COMMON_EVENT_FIELDS.includes(field));
    const parameters = this.numbered(Object.fromEntries(fields)) as Fields;
    const known = this.known.get(action.name) ?? { types: new Map<string, Set<string>>(), consulted: 0 };
    this.known.set(action.name, known);
    const misfit = (): [string, Set<string>] | undefined =>
      [...known.types].find(([name, types]) => !fits(parameters[name], types));
    if (known.consulted++ < CONSULTED || misfit()) {
      const { initial } = this.specification;
      learn(known.types, () => action.choices?.(initial.nodes[node.self] as Node, node.self, initial.shared));
      learn(known.types, () => action.choices?.(node.state, node.self, shared));
    }
    const [name, types] = misfit() ?? [];
    if (name === undefined || types === undefined) return parameters;
    if (name === 'state' || COMMON_EVENT_FIELDS.includes(name)) {
      throw new UnreadableEvent(`an event cannot have a parameter called ${name}: rename it`);
    }
    if (parameters[name] === undefined) throw new UnreadableEvent(`the event lacks the parameter ${name}`);
    const value = `${name} is ${JSON.stringify(parameters[name])}`;
    throw new UnreadableEvent(
      `${value}, but the specification expects ${[...types].join(' or ')}${this.hint(name, parameters[name])}`,
    );
  }

  /** Compares the variables in the event's `state` with the specification's. */
  compareState(node: TracedNode<Node, Message>, event: object): void {
    const { state } = event as { readonly state?: unknown };
    if (state === undefined || state === null) return;
    if (typeOf(state) !== 'an object')
      throw new UnreadableEvent('state must be an object with the values of variables');
    const own = (node.state ?? {}) as Fields;
    for (const [variable, value] of Object.entries(this.numbered(state) as Fields)) {
      if (!Object.hasOwn(own, variable)) {
        throw new UnreadableEvent(`state has ${variable}, but the variables are ${Object.keys(own).join(', ')}`);
      }
      const hint = typeof own[variable] === 'number' ? this.hint(variable, value) : '';
      if (hint || (typeof own[variable] === 'number' && value === String(own[variable]))) {
        throw new UnreadableEvent(`${variable} is "${value}", but the specification expects a number${hint}`);
      }
      if (value !== undefined) node.shows(variable as keyof Node & string, value as never);
    }
  }

  private hint(field: string, value: unknown): string {
    return this.ids.includes(value as NodeId) ? `. If the value names a node, list ${field} in nodeFields` : '';
  }

  /** Replaces the node names in a value with the specification's node numbers. */
  private numbered(value: unknown, field = ''): unknown {
    const { nodeFields } = this.specification;
    if (nodeFields === undefined || value === undefined || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => this.numbered(item, field));
    if (typeof value === 'object') {
      return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, this.numbered(part, name)]));
    }
    if (!nodeFields.includes(field)) return value;
    const number = this.ids.indexOf(String(value));
    if (number >= 0) return number;
    throw new UnreadableEvent(`${field} is ${JSON.stringify(value)}, but the nodes are ${this.ids.join(', ')}`);
  }
}

function typeOf(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  return Array.isArray(value) ? 'a list' : typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

function fits(value: unknown, types: ReadonlySet<string>): boolean {
  if (types.has(typeOf(value))) return true;
  return value !== undefined && ['a string', 'an object', 'null'].some((open) => types.has(open));
}

function learn(types: Map<string, Set<string>>, choices: () => readonly Fields[] | undefined): void {
  // Ignore the error: `choices` is written for the model's bounds, so it may throw in a trace that exceeds them.
  const listed = tryOrUndefined(choices) ?? [];
  for (const choice of listed) {
    if (typeOf(choice) !== 'an object') continue;
    const before = types.size === 0 ? [] : ['undefined'];
    for (const name of Object.keys(choice)) if (!types.has(name)) types.set(name, new Set(before));
    for (const [name, known] of types) known.add(typeOf(choice[name]));
  }
}
