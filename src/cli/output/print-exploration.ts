import type { AnySpecification } from '../../../spec/protocol.js';
import type { ActionCoverage } from '../../../spec/search/findings.js';
import { nodeName } from '../../../spec/specification.js';
import type { ModelCheckResult } from '../../conformance/model-checker/check-specification.js';
import type { BoundedModelId } from '../../conformance/model-checker/model.js';
import type { RandomWalkResult } from '../../conformance/model-checker/simulate-specification.js';
import { NO_STEP_MESSAGE } from '../../conformance/spec/search-model.js';
import { count, grouped } from '../../core/kernel/count.js';
import { colours } from '../../results/report/terminal-colours.js';

/**
 * Describes a model: "raft with 3 nodes, terms up to 2, 1 value, no restarts, features reads + leases, 2 reads, defect
 * double-vote".
 */
export function modelInWords({ protocol, bounds, defect, file }: BoundedModelId): string {
  if (file !== undefined) {
    const { nodes, ...others } = bounds;
    const named = Object.entries({ ...others, ...(defect !== undefined && { defect }) }).map((each) => each.join(' '));
    return [`${protocol} with ${count(nodes, 'node')}`, ...named].join(', ');
  }
  const { nodes, traitors, terms, views, log, restarts, features = [], reads, retries, ticks } = bounds;
  const { members, changes, sequences, interval, window } = bounds;
  const said = <Value>(value: Value | undefined, inWords: (value: Value) => string) =>
    value === undefined ? [] : [inWords(value)];
  return [
    `${protocol} with ${count(nodes, 'node')}`,
    ...said(traitors, traitorsInWords),
    ...said(terms, (term) => (term === 1 ? 'term 1 only' : `terms up to ${term}`)),
    ...said(views, (view) => (view === 0 ? 'view 0 only' : `views up to ${view}`)),
    log === 0 ? 'no values' : count(log, 'value'),
    ...said(restarts, (times) => (times === 0 ? 'no restarts' : count(times, 'restart'))),
    ...(features.length === 0 ? [] : [`${features.length === 1 ? 'feature' : 'features'} ${features.join(' + ')}`]),
    ...said(reads, (reads) => count(reads, 'read')),
    ...said(retries, (times) => count(times, 'retry', 'retries')),
    ...said(ticks, (ticks) => `clocks up to ${ticks}`),
    ...said(members, (members) => `${count(members, 'node')} in the initial configuration`),
    ...said(changes, (times) => (times === 0 ? 'no membership changes' : count(times, 'membership change'))),
    ...said(sequences, (sequence) => `sequence numbers up to ${sequence}`),
    ...said(interval, (every) => `a checkpoint every ${count(every, 'sequence number')}`),
    ...said(window, (wide) => `a log window of ${wide}`),
    ...said(defect, (name) => `defect ${name}`),
  ].join(', ');
}

function traitorsInWords(traitors: readonly number[]): string {
  if (traitors.length === 0) return 'no traitors';
  return `${traitors.map(nodeName).join(' and ')} ${traitors.length === 1 ? 'as traitor' : 'as traitors'}`;
}

export function explorationSummary(
  specification: AnySpecification,
  { verdict, violation, endedBy, isStuck }: Pick<ModelCheckResult, 'verdict' | 'violation' | 'endedBy' | 'isStuck'>,
): string {
  if (isStuck) return NO_STEP_MESSAGE;
  switch (verdict) {
    case 'valid': {
      const rules = specification.invariants.length + specification.stepInvariants.length;
      return `${rules === 1 ? 'the invariant holds' : `all ${rules} invariants hold`} in every reachable state`;
    }
    case 'invalid':
      return `${violation?.rule} is violated`;
    case 'unknown': {
      const limit = {
        timeout: '--timeout',
        'max-states': '--max-states',
        signal: 'the user',
      };
      return `${limit[endedBy ?? 'signal']} ended the exploration before all states were explored; no invariant was violated so far`;
    }
  }
}

export function simulationSummary({ verdict, violation, walks, isStuck }: RandomWalkResult): string {
  if (isStuck) return NO_STEP_MESSAGE;
  switch (verdict) {
    case 'valid':
      return `no invariant was violated in ${count(walks, 'random walk')}; other walks may still find a violation`;
    case 'invalid':
      return `${violation?.rule} is violated in walk ${grouped(walks)}`;
    case 'unknown':
      return `the simulation ended after ${count(walks, 'random walk')}; no invariant was violated so far`;
  }
}

/** How often each action happened. An action that never happened was not tested. */
export function coverageTable(specification: AnySpecification, coverage: readonly ActionCoverage[]): string[] {
  const sections = new Map(
    [...specification.actions, ...specification.handlers].map(({ name, section }) => [name, section]),
  );
  const width = Math.max('action'.length, ...coverage.map(({ name }) => name.length));
  const never = actionsNeverTaken(coverage);
  return [
    colours.dim(
      `${'action'.padEnd(width)}  ${'steps'.padStart(12)}  ${'new states'.padStart(12)}${[...sections.values()].some(Boolean) ? '  section' : ''}`,
    ),
    ...coverage.map(({ name, generated, distinct }) => {
      const figures = `${grouped(generated).padStart(12)}  ${grouped(distinct).padStart(12)}`;
      return `${name.padEnd(width)}  ${figures}  ${sections.get(name)}`.trimEnd();
    }),
    ...(never.length === 0 ? [] : ['', colours.yellow(`Never happened: ${never.join(', ')}.`)]),
  ];
}

export function actionsNeverTaken(coverage: readonly ActionCoverage[]): string[] {
  return coverage.filter(({ generated }) => generated === 0).map(({ name }) => name);
}

/** Dummy values for the fields of the progress line that only runs of a cluster have. */
export const EMPTY_PROGRESS = {
  phase: 'checking',
  elapsedUs: 0,
  totalUs: 0,
  ok: 0,
  fail: 0,
  info: 0,
  faults: [],
} as const;

/** The progress line of a breadth-first search. */
export function searchProgress({ depth, distinct, open }: Readonly<Record<'depth' | 'distinct' | 'open', number>>) {
  return {
    ...EMPTY_PROGRESS,
    text: `level ${depth}, ${count(distinct, 'distinct state')}, ${count(open, 'unexplored state')}`,
  };
}
