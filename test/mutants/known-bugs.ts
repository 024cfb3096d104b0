import { readFileSync, writeFileSync } from 'node:fs';
import { loadCatalogue, type RunRecord } from 'assay';
import { expect, it } from 'vitest';
import type { KillHint, Mutant } from '../../src/core/contracts/mutant.js';
import { checkerOf, HINT_LOAD_MS, runHint, violated } from '../support/mutants.js';
import { IS_NIGHTLY } from '../support/nightly.js';

/** A seed, how long the load lasts, and its rate if that is not the hint's. */
type Attempt = readonly [seed: number, loadMs: number, rate?: number];

const SEEDS = 5;
const LIGHT_RATE = 25;

/** What `UPDATE=1` tries, before the runs of a bug's hint. A load must outlast PBFT's timeout of a second. */
const SHORT_ATTEMPTS = [1100, 3000, 9000].flatMap((loadMs) => [1, 2, 3].map((seed): Attempt => [seed, loadMs]));

export const catalogue = await loadCatalogue(process.cwd());

interface Expectations<M> {
  /** The number of runs at night, also if the first shows the bug. Default: 1. */
  readonly leastSeeds?: number;
  /** Further expectations of the runs that were performed. */
  readonly expectOf?: (mutant: M, records: readonly RunRecord[]) => void;
}

/**
 * Defines a test for each bug: the checker that its hint names must notice it.
 *
 * Except at night, the first run is the short one from `short-runs/`, which is known to show the bug. If it no longer
 * does, the runs of the hint follow. `UPDATE=1` searches for the short runs again.
 */
export function itNoticesEach<M extends Mutant>(
  title: string,
  system: string,
  mutants: readonly M[],
  { leastSeeds = 1, expectOf }: Expectations<M> = {},
): void {
  const file = new URL(`short-runs/${system}.json`, import.meta.url);
  const shortRuns: Record<string, Attempt> = JSON.parse(readFileSync(file, 'utf8'));

  function perform(mutant: M, [seed, timeLimitMs, rate]: Attempt): Promise<RunRecord> {
    return runHint(catalogue, system, withLoad(mutant, { timeLimitMs, ...(rate && { rate }) }), seed);
  }

  async function update(mutant: M, isNoticed: (record: RunRecord) => boolean): Promise<void> {
    const short = SHORT_ATTEMPTS.filter(([, loadMs]) => loadMs < loadMsOf(mutant));
    const light = short.map(([seed, loadMs]): Attempt => [seed, loadMs, LIGHT_RATE]);
    for (const attempt of [...light, ...short, ...attemptsOf(mutant)]) {
      const record = await perform(mutant, attempt);
      if (!isNoticed(record)) continue;
      expectOf?.(mutant, [record]);
      shortRuns[mutant.name] = attempt;
      const lines = mutants.flatMap(({ name }) =>
        shortRuns[name] ? `  "${name}": [${shortRuns[name].join(', ')}]` : [],
      );
      return writeFileSync(file, `{\n${lines.join(',\n')}\n}\n`);
    }
    expect.fail('no run shows the bug');
  }

  async function test(mutant: M): Promise<void> {
    const checker = checkerOf(system, mutant.kill.noticedBy);
    const isNoticed = (record: RunRecord) => violated(record).includes(checker);
    if (process.env.UPDATE === '1') return await update(mutant, isNoticed);
    const known = IS_NIGHTLY ? undefined : shortRuns[mutant.name];
    const records: RunRecord[] = [];
    for (const attempt of [...(known ? [known] : []), ...attemptsOf(mutant)]) {
      if (records.some(isNoticed) && (!IS_NIGHTLY || records.length >= leastSeeds)) break;
      records.push(await perform(mutant, attempt));
    }
    expect(records.flatMap(violated)).toContain(checker);
    expectOf?.(mutant, records);
  }

  it.each(mutants)(title, test);
}

/** Expects that no run ended with an error of the harness. */
export function expectNoErrors(_mutant: Mutant, records: readonly RunRecord[]): void {
  expect(records.flatMap(({ error }) => error ?? [])).toEqual([]);
}

/** Performs the first run of the hint. Except at night, it has the same faults but a light load. */
export function runLightly(system: string, mutant: Mutant, correct?: 'correct'): Promise<RunRecord> {
  return runHint(catalogue, system, IS_NIGHTLY ? mutant : withLoad(mutant, { rate: LIGHT_RATE }), 1, correct);
}

function withLoad(mutant: Mutant, load: KillHint['load']): Mutant {
  return { ...mutant, kill: { ...mutant.kill, load: { ...mutant.kill.load, ...load } } };
}

function loadMsOf({ kill }: Mutant): number {
  return kill.load?.timeLimitMs ?? HINT_LOAD_MS;
}

function attemptsOf(mutant: Mutant): Attempt[] {
  return Array.from({ length: mutant.kill.seeds ?? SEEDS }, (_, index) => [index + 1, loadMsOf(mutant)]);
}
