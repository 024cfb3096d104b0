import { type Catalogue, loadCatalogue, type RunRecord } from 'assay';
import { loadPatched } from '../../src/consensus/patches/load.js';
import { createRaft, DEFAULT_RAFT_OPTIONS } from '../../src/consensus/raft/index.js';
import type { KillHint } from '../../src/core/contracts/mutant.js';
import type { System } from '../../src/core/contracts/system.js';
import { runHint } from './mutants.js';

const catalogue = await loadCatalogue(process.cwd());

/** A file of `src/consensus/raft` without its extension, one of its lines with its indentation, and the replacement. */
export type ChangedLine = readonly [file: string, before: string, after: string];

/** Runs the reference Raft with one line changed, or without a change. */
export function runChanged(
  change: ChangedLine | undefined,
  hint: Omit<KillHint, 'noticedBy'>,
  seed = 1,
): Promise<RunRecord> {
  const mutant = { name: '', summary: '', origin: '', kill: { ...hint, noticedBy: 'trace' } } as const;
  return runHint(change ? withChange(change) : catalogue, 'raft', mutant, seed, 'correct');
}

/** A catalogue whose only system is the reference Raft with one line changed. */
export function withChange([file, before, after]: ChangedLine, more: Partial<System> = {}): Catalogue {
  const patch = `--- src/consensus/raft/${file}.ts\n@@\n-${before}\n+${after}\n`;
  const core = loadPatched({ createRaft }, 'src/consensus/raft/index.ts', patch);
  const raft = catalogue.systems.get('raft') as System;
  const node: System['node'] = {
    kind: 'hosted',
    create: ({ id, nodes, random, options }) =>
      core.createRaft({ id, nodes, random, options: { ...DEFAULT_RAFT_OPTIONS, ...raft.options.parse(options) } }),
  };
  return { ...catalogue, systems: new Map([['raft', { ...raft, node, ...more }]]) };
}
