import { checked } from './checked.js';
import { fieldsInWords, jsonWords } from './json-words.js';
import type { TraceMapping } from './mapping.js';
import type { AnyMapping, AnySpecification, DefectOfProtocol, Protocol, Sized } from './protocol.js';
import type { Action, Addressed, Handler, Invariant, Specification, StepInvariant, Words } from './specification.js';
import { SpecificationError } from './specification-error.js';

type Optional<Whole, Name extends PropertyKey> = Omit<Whole, Name> & Partial<Pick<Whole, Name & keyof Whole>>;
type Rules<Kind> = readonly Optional<Kind, 'section' | 'guards'>[];

/** A specification as its author writes it. A rule's `section` and a step's `guards` are optional. */
export interface SpecificationDefinition<Node, Message extends Addressed, Shared>
  extends Partial<
    Omit<
      Specification<Node, Message, Shared>,
      'initial' | 'actions' | 'handlers' | 'invariants' | 'stepInvariants' | 'words'
    >
  > {
  /** The variables of each node at the start. */
  readonly initial: { readonly nodes: readonly Node[]; readonly shared?: Shared };
  readonly actions: Rules<Action<Node, Message, Shared>>;
  readonly handlers?: Rules<Handler<Node, Message>>;
  readonly invariants: Rules<Invariant<Node, Shared>>;
  readonly stepInvariants?: Rules<StepInvariant<Node, Message>>;
  /** Default: the values as JSON. */
  readonly words?: Partial<Words<Node, Message, Shared>>;
}

/**
 * Fills in the defaults of a specification. If `renamed` is absent, no two nodes count as interchangeable, so symmetry
 * reduction has no effect.
 */
export function defineSpecification<Node, Message extends Addressed = never, Shared = null>(
  given: SpecificationDefinition<Node, Message, Shared>,
): Specification<Node, Message, Shared> {
  const { initial, actions = [], handlers = [], invariants = [], stepInvariants = [], words, nodeFields = [] } = given;
  const label = (parameters: unknown): string => fieldsInWords(parameters, nodeFields);
  return {
    name: 'the specification',
    sentOnce: () => false,
    renamed: { node: (node) => node, message: (message) => message, shared: (shared) => shared },
    ...(given.renamed === undefined && { alike: () => false }),
    ...given,
    initial: { ...initial, shared: initial?.shared ?? (null as Shared) },
    actions: actions.map((rule) => ({ section: '', guards: [], ...(rule.choices && { label }), ...rule })),
    handlers: handlers.map((rule) => ({ section: '', guards: [], ...rule })),
    invariants: invariants.map((rule) => ({ section: '', ...rule })),
    stepInvariants: stepInvariants.map((rule) => ({ section: '', ...rule })),
    words: { ...jsonWords(nodeFields), ...words },
  };
}

/**
 * A mapping in which `specification` is optional. It defaults to the protocol's specification for the number of nodes
 * in the trace.
 */
export type MappingDefinition<Node, Message extends Addressed, Shared> = Optional<
  TraceMapping<Node, Message, Shared>,
  'specification'
>;

export interface ProtocolDefinition<
  Node,
  Message extends Addressed,
  Shared,
  Size extends Sized,
  Defect extends string,
> {
  /** Lower case, with hyphens: `two-phase-commit`. */
  readonly name: string;
  /** The default size of the model: `nodes`, and numbers with names of your choice. `--bound NAME=N` changes one. */
  readonly bounds: Size;
  /** The smallest number of nodes. Default: 1. */
  readonly leastNodes?: number;
  /**
   * Bugs that can be switched on in the specification, each with a one-sentence description, to test that the
   * invariants catch them.
   */
  readonly defects?: Readonly<Record<Defect, string | DefectOfProtocol>>;
  specification(bounds: Size, defect: NoInfer<Defect> | undefined): Specification<Node, Message, Shared>;
  /** Needed only if the events of a trace are not the specification's own actions and messages. */
  readonly mapping?:
    | MappingDefinition<Node, Message, Shared>
    | ((nodes: readonly string[]) => MappingDefinition<Node, Message, Shared>);
}

/**
 * Builds the default export of a specification file. Pass the file's path to `assay spec`, or the returned object to an
 * adapter. The protocol's specifications throw a {@link SpecificationError} if they are malformed, or if a step mutates
 * a value.
 */
export function defineProtocol<
  Node,
  Message extends Addressed,
  Shared,
  Size extends Sized,
  Defect extends string = never,
>(given: ProtocolDefinition<Node, Message, Shared, Size, Defect>): Protocol<Size> {
  const { name, bounds, leastNodes = 1, defects = {}, mapping } = given;
  if (typeof name !== 'string' || name === '') throw new SpecificationError('defineProtocol needs a name');
  if (!(Number.isInteger(bounds?.nodes) && bounds.nodes > 0)) {
    throw new SpecificationError('defineProtocol needs bounds with a number of nodes, such as { nodes: 3 }');
  }
  if (typeof given.specification !== 'function') {
    throw new SpecificationError('defineProtocol needs specification: (bounds) => defineSpecification({ … })');
  }
  const specification = (size: Size, defect?: string): AnySpecification =>
    checked(given.specification(size, defect as Defect | undefined) as AnySpecification, name, size.nodes);
  const described = Object.entries<string | DefectOfProtocol>(defects).map(([defect, what]) => [
    defect,
    typeof what === 'string' ? { statement: what } : what,
  ]);
  return {
    features: {},
    defects: Object.fromEntries(described),
    leastNodes,
    defaults: bounds,
    others: [],
    specification,
    mapping(nodes) {
      const own = (typeof mapping === 'function' ? mapping(nodes) : mapping) as Partial<AnyMapping> | undefined;
      return {
        ...own,
        specification: own?.specification
          ? checked(own.specification, name, nodes.length)
          : specification({ ...bounds, nodes: nodes.length }),
      };
    },
  };
}
