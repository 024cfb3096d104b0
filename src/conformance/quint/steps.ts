import type { QuintOpDef } from '@informalsystems/quint/dist/src/ir/quintIr.js';
import type { QuintType } from '@informalsystems/quint/dist/src/ir/quintTypes.js';
import type { LookupDefinition } from '@informalsystems/quint/dist/src/names/base.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { type ActionEvent, nearestNameHint, parsePath } from '../follow/events.js';
import { type ActionCall, isSameName, type NondetPicks } from './choices.js';
import type { Variable } from './evaluator.js';
import type { QuintSpecification } from './specification.js';
import { fieldsOf, TypeMismatch, type Value, type ValueBuilder } from './values.js';

/** An event with its names and values resolved against the specification. */
export interface ResolvedStep {
  readonly event: ActionEvent;
  readonly call: ActionCall;
  /** Whether the main module has no name for the action, so that only other actions can call it. */
  readonly isHidden: boolean;
  readonly picks: NondetPicks;
  readonly observed: readonly ObservedValue[];
}

/** The value of a variable, or of a part of it, after a step. */
export interface ObservedValue extends Part {
  readonly value: Value;
}

interface Part {
  /** The variable or its part, as the trace names it: `nodes[1].term`. */
  readonly path: string;
  /** The variable's index in a state. */
  readonly variable: number;
  /** The accessors that lead from the variable down to the part. Each returns undefined if there is no such element. */
  readonly selectors: readonly ((whole: Value) => Value | undefined)[];
  readonly type: QuintType;
}

export function isActionDefinition(definition: LookupDefinition | undefined): boolean {
  return definition?.kind === 'def' && definition.qualifier === 'action';
}

export function parametersOf(definition: LookupDefinition): string[] {
  const isOperator = definition.kind === 'def' && definition.expr.kind === 'lambda';
  return isOperator && 'params' in definition.expr ? definition.expr.params.map(({ name }) => name) : [];
}

/** Looks up the names of events in a specification, and checks their values against its types. */
export class StepResolver {
  /** Actions by the names under which other actions call them. */
  private readonly called = new Map<string, LookupDefinition>();
  private readonly nondets: QuintOpDef[] = [];
  private readonly parts = new Map<string, Part>();

  constructor(
    private readonly specification: QuintSpecification,
    private readonly values: ValueBuilder,
    private readonly variables: readonly Variable[],
  ) {
    for (const ex of specification.expressions.values()) {
      const definition = specification.table.get(ex.id);
      if (ex.kind === 'let' && ex.opdef.qualifier === 'nondet') this.nondets.push(ex.opdef);
      if (definition === undefined || !isActionDefinition(definition)) continue;
      if (ex.kind === 'app' || ex.kind === 'name') this.called.set(ex.kind === 'app' ? ex.opcode : ex.name, definition);
    }
  }

  /** @throws AssayError `unknown-name` or `bad-file`, with the place of the event */
  of(event: ActionEvent): ResolvedStep {
    try {
      const { action: name, picks, state } = event;
      const own = this.specification.definitions.get(name);
      const definition = isActionDefinition(own) ? own : this.called.get(name);
      if (definition === undefined) {
        const visible = [...this.specification.definitions].filter(([, each]) => isActionDefinition(each));
        throw this.unknown('action', name, [...visible.map(([each]) => each), ...this.called.keys()]);
      }
      return {
        event,
        call: { name, definition, args: this.argumentsOf(event, definition) },
        isHidden: definition !== own,
        picks: new Map(Object.entries(picks ?? {}).map(([pick, json]) => [pick, this.pickOf(pick, json)])),
        observed: Object.entries(state ?? {}).map(([path, json]) => {
          const part = this.partOf(path);
          return { ...part, value: this.values.from(json, part.type, path) };
        }),
      };
    } catch (error) {
      if (error instanceof AssayError)
        throw new AssayError(error.code, `${event.place}: ${error.message}`, error.wayOut);
      if (!(error instanceof TypeMismatch)) throw error;
      const wayOut = 'Correct the event. `assay docs quint` says how to write Quint values in JSON.';
      throw new AssayError('bad-file', `${event.place}: ${error.message}`, wayOut);
    }
  }

