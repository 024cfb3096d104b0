import type { TraceMapping } from './mapping.js';
import type { Addressed, Specification } from './specification.js';

export type AnySpecification = Specification<unknown, Addressed, unknown>;
export type AnyMapping = TraceMapping<unknown, Addressed, unknown>;

/**
 * The size of a bounded model. Each protocol uses some of these bounds; most have a default.
 */
export interface Bounds {
  readonly nodes: number;
  /** Number of values that clients request, each once. */
  readonly log: number;
  /** The highest term; the first is 1. */
  readonly terms?: number;
  /** Total number of restarts. */
  readonly restarts?: number;
  /** Optional features of the protocol to model. */
  readonly features?: readonly string[];
  /** Number of reads, for features with reads. */
  readonly reads?: number;
  /** Number of times that clients repeat a request, for features with retries. */
  readonly retries?: number;
  /** Highest value of the clocks, for features with clocks. */
  readonly ticks?: number;
  /** Number of nodes in the initial configuration, for features that change it. */
  readonly members?: number;
  /** Number of nodes that are added or removed, for features that change the configuration. */
  readonly changes?: number;
  /** The highest view; the first is 0. */
  readonly views?: number;
  /** The nodes that are traitors, starting at 0. */
  readonly traitors?: readonly number[];
  /** The highest sequence number. */
  readonly sequences?: number;
  /** Number of sequence numbers between checkpoints. */
  readonly interval?: number;
  /** Distance between the watermarks. */
  readonly window?: number;
}

/** A bug that can be switched on in a specification, to test that its invariants catch it. */
export interface DefectOfProtocol {
  /** Describes the bug. */
  readonly statement: string;
  /**
   * `of` is the feature that has the defect, and `with` is another feature that the defect needs. Both are absent for a
   * defect in the protocol's core.
   */
  readonly of?: string;
  readonly with?: string;
}

/** The one bound that every protocol has. */
export interface Sized {
  readonly nodes: number;
}

/**
 * A protocol's specification for any bounds, and how traces are checked against it. A user's file builds one with
 * `defineProtocol` and exports it as default. Built-in protocols do so in `spec/NAME/protocol.ts`, where commands find
 * them by name.
 */
export interface Protocol<Size extends Sized = Bounds> {
  /** Optional parts of the model, by name. */
  readonly features: Readonly<Record<string, { readonly statement: string }>>;
  readonly defects: Readonly<Record<string, DefectOfProtocol>>;
  /** The smallest number of nodes. */
  readonly leastNodes: number;
  /** The bounds that a model has by default. */
  readonly defaults: Size;
  /** The names of further bounds that a user can set. Their defaults are derived from the bounds in `defaults`. */
  readonly others: readonly (keyof Size & string)[];
  /** @param defect one of {@link defects} */
  specification(bounds: Size, defect?: string): AnySpecification;
  /**
   * How a trace of these nodes is checked. Default: against the specification for that number of nodes, with no custom
   * mapping.
   */
  mapping?(nodes: readonly string[]): AnyMapping;
}

// biome-ignore lint/suspicious/noExplicitAny: each protocol has its own bounds
export type AnyProtocol = Protocol<any>;

/** The mapping that checks a trace of these nodes against a protocol. Its specification takes the protocol's name. */
export function mappingOf(protocol: AnyProtocol, nodes: readonly string[]): AnyMapping {
  return (
    protocol.mapping?.(nodes) ?? {
      specification: protocol.specification({ ...protocol.defaults, nodes: nodes.length }),
    }
  );
}

/** Leaves out undefined bounds, so that the specification uses its defaults. */
export function present<Name extends string>(bounds: Record<Name, number | undefined>): Partial<Record<Name, number>> {
  return Object.fromEntries(Object.entries(bounds).filter(([, value]) => value !== undefined)) as Partial<
    Record<Name, number>
  >;
}
