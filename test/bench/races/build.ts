import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildRelease } from '../../../src/backends/releases/build-release.js';
import { WORKING_TREE } from '../measure-program.js';
import type { Edit, Race } from './race.js';

export type Variant = 'unplanted' | 'planted' | 'widened';

const PROGRAMS = join(WORKING_TREE, 'src/systems/programs');

/** In Rust, the sleeps begin after two seconds, so that a node can start. */
const STORES = {
  ratis: {
    library: { package: 'org.apache.ratis:ratis-server', release: '3.3.0' },
    sources: 'src/main/java/kv',
    // The library's own linearizable reads can be stale.
    flags: ['--reads', 'log'],
    sleep: 'java.util.concurrent.locks.LockSupport.parkNanos(100_000_000);',
  },
  openraft: {
    library: { package: 'openraft', release: '0.9.26' },
    sources: 'src',
    flags: [],
    sleep: `static FIRST: std::sync::OnceLock<std::time::Instant> = std::sync::OnceLock::new();
      if FIRST.get_or_init(std::time::Instant::now).elapsed().as_secs() >= 2 {
          tokio::time::sleep(std::time::Duration::from_millis(100)).await;
      }`,
  },
} as const;

/**
 * The texts of the files that the variant changes, by their names.
 *
 * @throws Error if an edit no longer fits the store
 */
export function editedFiles({ name, system, edits }: Race, variant: Variant): Map<string, string> {
  const { sources, sleep } = STORES[system];
  const files = new Map<string, string>();
  const wanted: readonly Edit[] = variant === 'unplanted' ? [] : edits;
  for (const [file, from, to] of wanted) {
    const parts = (files.get(file) ?? readFileSync(join(PROGRAMS, system, sources, file), 'utf8')).split(from);
    if (parts.length !== 2)
      throw new Error(`${name} needs ${JSON.stringify(from)} exactly once in ${file}. Adapt its edits to the store.`);
    files.set(file, parts.join(variant === 'widened' ? to.replace('// window', sleep) : to));
  }
  return files;
}

/** Builds the store into Assay's cache, and returns the arguments of `run` or `hunt` that choose it. */
export async function buildStore(race: Race, variant: Variant): Promise<string[]> {
  const { library, sources, flags } = STORES[race.system];
  const scratch = mkdtempSync(join(tmpdir(), 'assay-races-'));
  try {
    const folder = join(scratch, race.system);
    cpSync(join(PROGRAMS, race.system), folder, { recursive: true });
    for (const [file, text] of editedFiles(race, variant)) writeFileSync(join(folder, sources, file), text);
    return [race.system, '--backend', 'sim', '--bin', await buildRelease({ ...library, folder }), ...flags];
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
