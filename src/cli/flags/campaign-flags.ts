import { type Command, Option } from 'commander';
import { AssayError } from '../../core/kernel/errors.js';
import type { Shard } from '../../results/store/campaign-record.js';
import { type KnownFailures, readKnownFailures } from '../../results/store/known-failures.js';
import { seedFlag } from './load-flags.js';
import { parsePluginSpec, parseWorkloads } from './parse-plugins.js';
import { resultsFlag } from './results-flag.js';
import { badValueError, durationFlag, integerFlag } from './typed-flags.js';
import { verboseFlag } from './verbose-flag.js';

export interface CampaignFlags {
  readonly budget?: number;
  readonly jobs?: number;
  readonly failFast?: boolean;
  readonly shard?: Shard;
  readonly resume?: string;
  readonly seed?: number;
  readonly known?: KnownFailures;
  /** Hunts only. */
  readonly changedSince?: string;
  readonly bugs?: string;
  readonly results: string;
}

/**
 * Adds the flags that every campaign has.
 *
 * @param noun what the command makes: `hunt`
 * @param ofBudget extra text for the help of `--budget`
 */
export function addCampaignFlags(command: Command, noun: string, ofBudget = ''): Command {
  return command
    .optionsGroup('Time and machines:')
    .addOption(
      durationFlag(
        'budget',
        `time limit for the command. Finishing a Docker run, or shrinking new bugs with --bugs, may take extra time${ofBudget}`,
      ),
    )
    .option('--fail-fast', 'start no further run after the first violation')
    .addOption(
      integerFlag(
        'jobs',
        'maximum number of concurrent runs (default: one per core in the simulator; for processes and servers, as many as the machine can handle)',
        { min: 1, max: 256 },
      ),
    )
    .addOption(shardFlag())
    .option(
      `--resume <${noun}>`,
      `continue an earlier ${noun} (its id, its folder or latest) with its original options`,
    )
    .optionsGroup('Results:')
    .addOption(seedFlag())
    .addOption(resultsFlag())
    .addOption(verboseFlag('campaign'))
    .option('--json', `print the ${noun}'s record as JSON`)
    .addHelpOption(new Option('-h, --help', 'show this help'));
}

/** `--workload` of a certification. */
export function workloadFlag(): Option {
  return new Option(
    '--workload <name>',
    'use this workload in every run, such as register:keys=3 (default: all workloads that the system can run; lin-kv for a Maelstrom node)',
  ).argParser((text) => parsePluginSpec('workload', text));
}

/** `--workload` of a hunt, which takes several. */
export function workloadsFlag(): Option {
  return new Option(
    '--workload <names>',
    'use these workloads in every run, such as register:keys=3,watch (default: all workloads that the system can run; lin-kv for a Maelstrom node)',
  ).argParser(parseWorkloads);
}

/** `--known` of a certification or a search. */
export function knownFailuresFlag(): Option {
  return new Option(
    '--known <file>',
    'a file of known failures, which are counted but do not change the exit code',
  ).argParser(readKnownFailures);
}

/** `--bugs` of a certification or a hunt. */
export function bugsFlag(): Option {
  return new Option(
    '--bugs <folder>',
    'store each bug in this folder, replay the stored bugs first, and report each as new, open, fixed or returned',
  );
}

/** `--confirm-fix` of a replay or a proof. */
export function confirmFixFlag(): Option {
  return new Option('--confirm-fix', 'accept a change of the configuration as the fix');
}

function shardFlag(): Option {
  return new Option(
    '--shard <part>',
    'run only one part of the campaign, such as 3/8 for the third of eight; `assay merge` joins the parts',
  ).argParser((text) => {
    const [, index = 0, of = 0] = (/^(\d{1,5})\/(\d{1,5})$/.exec(text) ?? []).map(Number);
    if (index < 1 || index > of)
      throw badValueError('shard', text, "Pass the shard's number and the number of shards: 3/8");
    return { index, of };
  });
}

/** @throws AssayError `bad-argument` for a new shard without `--seed`, or without another flag that it needs */
export function requireSameShards({ shard, resume, seed }: CampaignFlags, others: Record<string, unknown> = {}): void {
  const needed = { seed, ...others };
  if (!shard || resume !== undefined || !Object.values(needed).includes(undefined)) return;
  const flags = Object.keys(needed).map((name) => `--${name}`);
  throw new AssayError(
    'bad-argument',
    `--shard needs ${flags.join(' and ')}`,
    `Pass the same seed to every shard, so that all shards plan the same campaign: --seed 7${'backend' in others ? ' --backend sim' : ''}`,
  );
}

/** Flags that are allowed with `--resume`. All other settings come from the campaign's record. */
const WITH_RESUME: ReadonlySet<string> = new Set([
  'resume',
  'budget',
  'jobs',
  'failFast',
  'signKey',
  'results',
  'json',
  'verbose',
]);

/** @throws AssayError `bad-argument` for the command's argument, or for a flag that would change a resumed campaign */
export function refuseOtherFlags(command: Command, argument: string | undefined): void {
  const other = command.options.find((option) => {
    const name = option.attributeName();
    return command.getOptionValueSource(name) === 'cli' && !WITH_RESUME.has(name);
  });
  const refused = other?.long ?? argument;
  if (refused === undefined) return;
  throw new AssayError(
    'bad-argument',
    `${refused} cannot be combined with --resume`,
    'A resumed campaign keeps its system and its options.',
  );
}
