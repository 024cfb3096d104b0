// Hunts generated mutants for `SupervisedHunter`, which ends this process if one of them hangs.
import { once } from 'node:events';
import type { RunSummary } from '../../../src/campaign/run-summary.js';
import { loadCatalogue } from '../../../src/catalogue/catalogue.js';
import { PBFT_MUTANTS } from '../../../src/consensus/mutants/pbft.js';
import { RAFT_MUTANTS } from '../../../src/consensus/mutants/raft.js';
import type { Mutant } from '../../../src/contracts/mutant.js';
import { hash53 } from '../../../src/kernel/hash.js';
import { type Effort, Hunter, type Search } from '../catalogue/hunter.js';
import type { Generated } from './mutants.js';

/** The first message to this process. Each later one is a {@link Search}. */
export type Planted = readonly Pick<Generated, 'id' | 'system' | 'change' | 'patch'>[];

export type Report =
  | { readonly kind: 'ready' }
  | {
      readonly kind: 'run';
      readonly effort: Effort;
      readonly isInvalid: boolean;
      /** Hashes of the run's options, without the mutant, and of how it went. */
      readonly options: number;
      readonly course: number;
    }
  | { readonly kind: 'end'; readonly effort: Effort };

function report(message: Report): void {
  process.send?.(message);
}

function reportRun({ options, verdict, durationUs, counts, situations }: RunSummary, effort: Effort): void {
  const hashOf = (value: object) =>
    hash53(JSON.stringify(value, (key, each) => (key === 'mutant' || key === 'bugEffects' ? undefined : each)));
  const course = hashOf({ verdict, durationUs, counts, situations });
  report({ kind: 'run', effort, isInvalid: verdict === 'invalid', options: hashOf(options), course });
}

const [planted] = (await once(process, 'message')) as [Planted];
// The systems read these lists when they are loaded. So a generated mutant runs exactly as a known bug does.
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
