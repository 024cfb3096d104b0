import type { QuintEx } from '@informalsystems/quint/dist/src/ir/quintIr.js';
import type { LookupDefinition, LookupTable } from '@informalsystems/quint/dist/src/names/base.js';
import { getOrAdd } from '../../core/kernel/maps.js';

/** Static analysis of expressions: what they do in every state, judging by their syntax. */
export class StaticAnalysis {
  private readonly actions = new Map<bigint, boolean>();
  private readonly calls = new Map<string, readonly QuintEx[]>();

  constructor(private readonly table: LookupTable) {}

  /** Whether the expression assigns a variable or has a `nondet`. */
  isAction(ex: QuintEx): boolean {
    return getOrAdd(this.actions, ex.id, () => {
      const isItself =
        (ex.kind === 'app' && ex.opcode === 'assign') || (ex.kind === 'let' && ex.opdef.qualifier === 'nondet');
      return isItself || this.partsOf(ex).some((part) => this.isAction(part));
    });
  }

  /**
   * Whether the expression is false only when one of its inner conditions is. That condition is then the more specific
   * cause to report.
   */
  passesOn(ex: QuintEx): boolean {
    if (this.isAction(ex) || (ex.kind === 'app' && ['and', 'actionAll'].includes(ex.opcode))) return true;
    const body = this.bodyOf(ex);
    return body !== undefined && this.passesOn(body);
  }

  /** Ids of the variables to which `ex` always assigns the `nondet` variable `pick`, as in `x' = pick`. */
  assignedTo(pick: bigint, ex: QuintEx): bigint[] {
    if (ex.kind === 'let') return this.assignedTo(pick, ex.expr);
    if (ex.kind !== 'app') return [];
    if (ex.opcode === 'actionAll') return ex.args.flatMap((conjunct) => this.assignedTo(pick, conjunct));
    if (ex.opcode !== 'assign') return [];
    const [variable, value] = ex.args.map(({ id }) => this.table.get(id)?.id);
    return variable !== undefined && value === pick ? [variable] : [];
  }

  /**
   * The calls of an action within `ex` and the definitions that it uses. A call is listed once for each path that leads
   * to it.
   */
  callsOf(action: LookupDefinition, ex: QuintEx): readonly QuintEx[] {
    const key = `${action.id} ${ex.id}`;
    const calls =
      this.calls.get(key) ??
      (this.table.get(ex.id)?.id === action.id ? [ex] : this.partsOf(ex).flatMap((part) => this.callsOf(action, part)));
    this.calls.set(key, calls);
    return calls;
  }

  /**
   * If all these calls pass the `nondet` variable `pick` directly as an argument, in the same position, returns that
   * position.
   */
  argumentFor(pick: bigint, calls: readonly QuintEx[]): number | undefined {
    const [index = -1, ...others] = calls.map((call) =>
      call.kind === 'app' ? call.args.findIndex(({ id }) => this.table.get(id)?.id === pick) : -1,
    );
    return index >= 0 && others.every((other) => other === index) ? index : undefined;
  }

  private partsOf(ex: QuintEx): QuintEx[] {
    const body = this.bodyOf(ex);
    return [...(ex.kind === 'app' ? ex.args : []), ...(body ? [body] : [])];
  }

  /** The body of a `let` or a lambda, or of the definition that a name or a call refers to. */
  private bodyOf(ex: QuintEx): QuintEx | undefined {
    if (ex.kind === 'let' || ex.kind === 'lambda') return ex.expr;
    const definition = this.table.get(ex.id);
    return definition?.kind === 'def' && definition.qualifier !== 'nondet' ? definition.expr : undefined;
  }
}
