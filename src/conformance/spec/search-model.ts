import type { AnySpecification, Protocol, Sized } from '../../../spec/protocol.js';
import { explore } from '../../../spec/search/explore.js';
import type { Findings } from '../../../spec/search/findings.js';
import { simulate } from '../../../spec/search/simulate.js';
import { SpecificationError } from '../../../spec/specification-error.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { Random } from '../../core/kernel/random.js';
import { violationStory } from './violation-story.js';

export const NO_STEP_MESSAGE = 'no step leaves the initial state, so only that state was checked';

export interface ModelOptions<Size> {
  /** The bounds that differ from the protocol's defaults. */
  readonly bounds?: Partial<Size>;
  /** One of the protocol's defects. */
  readonly defect?: string;
}

export interface SearchedModel extends Findings {
  /** Actions and handlers that were never enabled, and so not tested. */
  readonly neverHappened: readonly string[];
  /** The verdict in words, with the steps of a counterexample: for the message of a failed test. */
  readonly report: string;
}

/**
 * Explores every state of a bounded model, as `assay spec check` does. A counterexample is a shortest one.
 *
 * @param options.maxStates the search ends as `unknown` after about this many states. Default: a million.
 * @throws SpecificationError for a mistake in the specification; AssayError for an unknown bound or defect
 */
export function checkModel<Size extends Sized>(
  protocol: Protocol<Size>,
  options: ModelOptions<Size> & { readonly symmetry?: boolean; readonly maxStates?: number } = {},
): SearchedModel {
  const { symmetry = false, maxStates = 1_000_000 } = options;
  const specification = specificationFor(protocol, options);
  const found = explore(specification, { symmetry, maxStates });
  const states = count(found.distinct, 'state');
  const otherwise =
    found.verdict === 'valid'
      ? `The invariants hold in all ${states}.`
      : `No invariant is violated in the first ${states}. Raise maxStates, or lower the bounds.`;
  return reported(specification, found, 'A shortest path', otherwise);
}

/**
 * Takes random walks through a bounded model, as `assay spec simulate` does: by default 1,000 of 100 steps, with seed 1.
 *
 * @throws as {@link checkModel}
 */
export function simulateModel<Size extends Sized>(
  protocol: Protocol<Size>,
  options: ModelOptions<Size> & { readonly walks?: number; readonly steps?: number; readonly seed?: number } = {},
): SearchedModel {
  const { walks = 1000, steps = 100, seed = 1 } = options;
  if (!(walks >= 1 && steps >= 1)) throw new AssayError('bad-argument', 'walks and steps must be at least 1');
  const specification = specificationFor(protocol, options);
  const random = new Random(seed).fork('walks');
  const found = simulate(specification, { walks, steps, random: () => random.float() });
  return reported(specification, found, 'The path', `No invariant was violated in ${count(walks, 'random walk')}.`);
}

/** Throws if the specification has no invariants, because a search would then always pass. */
export function requireInvariants({ name, invariants, stepInvariants }: AnySpecification): void {
  if (invariants.length + stepInvariants.length > 0) return;
  throw new SpecificationError(`${name} has no invariants, so a search has nothing to check`);
}

function specificationFor<Size extends Sized>(
  protocol: Protocol<Size>,
  { bounds = {}, defect }: ModelOptions<Size>,
): AnySpecification {
  const mustKnow = (what: string, name: string, known: readonly string[]): void => {
    if (known.includes(name)) return;
    throw new AssayError('unknown-name', `the protocol has no ${what} "${name}"; it has ${known.join(', ') || 'none'}`);
  };
  const given = Object.entries(bounds).filter(([, value]) => value !== undefined);
  for (const [name] of given) mustKnow('bound', name, [...Object.keys(protocol.defaults), ...protocol.others]);
  if (defect !== undefined) mustKnow('defect', defect, Object.keys(protocol.defects));
  const specification = protocol.specification({ ...protocol.defaults, ...Object.fromEntries(given) }, defect);
  requireInvariants(specification);
  return specification;
}

function reported(specification: AnySpecification, found: Findings, path: string, otherwise: string): SearchedModel {
  const neverHappened = found.coverage.filter(({ generated }) => generated === 0).map(({ name }) => name);
  const report =
    violationStory(specification, found.violation, path).join('\n').trim() ||
    (found.isStuck ? `The verdict is unknown: ${NO_STEP_MESSAGE}.` : otherwise);
  return { ...found, neverHappened, report };
}