  private argumentsOf({ action, args }: ActionEvent, definition: LookupDefinition): Value[] {
    const names = parametersOf(definition);
    const given = Object.keys(args ?? []);
    const byName = args && !Array.isArray(args) ? args : undefined;
    if (given.length !== names.length || (byName && !names.every((name) => given.includes(name)))) {
      const takes = `${count(names.length, 'argument')}${names.length > 0 ? ` (${names.join(', ')})` : ''}`;
      const has = byName && given.length > 0 ? enumerated(given) : given.length;
      const wayOut = `Make "args" match the parameters declared at ${this.specification.placeOf(definition.id)}.`;
      throw new AssayError('bad-file', `${action} takes ${takes}, but the event has ${has}`, wayOut);
    }
    const type = this.specification.typeOf(definition.id);
    return names.map((name, index) => {
      const json = byName ? byName[name] : (args as unknown[])[index];
      const parameter = type.kind === 'oper' ? (type.args[index] as QuintType) : type;
      return this.values.from(json, parameter, `the argument ${name}`);
    });
  }

  /**
   * Converts a recorded pick for each `nondet` definition of that name whose type fits. Several definitions may share a
   * name but differ in type.
   */
  private pickOf(name: string, json: unknown): Map<bigint, Value> {
    const values = new Map<bigint, Value>();
    let problem: unknown;
    for (const { id, expr } of this.nondets.filter((each) => each.name === name)) {
      try {
        values.set(id, this.values.from(json, this.specification.typeOf(expr.id), `the pick ${name}`));
      } catch (misfit) {
        problem = misfit;
      }
    }
    if (values.size > 0) return values;
    throw (
      problem ??
      this.unknown(
        'nondet',
        name,
        this.nondets.map((each) => each.name),
      )
    );
  }

  private partOf(path: string): Part {
    const known = this.parts.get(path);
    if (known !== undefined) return known;
    const parsed = parsePath(path);
    if (parsed === undefined)
      throw new TypeMismatch(`"${path}" is neither a variable nor a path into a variable, such as nodes[1].term`);
    const { variable: name, selectors } = parsed;
    const variable = this.variableOf(name);
    let part: Part = { path: name, variable, selectors: [], type: (this.variables[variable] as Variable).type };
    for (const { text, key } of selectors) {
      const [select, type] = this.selector(part, key);
      part = { path: part.path + text, variable, selectors: [...part.selectors, select], type };
    }
    this.parts.set(path, part);
    return part;
  }

  private variableOf(name: string): number {
    const names = this.variables.map((each) => each.name);
    const [first, ...others] = names.includes(name) ? [name] : names.filter((full) => isSameName(name, full));
    if (first === undefined) throw this.unknown('variable', name, shortNames(this.variables));
    if (others.length === 0) return names.indexOf(first);
    throw new AssayError(
      'bad-file',
      `several variables are called ${name}`,
      `Write ${[first, ...others].join(' or ')}.`,
    );
  }

  private selector({ path, type: alias }: Part, key: string): [Part['selectors'][number], QuintType] {
    const type = this.values.resolved(alias);
    if (type.kind === 'fun') {
      const value = this.values.keyFrom(key, type.arg, `the key of ${path}`);
      return [(map) => map.toMap().get(value), type.res];
    }
    if (type.kind === 'list' && /^\d+$/.test(key)) return [(list) => list.toList().get(Number(key)), type.elem];
    const fields = type.kind === 'rec' || type.kind === 'tup' ? fieldsOf(type.fields).fields : undefined;
    const field = fields?.get(key);
    if (field === undefined) {
      const wayOut = fields ? nearestNameHint(key, fields.keys()) : 'Only records, maps, lists and tuples have parts.';
      throw new AssayError('unknown-name', `${path} has no part "${key}"`, wayOut);
    }
    return [(whole) => (type.kind === 'rec' ? whole.toOrderedMap().get(key) : whole.toList().get(Number(key))), field];
  }

  private unknown(what: string, name: string, names: readonly string[]): AssayError {
    const message = `the module ${this.specification.main} has no ${what} "${name}"`;
    return new AssayError('unknown-name', message, nearestNameHint(name, new Set(names)));
  }
}

/** For each variable, the shortest suffix of its qualified name that is unique. */
export function shortNames(variables: readonly Variable[]): string[] {
  return variables.map(({ name }) => {
    const endings = name.split('::').map((_, from, parts) => parts.slice(from).join('::'));
    return endings.findLast((short) => variables.filter((each) => isSameName(short, each.name)).length === 1) ?? name;
  });
}
