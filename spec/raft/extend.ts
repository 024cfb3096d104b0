import type { ListingAction, ListingHandler, Renaming, Rule } from '../specification.js';
import type { RaftBounds } from './actions.js';
import type { Defect } from './defects.js';
import type { RaftMessage } from './messages.js';
import type { RaftSpecification } from './raft.js';
import type { Bookkeeping, Server } from './server.js';

export type RaftAction = ListingAction<Server, RaftMessage, Bookkeeping>;
export type RaftHandler = ListingHandler<Server, RaftMessage>;
type Steps = RaftAction['steps'];
type Handle = RaftHandler['handle'];
type Variables = Readonly<Record<string, string>>;

/** A feature of Raft: what it adds to a specification, and which rules it changes. */
export interface Extension {
  /** The feature's variables after the first start, or after a restart of a server in the given state. */
  restarted(node: Server): Partial<Server>;
  readonly shared?: Partial<Bookkeeping>;
  readonly actions?: readonly RaftAction[];
  readonly handlers?: readonly RaftHandler[];
  /** Changes to existing rules, by name: they can have another guard or more effects. */
  readonly changedActions?: Readonly<Record<string, (steps: Steps) => Steps>>;
  readonly changedHandlers?: Readonly<Record<string, (handle: Handle) => Handle>>;
  readonly sentOnce?: (message: RaftMessage) => boolean;
  readonly invariants?: RaftSpecification['invariants'];
  /** Replaces all invariants of steps. */
  readonly stepInvariants?: RaftSpecification['stepInvariants'];
  /** Permutes the servers in the feature's own variables, and in fields that it adds to messages. */
  readonly renamed?: {
    node?(node: Server, to: readonly number[]): Partial<Server>;
    message?(message: RaftMessage, to: readonly number[]): RaftMessage;
    shared?(shared: Bookkeeping, to: readonly number[]): Partial<Bookkeeping>;
  };
  /** Describes the feature's own variables and messages. */
  readonly words: {
    node(node: Server): Variables;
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
  const { restarted, shared, actions = [], handlers = [], sentOnce, invariants = [] } = extension;
  const [first] = base.initial.nodes;
  const restart =
    (steps: Steps): Steps =>
    (node, self, bookkeeping) =>
      steps(node, self, bookkeeping).map((step) => ({ ...step, node: { ...step.node, ...restarted(node) } }));
  const restarting = changeRules(base.actions, { Restart: (rule) => ({ ...rule, steps: restart(rule.steps) }) });
  return {
    ...base,
    initial: {
      nodes: base.initial.nodes.map(() => ({ ...(first as Server), ...restarted(first as Server) })),
      shared: { ...base.initial.shared, ...shared },
    },
    actions: [
      ...changeRules(
        restarting,
        mapped(extension.changedActions, (change) => (rule: RaftAction) => ({ ...rule, steps: change(rule.steps) })),
      ),
      ...actions,
    ],
    handlers: [
      ...changeRules(
        base.handlers,
        mapped(extension.changedHandlers, (change) => (rule: RaftHandler) => ({
          ...rule,
          handle: change(rule.handle),
        })),
      ),
      ...handlers,
    ],
    sentOnce: sentOnce ? (message) => base.sentOnce(message) || sentOnce(message) : base.sentOnce,
    invariants: [...base.invariants, ...invariants],
    stepInvariants: extension.stepInvariants ?? base.stepInvariants,
    renamed: renaming(base.renamed, extension),
    words: {
      node: (node) => ({ ...base.words.node(node), ...extension.words.node(node) }),
      shared: (bookkeeping) => ({ ...base.words.shared(bookkeeping), ...extension.words.shared?.(bookkeeping) }),
      message(message) {
        const { kind, content } = base.words.message(message);
        const more = extension.words.message?.(message);
        return { kind, content: more === undefined ? content : `${content}, ${more}` };
      },
    },
  };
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

function changeRules<Kind extends Rule>(
  rules: readonly Kind[],
  changes: Readonly<Record<string, (rule: Kind) => Kind>>,
): Kind[] {
  for (const name of Object.keys(changes)) {
    if (!rules.some((rule) => rule.name === name)) throw new Error(`there is no rule ${name} to change`);
  }
  return rules.map((rule) => changes[rule.name]?.(rule) ?? rule);
}

function mapped<From, To>(record: Readonly<Record<string, From>> = {}, to: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, to(value)]));
}
