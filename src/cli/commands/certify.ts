import type { KeyObject } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { defaultJobs } from '../../campaign/pool/default-jobs.js';
import {
  type Campaign,
  type CertifyEnvironment,
  type CertifyOptions,
  certify,
  resumeCampaign,
} from '../../campaign/strategies/matrix/certify.js';
import { PROFILES, type ProfileName } from '../../campaign/strategies/matrix/profiles.js';
import { type Catalogue, find, originOf } from '../../catalogue/catalogue.js';
import { didYouMean } from '../../catalogue/did-you-mean.js';
import { catalogueFor } from '../../catalogue/namesakes.js';
import { DURATION_HELP } from '../../catalogue/parse-options.js';
import { AssayError } from '../../kernel/errors.js';
import { whyNotRunnable } from '../../run/unsupported-faults.js';
import { LOAD_OPTIONS, type Shard } from '../../store/campaign-record.js';
import { openCampaign } from '../../store/open-campaign.js';
import { ResultsStore } from '../../store/results.js';
import { causeNameOf, STOPPED } from '../../verdict/findings.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { noteUnusedKey, signKeyFlag } from '../flags/key-flags.js';
import {
  checkBudgetFlag,
  type LoadFlags,
  loadFlags,
  nodesFlag,
  randomSeed,
  recoveryFlag,
  seedFlag,
} from '../flags/load-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { givenSystemOptions } from '../flags/system-flags.js';
import { badValue, choiceFlag, durationFlag, integerFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { printCampaign } from '../output/print-campaign.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface CertifyFlags extends LoadFlags {
  readonly profile: ProfileName;
  readonly backend?: string;
  readonly nodes?: number;
  readonly plugins?: readonly string[];
  readonly variedRuns?: number;
  readonly recovery: number;
  readonly checkBudget: number;
  readonly seed?: number;
  readonly budget?: number;
  readonly jobs?: number;
  readonly shard?: Shard;
  readonly resume?: string;
  readonly signKey?: KeyObject;
  readonly results: string;
}

/** `assay certify <system>`: many runs with different workloads, faults and seeds, and one verdict over all. */
export function addCertify(program: Command, session: Session): void {
  const command = program
    .command('certify [system]')
    // Only `--resume` needs no system.
    .usage('[options] <system>')
    .description(
      'run a system many times with different workloads and faults, and give one verdict; writes JSON, HTML and JUnit',
    )
    .optionsGroup('Runs:')
    .addOption(choiceFlag('profile', 'how many runs, and what they must reach', PROFILES).default('quick'))
    .option('--backend <names>', 'sim, docker or sim,docker (default: every backend that is usable here)')
    .option(
      '--plugins <names>',
      'only these workloads and nemeses of the working folder join: a,b, none or all (default: all)',
      (text) => text.split(',').map((name) => name.trim()),
    )
    .addOption(
      integerFlag(
        'varied-runs',
        "number of short simulated runs with drawn options, clients and faults (default: the profile's)",
        { min: 0, max: 20_000 },
      ),
    )
    .addOption(nodesFlag());
  for (const flag of loadFlags()) command.addOption(flag);
  command
    .addOption(recoveryFlag())
    .optionsGroup('Time and machines:')
    .addOption(durationFlag('budget', 'start no run that would end later than this; the report names those left out'))
    .addOption(
      integerFlag('jobs', 'number of simulated runs at a time (default: the number of cores)', { min: 1, max: 256 }),
    )
    .addOption(shardFlag())
    .option('--resume <campaign>', 'continue a campaign (its id, its folder or latest) with its own options')
    .optionsGroup('Verdict and results:')
    .addOption(checkBudgetFlag())
    .addOption(seedFlag())
    .addOption(signKeyFlag())
    .addOption(resultsFlag())
    .option('--json', "print the campaign's record as JSON")
    .addHelpOption(new Option('-h, --help', 'show this help'))
    .addHelpText('after', `\n${DURATION_HELP}\n\n${EXAMPLES}`)
    .action(async (systemName: string | undefined, flags: CertifyFlags) => {
      const store = new ResultsStore(flags.results);
      const { resume } = flags;
      if (resume !== undefined) refuseOtherFlags(command, systemName);
      const catalogue = await loadPlugins(
        session,
        async (all) => {
          if (resume === undefined) return all;
          const { record } = await openCampaign(store, resume);
          return catalogueFor(record.id, record.usersPlugins, all);
        },
        flags.plugins?.includes('all') ? undefined : flags.plugins,
      );
      const given = resume === undefined ? await optionsOf(systemName, flags, command, catalogue, session) : undefined;
      const failures: unknown[] = [];
      const seen = new Set<string>();
      const campaign = await withProgress(session, (signal, view) => {
        const environment: CertifyEnvironment = {
          catalogue,
          store,
          signal,
          shard: flags.shard,
          budgetMs: flags.budget,
          jobs: flags.jobs ?? defaultJobs(),
          signKey: flags.signKey,
          onProgress: (progress, { number, of, title }) => view.update(progress, `${number} of ${of} ${title} · `),
          onRun: (run, title) => {
            if (run.error) failures.push(run.error);
            const cause = `${run.verdict}: ${causeNameOf(run) ?? STOPPED}`;
            // Only the first run with a cause: the summary counts the others.
            if (run.verdict === 'valid' || seen.has(cause)) return;
            seen.add(cause);
            view.clear();
            session.note(`${cause} in ${title}`);
          },
        };
        return given ? certify(given, environment) : resumeCampaign(resume ?? '', environment);
      });
      printCampaign(campaign, session);
      const { record } = campaign;
      noteUnusedFlags(flags, campaign, catalogue, command, session);
      session.printJson(record);
      const stopped = record.finished ? undefined : 'stopped';
      session.exitCode = exitCodeOfRun({ verdict: record.verdict, error: failures[0] ?? stopped });
    });
}

