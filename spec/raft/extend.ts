import type { Action, Draft, Guard, Handler, Renaming, Rule, Step } from '../specification.js';
import { inTurn } from '../steps.js';
import type { RaftBounds } from './actions.js';
import type { Defect } from './defects.js';
import type { RaftMessage } from './messages.js';
import type { RaftSpecification } from './raft.js';
import type { Bookkeeping, Server } from './server.js';

// biome-ignore lint/suspicious/noExplicitAny: lists and tables of rules have many types of inputs
type AnyInput = any;
export type RaftAction<Parameters = AnyInput> = Action<Server, RaftMessage, Bookkeeping, Parameters>;
export type RaftHandler<Message = AnyInput> = Handler<Server, RaftMessage, Message>;
export type RaftGuard<Input = unknown> = Guard<Server, Input>;
export type RaftStep = Step<Server, RaftMessage>;
type Variables = Readonly<Record<string, string>>;

/** How a feature changes an action or a handler. */
export interface Change<Input = AnyInput> {
  /** Further guards and conditions. One with the name of an existing one replaces it. */
  readonly guards?: readonly RaftGuard<Input>[];
  readonly conditions?: readonly RaftGuard<Input>[];
  /** Runs after the rule's effect. */
  readonly effect?: RaftAction<Input>['effect'];
  /** Runs instead of the rule's effect. */
  readonly instead?: RaftAction<Input>['effect'];
  /** Computes the model's choices from the rule's original `choices`. */
  choices?(choices: readonly Input[], node: Server, self: number): readonly Input[];
  /** Replaces the label. Labels must distinguish the choices, because a random walk is replayed by its labels. */
  label?(input: Input): string;
}

/** A feature of Raft: what it adds to a specification, and which rules it changes. */
export interface Extension {
  /**
   * Returns the initial values of the feature's variables. Called for the first start, and at each restart with the
   * state that the server has recovered.
   */
  restarted?(node: Server): Partial<Server>;
  readonly shared?: Partial<Bookkeeping>;
  readonly actions?: readonly RaftAction[];
  readonly handlers?: readonly RaftHandler[];
  /** Changes to existing actions and handlers, by their names. */
  readonly changes?: Readonly<Record<string, Change>>;
  readonly sentOnce?: (message: RaftMessage) => boolean;
  readonly invariants?: RaftSpecification['invariants'];
  readonly stepInvariants?: RaftSpecification['stepInvariants'];
  /** Permutes the servers in the feature's own variables, and in fields that it adds to messages. */
  readonly renamed?: {
    node?(node: Server, to: readonly number[]): Partial<Server>;
    message?(message: RaftMessage, to: readonly number[]): RaftMessage;
    shared?(shared: Bookkeeping, to: readonly number[]): Partial<Bookkeeping>;
  };
  /** Describes the feature's own variables and messages. */
  readonly words?: {
    node?(node: Server): Variables;
    shared?(shared: Bookkeeping): Variables;
    /** Text to add to the description of a message. */
    message?(message: RaftMessage): string | undefined;
  };
}

/** Parameters of a feature. */
export interface Setting {
  readonly bounds: RaftBounds;
  readonly defect: Defect | undefined;
}

/** Adds a feature to a specification. Throws if the feature changes a rule that does not exist. */
export function extend(base: RaftSpecification, extension: Extension): RaftSpecification {
  const { restarted, shared, actions = [], handlers = [], changes = {}, sentOnce, words } = extension;
  const unknown = Object.keys(changes).find((name) => !hasRule(base, name));
  if (unknown !== undefined) throw new Error(`there is no rule ${unknown} to change`);
  const restart: Change | undefined = restarted && { effect: (node) => Object.assign(node, restarted(node)) };
  const change = <Kind extends RaftAction | RaftHandler>(rule: Kind): Kind =>
    changed(rule.name === 'Restart' ? changed(rule, restart) : rule, changes[rule.name]);
  return {
    ...base,
    initial: {
      nodes: base.initial.nodes.map((node) => ({ ...node, ...restarted?.(node) })),
      shared: { ...base.initial.shared, ...shared },
    },
    actions: [...base.actions.map(change), ...actions],
    handlers: [...base.handlers.map(change), ...handlers],
    sentOnce: sentOnce ? (message) => base.sentOnce(message) || sentOnce(message) : base.sentOnce,
    invariants: merged(base.invariants, extension.invariants),
    stepInvariants: merged(base.stepInvariants, extension.stepInvariants),
    renamed: renaming(base.renamed, extension),
    words: {
      node: (node) => ({ ...base.words.node(node), ...words?.node?.(node) }),
      shared: (bookkeeping) => ({ ...base.words.shared(bookkeeping), ...words?.shared?.(bookkeeping) }),
      message(message) {
        const { kind, content } = base.words.message(message);
        const more = words?.message?.(message);
        return { kind, content: more === undefined ? content : `${content}, ${more}` };
      },
    },
  };
}

function hasRule({ actions, handlers }: RaftSpecification, name: string): boolean {
  return [...actions, ...handlers].some((rule) => rule.name === name);
}

/** Applies one change to each of the named rules that exists. Some rules exist only with other features. */
export function each<Input>(
  base: RaftSpecification,
  names: readonly string[],
  change: Change<Input>,
): Record<string, Change> {
  return Object.fromEntries(names.filter((name) => hasRule(base, name)).map((name) => [name, change]));
}

/** Removes a guard or condition from the specification: `GUARD` from all rules, or `RULE.GUARD` from one. */
export function without(base: RaftSpecification, removed: string): RaftSpecification {
  const lacking = <Kind extends RaftHandler>(rule: Kind): Kind => {
    const stays = ({ name }: RaftGuard) => name !== removed && `${rule.name}.${name}` !== removed;
    const { guards, conditions } = rule;
    return { ...rule, guards: guards.filter(stays), ...(conditions && { conditions: conditions.filter(stays) }) };
  };
  return { ...base, actions: base.actions.map(lacking), handlers: base.handlers.map(lacking) };
}

/** The response that a handler has just produced, so that a feature can add fields to it. */
export function answerOf<Answer extends RaftMessage>({ sends }: RaftStep): Draft<Answer> {
  return sends[0] as Answer;
}

function changed<Kind extends RaftAction & RaftHandler>(rule: Kind, change: Change | undefined): Kind {
  if (change === undefined) return rule;
  const { guards, conditions, effect: then, instead: first = rule.effect, choices, label } = change;
  const chosen: Kind['choices'] = (node, self, shared) =>
    choices?.(rule.choices?.(node, self, shared) ?? [{}], node, self) ?? [];
  return {
    ...rule,
    guards: merged(rule.guards, guards),
    effect: then ? inTurn(first, then) : first,
    ...(conditions && { conditions: merged(rule.conditions ?? [], conditions) }),
    ...(choices && { choices: chosen }),
    ...(label && { label }),
  };
}

/** Adds items to a list. Each replaces one of the same name. */
function merged<Item extends Pick<Rule, 'name'>>(list: readonly Item[], added: readonly Item[] = []): Item[] {
  return [...new Map([...list, ...added].map((item) => [item.name, item])).values()];
}

function renaming(
  base: Renaming<Server, RaftMessage, Bookkeeping>,
  { renamed }: Extension,
): Renaming<Server, RaftMessage, Bookkeeping> {
  return {
    node: (node, to) => ({ ...base.node(node, to), ...renamed?.node?.(node, to) }),
    message: (message, to) => base.message(renamed?.message?.(message, to) ?? message, to),
    shared: (shared, to) => ({ ...base.shared(shared, to), ...renamed?.shared?.(shared, to) }),
  };
}
