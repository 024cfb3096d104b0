// Keeps a certification to one build and one adapter: in its runs, when it is resumed, and when its shards are merged.
import { join } from 'node:path';
import type { CodeHashes } from '../../backends/build/build.js';
import { enumerated } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { differsAtAll } from '../../core/kernel/program-hash.js';
import { type CampaignRecord, storedRunsOf } from '../../results/store/campaign-record.js';
import { deleteResult } from '../../results/store/clean-results.js';
import type { ResultsStore } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { TestedBuild } from '../../results/store/tested.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';
import { planRun } from '../../run/plan/plan-run.js';
import { WHOLE_PROGRAM_PREFIX } from './current-build.js';
import { describeMixedBuilds, readRunRecords } from './format-1/builds.js';

const RULE = 'A certificate is of one build and one adapter.';
const MOST_NAMES = 4;

/** A finished run, with the parts that it has loaded. */
interface BuiltRun extends Pick<RunRecord, 'verdict'> {
  readonly builds?: readonly CodeHashes[];
  readonly runId?: string | undefined;
  readonly exampleId?: string;
}

/**
 * Adds the parts that a run has loaded to those of its certification.
 *
 * @throws AssayError `bad-argument` if one has changed. The run must not be counted then.
 */
export function addRunToBuild(record: CampaignRecord, run: BuiltRun, store: ResultsStore): void {
  const parts = { ...record.build?.parts };
  for (const build of run.builds ?? []) {
    const changed = changesBetween(parts, build);
    Object.assign(parts, build);
    if (!changed) continue;
    const id = run.runId ?? run.exampleId;
    if (id && run.verdict !== 'invalid') deleteResult(store, id);
    const found =
      id && run.verdict === 'invalid' ? `. After that change, a run found a violation: ${join(store.path, id)}` : '';
    throw new AssayError(
      'bad-argument',
      `${changed} changed during the certification${found}`,
      `${RULE} Undo the change and run \`assay certify --resume ${record.id}\`, or begin again: ${record.command}`,
    );
  }
  if (record.build) record.build.parts = parts;
}

/** @throws AssayError `bad-argument` unless the campaign has so far tested this build */
export async function resumedBuild(
  record: CampaignRecord,
  now: CodeHashes,
  results: string,
  catalogue: Catalogue,
): Promise<TestedBuild> {
  const { build, id, command } = record;
  const changed = build ? changesBetween(build.parts, now) : await changeSinceRuns(record, results, catalogue);
  if (!changed) return { ...(build ?? { isPartial: true }), parts: { ...build?.parts, ...now } };
  throw new AssayError(
    'bad-argument',
    `${id} cannot continue: ${changed} changed since it began`,
    `${RULE} Undo the change, or begin again: ${command}`,
  );
}

/** @throws AssayError `bad-argument` unless the shards have tested one build */
export async function mergedBuild(
  shards: readonly { readonly results: string; readonly path: string; readonly campaign: CampaignRecord }[],
): Promise<TestedBuild | undefined> {
  const refusal = (what: string): AssayError =>
    new AssayError(
      'bad-argument',
      `the shards have tested different builds: ${what}`,
      `${RULE} Build once, and give every shard the same files.`,
    );
  const builds = shards.flatMap(({ path, campaign: { build } }) => (build ? { path, ...build } : []));
  for (const [at, one] of builds.entries()) {
    for (const other of builds.slice(at + 1)) {
      const changed = changesBetween(one.parts, other.parts);
      if (changed) throw refusal(`${one.path} and ${other.path} differ in ${changed}`);
    }
  }
  const isPartial = builds.length < shards.length || builds.some((build) => build.isPartial);
  if (isPartial) {
    const records: RunRecord[] = [];
    for (const { results, campaign } of shards)
      records.push(...(await readRunRecords(results, storedRunsOf(campaign))));
    const mixed = describeMixedBuilds(records);
    if (mixed) throw refusal(mixed);
  }
  if (builds.length === 0) return undefined;
  return { parts: Object.assign({}, ...builds.map(({ parts }) => parts)), ...(isPartial && { isPartial }) };
}

/** Names the parts that both have, with different hashes. Empty if there is none. */
function changesBetween(before: CodeHashes, now: CodeHashes): string {
  const all = Object.keys(now).filter((name) => Object.hasOwn(before, name) && before[name] !== now[name]);
  const single = all.filter((name) => !name.startsWith(WHOLE_PROGRAM_PREFIX));
  const names = single.length > 0 ? single : all;
  if (names.length === 0) return '';
  return enumerated(
    names.length > MOST_NAMES ? [...names.slice(0, MOST_NAMES), `${names.length - MOST_NAMES} more`] : names,
  );
}

/** The campaign of an older version has a hash only in its stored runs. */
async function changeSinceRuns(record: CampaignRecord, results: string, catalogue: Catalogue): Promise<string> {
  const records = await readRunRecords(results, storedRunsOf(record));
  for (const [stored, options] of new Map(records.map(({ facts, options }) => [facts.programHash, options]))) {
    if (stored === undefined) continue;
    const { backend, system, systemOptions } = await planRun(options, catalogue);
    if (differsAtAll(stored, await backend.programHash?.({ system, systemOptions, onProgress: () => {} })))
      return 'the program';
  }
  return '';
}