function noteUnusedFlags(
  flags: CertifyFlags,
  campaign: Campaign,
  { workloads, nemeses }: Catalogue,
  command: Command,
  session: Session,
): void {
  if (!campaign.record.backends.includes('sim')) {
    if (flags.variedRuns) session.noteUnused('--varied-runs', 'only the simulator makes varied runs');
    if ((flags.jobs ?? 1) > 1) session.noteUnused('--jobs', 'a run in Docker runs alone');
  }
  for (const name of flags.plugins ?? []) {
    const plugins = [workloads.get(name), nemeses.get(name)].filter((plugin) => plugin !== undefined);
    if (plugins.length > 0 && plugins.every((plugin) => originOf(plugin) === 'assay')) {
      session.noteUnused(`${name} in --plugins`, 'all built-in workloads and nemeses join anyway');
    }
  }
  if (command.getOptionValueSource('results') === 'cli' && dirname(campaign.folder) !== resolve(flags.results)) {
    session.noteUnused('--results', 'the runs of a resumed campaign are stored next to it');
  }
  noteUnusedKey(flags.signKey, campaign, session);
}

const EXAMPLES = `Examples:
  npx assay certify raft --profile standard --budget 30m
  npx assay certify raft --backend sim --seed 7 --shard 3/8    (join the shards with \`assay merge\`)
  npx assay certify --resume latest`;

async function optionsOf(
  systemName: string | undefined,
  flags: CertifyFlags,
  command: Command,
  catalogue: Catalogue,
  session: Session,
): Promise<CertifyOptions> {
  if (systemName === undefined) {
    throw new AssayError('bad-argument', 'the name of a system is missing', '`assay list` shows all systems.');
  }
  const system = find('system', systemName, catalogue.systems);
  if (flags.shard && (flags.seed === undefined || flags.backend === undefined)) {
    throw new AssayError(
      'bad-argument',
      '--shard needs --seed and --backend',
      'Give every shard the same, so that all plan the same campaign: --seed 7 --backend sim',
    );
  }
  const backends = flags.backend
    ? namedBackends(flags.backend, catalogue)
    : await usableBackends(systemName, catalogue, session);
  const seed = flags.seed ?? randomSeed();
  const options: CertifyOptions = {
    system: system.name,
    systemOptions: givenSystemOptions(command, system),
    profile: flags.profile,
    backends,
    seed,
    ...(flags.nodes !== undefined && { nodes: flags.nodes }),
    concurrency: flags.concurrency,
    rate: flags.rate,
    operationTimeoutMs: flags.operationTimeout,
    recoveryMs: flags.recovery,
    checkBudgetMs: flags.checkBudget,
    plugins: flags.plugins,
    variedRuns: flags.variedRuns,
    drawnLoad: LOAD_OPTIONS.filter(
      (name) => backends.includes('sim') && command.getOptionValueSource(name.replace(/Ms$/, '')) === 'default',
    ),
  };
  session.note(`Certifying ${system.name} in ${backends.join(' and ')}, profile ${flags.profile}, seed ${seed}`);
  return options;
}

/** Flags that a resumed campaign may have. Its record has all others. */
const WITH_RESUME: ReadonlySet<string> = new Set(['resume', 'budget', 'jobs', 'signKey', 'results', 'json']);

function refuseOtherFlags(command: Command, system: string | undefined): void {
  const other = command.options.find((option) => {
    const name = option.attributeName();
    return command.getOptionValueSource(name) === 'cli' && !WITH_RESUME.has(name);
  });
  const refused = other?.long ?? system;
  if (refused === undefined) return;
  throw new AssayError(
    'bad-argument',
    `${refused} cannot be combined with --resume`,
    'A resumed campaign keeps its system and its options.',
  );
}

function shardFlag(): Option {
  return new Option('--shard <part>', 'only a part of the runs, such as 3/8: the third of eight').argParser((text) => {
    const [, index = 0, of = 0] = (/^(\d{1,5})\/(\d{1,5})$/.exec(text) ?? []).map(Number);
    if (index < 1 || index > of) throw badValue('shard', text, 'Give the number of the part and of all parts: 3/8');
    return { index, of };
  });
}

function namedBackends(text: string, catalogue: Catalogue): string[] {
  const names = text.split(',').map((name) => name.trim());
  for (const name of names) {
    if (!catalogue.backends.has(name)) {
      throw new AssayError(
        'bad-argument',
        `--backend cannot be "${name}"`,
        didYouMean(name, catalogue.backends.keys()),
      );
    }
  }
  return [...new Set(names)];
}

/** Every backend that can run the system on this machine. One that is missing here is reported and left out. */
async function usableBackends(systemName: string, catalogue: Catalogue, session: Session): Promise<string[]> {
  const system = find('system', systemName, catalogue.systems);
  const names: string[] = [];
  let lastWayOut: string | undefined;
  for (const backend of catalogue.backends.values()) {
    if (whyNotRunnable(await backend.abilities(system)) !== undefined) continue;
    const unavailable = await backend.unavailable();
    if (unavailable === undefined) names.push(backend.name);
    else {
      lastWayOut = unavailable.wayOut;
      session.note(`Not using ${backend.name}: ${unavailable.reason}. ${unavailable.wayOut}`);
    }
  }
  if (names.length > 0) return names;
  throw new AssayError('no-engine', `no backend on this machine can run ${systemName}`, lastWayOut);
}
