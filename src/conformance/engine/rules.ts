import type { Action, Addressed, Guard, Handler, Rule, Specification } from '../../../spec/specification.js';
import type { Reached } from '../../contracts/coverage.js';

/** An action or a handler, and how often a trace reached it. */
export interface CountedRule<Node, Message, Shared> {
  readonly rule: Action<Node, Message, Shared> & Handler<Node, Message>;
  readonly isHandler: boolean;
  /** Whether the invariants judge the cluster after this step. */
  readonly cuts: boolean;
  times: number;
  /** How often each guard or condition of a handler failed for a message. */
  readonly failures: Map<Guard<Node, never>, { times: number }>;
}

/** The actions and handlers of a specification, by name and by type of message. */
export class Rules<Node, Message extends Addressed, Shared> {
  private readonly byName = new Map<string, CountedRule<Node, Message, Shared>>();
  private readonly byType = new Map<string, readonly CountedRule<Node, Message, Shared>[]>();

  constructor(
    private readonly specification: Specification<Node, Message, Shared>,
    cutsAfter: readonly string[],
  ) {
    const { actions, handlers } = specification;
    [...actions, ...handlers].forEach((given, place) => {
      const rule = given as CountedRule<Node, Message, Shared>['rule'];
      const isHandler = place >= actions.length;
      const guards = isHandler ? [...rule.guards, ...(rule.conditions ?? [])] : [];
      const failures = new Map(guards.map((guard) => [guard, { times: 0 }]));
      this.byName.set(rule.name, { rule, isHandler, cuts: cutsAfter.includes(rule.name), times: 0, failures });
    });
  }

  find(name: string): CountedRule<Node, Message, Shared> | undefined {
    return this.byName.get(name);
  }

  /** Throws if the specification has no such action or handler: the mapping is wrong then. */
  named(name: string): CountedRule<Node, Message, Shared> {
    const found = this.byName.get(name);
    if (found === undefined) throw new Error(`${this.specification.name} has no action or handler ${name}`);
    return found;
  }

  /** The words of an action, a handler or an invariant. */
  words(name: string): Rule {
    const { invariants, stepInvariants } = this.specification;
    return [...invariants, ...stepInvariants].find((rule) => rule.name === name) ?? this.named(name).rule;
  }

  handlersOf(type: string): readonly CountedRule<Node, Message, Shared>[] {
    let handlers = this.byType.get(type);
    if (handlers === undefined) {
      handlers = [...this.byName.values()].filter(
        ({ rule, isHandler }) => isHandler && (rule.on?.includes(type) ?? true),
      );
      this.byType.set(type, handlers);
    }
    return handlers;
  }

  /** How often each guard of a handler turned a message down, and how often each step was taken. */
  coverage(): Reached[] {
    const rules = [...this.byName.values()];
    return [
      ...rules.flatMap(({ rule, failures }) =>
        [...failures].map(([guard, { times }]): Reached => {
          const statement = `A message fails this guard of ${rule.name}: ${guard.statement}`;
          return { kind: 'outcome', name: `${rule.name}: not ${guard.name}`, statement, source: rule.section, times };
        }),
      ),
      ...rules.map(({ rule: { name, statement, section }, times }): Reached => {
        return { kind: 'action', name, statement, source: section, times };
      }),
    ];
  }
}
