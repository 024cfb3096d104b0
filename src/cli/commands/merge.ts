import type { KeyObject } from 'node:crypto';
import type { Command } from 'commander';
import { mergeShards } from '../../campaign/strategies/merge-shards.js';
import { ResultsStore } from '../../results/store/results.js';
import { exitCodeOfCampaign } from '../exit-codes.js';
import { noteUnusedKey, signKeyFlag } from '../flags/key-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { verboseFlag } from '../flags/verbose-flag.js';
import { printCampaign } from '../output/print-campaign.js';
import { withProgressIfSlow } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface MergeFlags {
  readonly results: string;
  readonly signKey?: KeyObject;
  readonly bugs?: string;
}

/** `assay merge <folder...>`: joins the shards of a campaign. */
export function addMergeCommand(program: Command, session: Session): void {
  program
    .command('merge <folder...>')
    .option('--bugs <folder>', 'the folder of bugs to update (default: the --bugs folder of the shards)')
    .addOption(signKeyFlag())
    .addOption(resultsFlag())
    .addOption(verboseFlag('campaign'))
    .option('--json', "print the whole campaign's record as JSON")
    .addHelpText(
      'after',
      `
Assay looks for shards in each folder and its subfolders, and copies their runs to --results.`,
    )
    .action(async (folders: readonly string[], flags: MergeFlags) => {
      const store = new ResultsStore(flags.results);
      const merged = await withProgressIfSlow(session, 'merging the shards', () =>
        mergeShards(folders, store, flags.signKey, flags.bugs),
      );
      const { record, missing } = merged;
      printCampaign(merged, session, { verbose: session.verbose });
      if (missing.length > 0)
        session.note(`These shards are not in the folders that you named: ${missing.join(', ')} of ${merged.shards}`);
      for (const folder of merged.withoutShards) session.noteUnused(folder, 'it has no shard of a campaign');
      noteUnusedKey(flags.signKey, merged, session);
      if (merged.error !== undefined) session.noteError(merged.error);
      session.printJson(record);
      session.exitCode = exitCodeOfCampaign(record, merged.error);
    });
}
