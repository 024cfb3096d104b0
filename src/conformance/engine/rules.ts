import type { Action, Addressed, Guard, Handler, Rule, Specification } from '../../../spec/specification.js';
import type { Reached } from '../../core/contracts/coverage.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { compileEffect, compileGuards, type FailedGuardFinder } from './generated-checks.js';

/** An action or a handler, and how often a trace reached it. */
export interface CountedRule<Node, Message, Shared> {
  readonly rule: Action<Node, Message, Shared> & Handler<Node, Message>;
  /** Finds the first of the rule's guards that fails. */
  readonly firstFailed: FailedGuardFinder<Node>;
  readonly isHandler: boolean;
  /** Whether to check the state invariants on the whole cluster after each step of this rule. */
  readonly cuts: boolean;
  times: number;
}

/** A guard or condition, and how often it failed for a message. */
export interface CountedGuard<Node> extends Guard<Node, unknown> {
  failures: number;
}

/** The actions and handlers of a specification, by name and by type of message. */
export class RuleIndex<Node, Message extends Addressed, Shared> {
  private readonly byName = new Map<string, CountedRule<Node, Message, Shared>>();
  private readonly byType = new Map<string, readonly CountedRule<Node, Message, Shared>[]>();

  constructor(
    private readonly specification: Specification<Node, Message, Shared>,
    cutsAfter: readonly string[],
  ) {
    const { actions, handlers } = specification;
    [...actions, ...handlers].forEach((given, index) => {
      const rule = inOneShape(given as CountedRule<Node, Message, Shared>['rule']);
      const firstFailed = compileGuards<Node>(rule.name, rule.guards);
      const isHandler = index >= actions.length;
      this.byName.set(rule.name, { rule, firstFailed, isHandler, cuts: cutsAfter.includes(rule.name), times: 0 });
    });
  }

  find(name: string): CountedRule<Node, Message, Shared> | undefined {
    return this.byName.get(name);
  }

  /**
   * Looks up an action or a handler. Throws if the specification has none of this name, which is a bug in the mapping.
   */
  named(name: string): CountedRule<Node, Message, Shared> {
    const found = this.byName.get(name);
    if (found === undefined) throw new Error(`${this.specification.name} has no action or handler ${name}`);
    return found;
  }

  /** The name, section and statement of an action, a handler or an invariant. */
  words(name: string): Rule {
    const { invariants, stepInvariants } = this.specification;
    return [...invariants, ...stepInvariants].find((rule) => rule.name === name) ?? this.named(name).rule;
  }

  handlersOf(type: string): readonly CountedRule<Node, Message, Shared>[] {
    const handlers = getOrAdd(this.byType, type, () =>
      [...this.byName.values()].filter(({ rule, isHandler }) => isHandler && (rule.on?.includes(type) ?? true)),
    );
    return handlers;
  }

  /** How often each handler's guards rejected a message, and how often each step was taken. */
  coverage(): Reached[] {
    const rules = [...this.byName.values()];
    return [
      ...rules.flatMap(({ rule, isHandler }) =>
        (isHandler ? [...rule.guards, ...(rule.conditions ?? [])] : []).map((guard): Reached => {
          const times = (guard as CountedGuard<Node>).failures;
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

/**
 * Copies a rule with all fields present and in a fixed order. V8 reads fields several times faster if the objects all
 * have one shape.
 */
function inOneShape<Node, Message, Shared>(
  rule: CountedRule<Node, Message, Shared>['rule'],
): CountedRule<Node, Message, Shared>['rule'] {
  const { name, section, statement, on, consumes, guards, conditions, effect, note, choices } = rule;
  const counted = (given: readonly Guard<Node, unknown>[]) =>
    given.map(({ name, statement, holds, allows }) => ({ name, statement, holds, allows, failures: 0 }));
  const uniform = { guards: counted(guards), conditions: conditions && counted(conditions) };
  return {
    name,
    section,
    statement,
    on,
    consumes,
    effect: compileEffect(name, effect),
    note,
    choices,
    guards: uniform.guards,
    conditions: uniform.conditions,
  } as typeof rule;
}
