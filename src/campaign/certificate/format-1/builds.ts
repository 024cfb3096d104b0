// Older versions of Assay did not keep a certification to one build. The facts of its runs may still show two.
import { basename, join } from 'node:path';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { differsAtAll, shortHash } from '../../../core/kernel/program-hash.js';
import { RunFolder } from '../../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../../results/store/run-record.js';
import type { VerificationFindings } from '../findings.js';
import type { StoredCertificate } from './schema.js';

interface Run {
  readonly facts: RunRecord['facts'];
  readonly options?: Pick<RunOptions, 'systemOptions' | 'nemeses' | 'backend'>;
}

/** The records of those runs that can be read. */
export async function readRunRecords(results: string, ids: readonly string[]): Promise<RunRecord[]> {
  const records: RunRecord[] = [];
  for (const id of ids) {
    const record = await new RunFolder(join(results, basename(id))).readRecord().catch(() => undefined);
    if (record) records.push(record);
  }
  return records;
}

/** Names two builds of the same program among these runs. Options may choose another program, which is no second build. */
export function describeMixedBuilds(runs: readonly Run[]): string | undefined {
  const first = new Map<string, string>();
  for (const { facts, options } of runs) {
    const upgrades = options?.nemeses.filter(({ name }) => name === 'upgrade');
    const byOptions = options && canonicalJson([options.backend, options.systemOptions, upgrades]);
    // In lock-step, the hash also covered the arguments.
    const byName = facts.program?.includes('lock-step') ? undefined : (facts.program ?? facts.image);
    // Each machine gives an image that Assay builds another digest. Its tag tells what it is built from.
    const tag = /^assay-\S+:\w+/.exec(facts.image ?? facts.program ?? '')?.[0];
    const { programHash, librariesHash, imageDigest } = facts;
    for (const [fact, value] of Object.entries(tag ? { image: tag } : { programHash, librariesHash, imageDigest })) {
      for (const key of [byOptions, byName]) {
        if (!key || !value) continue;
        const earlier = getOrAdd(first, `${fact} ${key}`, () => value);
        if (differsAtAll(earlier, value))
          return `${fact} is ${shortHash(earlier)} in some runs, and ${shortHash(value)} in others`;
      }
    }
  }
  return undefined;
}

/** Says if the certificate of an older version is of several builds. */
export async function checkOneBuild(
  { build, versions }: StoredCertificate,
  results: string,
  ids: readonly string[],
  remarks: VerificationFindings,
): Promise<void> {
  if (build && !build.isPartial) return;
  // Without its runs, a certificate still lists their facts.
  const listed = (name: string, fact: string): Run[] =>
    versions[name]?.length === 1
      ? (versions[fact] ?? []).map((value) => ({ facts: { [name]: `${versions[name]}`, [fact]: value } }))
      : [];
  const runs = [
    ...listed('program', 'programHash'),
    ...listed('program', 'librariesHash'),
    ...listed('image', 'imageDigest'),
  ];
  const mixed = describeMixedBuilds([...(await readRunRecords(results, ids)), ...runs]);
  if (mixed)
    remarks.unchecked.push(
      `The certificate mixes builds: ${mixed}. No build had all of its runs, so certify the system again.`,
    );
  else if (versions.program ?? versions.image)
    remarks.leftOut.push(
      'An earlier version of Assay made these runs. It did not record whether the adapter, a jar or a script changed between them.',
    );
}
