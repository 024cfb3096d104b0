import { count } from '../kernel/count.js';
import { AssayError } from '../kernel/errors.js';
import { isObject } from '../kernel/is-object.js';

/** How many traitors a system tolerates. */
export interface Tolerance {
  /** Number of nodes that may lie, such as f of 3f+1. With 0, the system gets no traitors. */
  readonly traitors: number;
  /** Number of nodes that can serve clients without the others, such as 2f+1. Default: all but `traitors`. */
  readonly quorum?: number;
  /**
   * Whether a node that restarts with its disk is correct again. Default: false, so a node that has crashed counts
   * against `traitors`, and may have forgotten its term and its log.
   */
  readonly durable?: boolean;
}

/** The fields of a system that hold its promise. */
export interface ToleranceFields {
  readonly name: string;
  readonly byzantine?: unknown;
  readonly isByzantineOff?: boolean;
}

const FIELDS = ['traitors', 'quorum', 'durable'];

/**
 * What the system promises with these parsed options and this many nodes. Undefined if it tolerates no traitor.
 *
 * @throws AssayError `plugin` if the promise is malformed, `bad-argument` if it does not fit this many nodes
 */
export function toleranceOf(system: ToleranceFields, options: unknown, nodes: number): Required<Tolerance> | undefined {
  const promised = byzantinePromiseOf(system, options, nodes);
  return promised && promised.traitors > 0 ? promised : undefined;
}

/** Like {@link toleranceOf}, but also if the cluster is too small for a traitor. Its quorum holds all the same. */
export function byzantinePromiseOf(
  system: ToleranceFields,
  options: unknown,
  nodes: number,
): Required<Tolerance> | undefined {
  const promised = declaredTolerance(system, options, nodes);
  if (!promised) return undefined;
  const { traitors, quorum = nodes - traitors, durable = false } = promised;
  const misfit = misfitOf(traitors, quorum, nodes);
  if (misfit === undefined) return { traitors, quorum, durable };
  throw new AssayError(
    'bad-argument',
    `the system ${system.name} has a \`byzantine\` field that promises ${misfit}`,
    'Pass another number with --nodes, or write `byzantine` as a function of the options and the number of nodes.',
  );
}

/**
 * The promise as the adapter gives it, whether or not it fits the size.
 *
 * @throws AssayError `plugin` if it is malformed
 */
export function declaredTolerance(system: ToleranceFields, options: unknown, nodes: number): Tolerance | undefined {
  const { name, byzantine } = system;
  const given: unknown = typeof byzantine === 'function' ? byzantine.call(system, options, nodes) : byzantine;
  if (given === undefined || given === null || given === false) return undefined;
  const problem = whyInvalidTolerance(given);
  if (problem === undefined) return given as Tolerance;
  const wayOut = `Write it as { traitors: 1, quorum: 3 }. Its fields are ${FIELDS.join(', ')}.`;
  throw new AssayError('plugin', `the system ${name} has ${problem}`, wayOut);
}

/** Whether the promise may hold for only one size of the cluster, because nothing says which others would do. */
export function isToleranceForOneSize(system: ToleranceFields & { leastNodes?: number }): boolean {
  const { byzantine, isByzantineOff, leastNodes } = system;
  if (!byzantine || isByzantineOff) return false;
  return typeof byzantine !== 'function' || leastNodes === undefined;
}

/** Why this is no {@link Tolerance}: "no `byzantine.traitors`". Undefined if it is one. */
function whyInvalidTolerance(given: unknown): string | undefined {
  if (Array.isArray(given)) return 'a list as `byzantine`';
  if (!isObject(given)) return `${String(given)} as \`byzantine\``;
  const stranger = Object.keys(given).find((field) => !FIELDS.includes(field));
  if (stranger !== undefined) return `an unknown field \`byzantine.${stranger}\``;
  const { traitors, quorum = 1, durable = false } = given as Record<string, unknown>;
  if (traitors === undefined) return 'no `byzantine.traitors`';
  const wrong = (field: string, value: unknown, wanted: string) =>
    `${typeof value === 'string' ? `'${value}'` : value} as \`byzantine.${field}\`, which must be ${wanted}`;
  if (!Number.isInteger(traitors) || Number(traitors) < 0)
    return wrong('traitors', traitors, 'a whole number of at least 0');
  if (!Number.isInteger(quorum) || Number(quorum) < 1) return wrong('quorum', quorum, 'a whole number of at least 1');
  return typeof durable === 'boolean' ? undefined : wrong('durable', durable, 'true or false');
}

/** A promise that no protocol can keep still fits, so that a hunt can refute it. */
function misfitOf(traitors: number, quorum: number, nodes: number): string | undefined {
  const among = `among ${count(nodes, 'node')}`;
  if (traitors > 0 && nodes - traitors < 2)
    return `${count(traitors, 'traitor')} ${among}, which leaves fewer than two honest nodes to compare`;
  if (quorum > nodes) return `a quorum of ${quorum} ${among}`;
  // Such a number was written for a smaller cluster, and so few nodes would be blamed for not serving.
  return 2 * quorum < nodes ? `a quorum of ${quorum} ${among}, which is less than half of the nodes` : undefined;
}
