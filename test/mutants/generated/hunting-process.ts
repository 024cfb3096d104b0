// Hunts generated mutants for `SupervisedHunter`, which ends this process if one of them hangs.
import { once } from 'node:events';
import type { RunSummary } from '../../../src/campaign/runs/run-summary.js';
import { PBFT_MUTANTS } from '../../../src/consensus/mutants/pbft.js';
import { RAFT_MUTANTS } from '../../../src/consensus/mutants/raft.js';
import type { Mutant } from '../../../src/core/contracts/mutant.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { type Effort, Hunter, type Search } from '../catalogue/hunter.js';
import type { Generated } from './mutants.js';

/** The first message to this process. Each later one is a {@link Search}. */
export type Planted = readonly Pick<Generated, 'id' | 'system' | 'change' | 'patch'>[];

export type Report =
  | { readonly kind: 'ready' }
  | { readonly kind: 'run'; readonly effort: Effort; readonly isInvalid: boolean }
  | { readonly kind: 'end'; readonly effort: Effort };

function report(message: Report): void {
  process.send?.(message);
}

function reportRun({ verdict }: RunSummary, effort: Effort): void {
  report({ kind: 'run', effort, isInvalid: verdict === 'invalid' });
}

const [planted] = (await once(process, 'message')) as [Planted];
// Add the generated mutants to the lists of known bugs before the systems load them, so that both kinds run in the same
// way.
for (const { id, system, change, patch } of planted) {
  const known: readonly Mutant[] = { raft: RAFT_MUTANTS, pbft: PBFT_MUTANTS }[system];
  const kill = { nemesis: 'none', noticedBy: 'history' } as const;
  (known as Mutant[]).push({ name: id, summary: change, origin: 'generated', patch, kill });
}
const hunter = new Hunter(await loadCatalogue(undefined), 0);
process.on('message', async (search: Search) =>
  report({ kind: 'end', effort: await hunter.search(search, reportRun) }),
);
process.on('disconnect', () => process.exit());
report({ kind: 'ready' });
