import type { KeyObject } from 'node:crypto';
import type { Command } from 'commander';
import { certify, resumeCampaign } from '../../campaign/strategies/certify/certify.js';
import type { CertifyOptions } from '../../campaign/strategies/certify/options.js';
import { backendForVariedRuns, PROFILES, type ProfileName } from '../../campaign/strategies/certify/profiles.js';
import { nodeTraitsOf, usualBackendsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { limitV8Optimizer } from '../../core/modules/v8-flags.js';
import type { Calibration } from '../../results/store/calibration.js';
import {
  type CampaignRecord,
  LOAD_OPTIONS,
  type LoadOption,
  type UnavailableBackend,
} from '../../results/store/campaign-record.js';
import { openCampaign } from '../../results/store/open-campaign.js';
import { ResultsStore } from '../../results/store/results.js';
import type { ChosenWorkload } from '../../results/store/strategy-states.js';
import { type Catalogue, findPlugin, originOf, traitsOf } from '../../run/catalogue/catalogue.js';
import { catalogueFor } from '../../run/catalogue/overridden-plugins.js';
import { DURATION_HELP } from '../../run/catalogue/parse-options.js';
import { ownDefaultsOf } from '../../run/plan/defaults.js';
import { whyNotRunnable } from '../../run/plan/unsupported-faults.js';
import { calibrationFlag, noteUnusedServerFlags } from '../flags/calibration-flag.js';
import {
  addCampaignFlags,
  bugsFlag,
  type CampaignFlags,
  knownFailuresFlag,
  refuseOtherFlags,
  requireSameShards,
  workloadFlag,
} from '../flags/campaign-flags.js';
import { noteUnusedKey, signKeyFlag } from '../flags/key-flags.js';
import {
  checkBudgetFlag,
  type LoadFlags,
  loadFlags,
  nodeClientsFlag,
  nodesFlag,
  randomSeed,
  recoveryFlag,
  startTimeoutFlag,
} from '../flags/load-flags.js';
import { newSystemOptions } from '../flags/system-flags.js';
import { choiceFlag, integerFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { performCampaign } from '../perform-campaign.js';
import type { Session } from '../session.js';

interface CertifyFlags extends LoadFlags, CampaignFlags {
  readonly profile: ProfileName;
  readonly backend?: string;
  readonly nodes?: number;
  readonly workload?: ChosenWorkload;
  readonly plugins?: readonly string[];
  readonly variedRuns?: number;
  readonly recovery: number;
  readonly calibration?: Calibration;
  readonly startTimeout?: number;
  readonly nodeClients?: number;
  readonly checkBudget: number;
  readonly signKey?: KeyObject;
}

/** `assay certify <system>`: many runs with different workloads, faults and seeds, and one verdict over all. */
export function addCertifyCommand(program: Command, session: Session): void {
  const command = program
    .command('certify [system]')
    // Show the system as required in the usage line: it is optional only with `--resume`.
    .usage('[options] <system>')
    .optionsGroup('Runs:')
    .addOption(choiceFlag('profile', 'how much evidence the certificate needs', PROFILES).default('quick'))
    .option(
      '--backend <names>',
      'where the clusters run: sim, docker, process, or a list such as sim,docker (default: the backends available here; to simulate an image or a Maelstrom node, pass sim)',
    )
    .option(
      '--plugins <names>',
      'which of your own workloads, nemeses and scenarios to include: names separated by commas, none or all (default: all)',
      (text) => text.split(',').map((name) => name.trim()),
    )
    .addOption(
      integerFlag(
        'varied-runs',
        'number of short randomized runs; for a simulated server, the number of episodes (default: set by the profile)',
        { min: 0, max: 20_000 },
      ),
    )
    .addOption(nodesFlag())
    .addOption(workloadFlag());
  for (const flag of loadFlags()) command.addOption(flag);
  command.addOption(recoveryFlag()).addOption(checkBudgetFlag());
  command
    .addOption(calibrationFlag())
    .addOption(startTimeoutFlag('derived from the measured start time'))
    .addOption(nodeClientsFlag('6 in Docker'));
  addCampaignFlags(command, 'campaign', '. The report lists the runs that were skipped')
    .addOption(knownFailuresFlag())
    .addOption(bugsFlag())
    .addOption(signKeyFlag())
    .addHelpText('after', `\n${DURATION_HELP}`)
    .action(async (systemName: string | undefined, flags: CertifyFlags) => {
      const { resume, signKey } = flags;
      if (resume !== undefined) refuseOtherFlags(command, systemName);
      const store = new ResultsStore(flags.results);
      const earlier = resume === undefined ? undefined : (await openCampaign(store, resume, 'certify')).record;
      const catalogue = await loadPlugins(
        session,
        async (all) => (earlier ? catalogueFor(earlier.id, earlier.usersPlugins, all) : all),
        flags.plugins?.includes('all') ? undefined : flags.plugins,
      );
      const given = resume === undefined ? await optionsOf(systemName, flags, command, catalogue, session) : undefined;
      // The quick profile ends before the usual inlining has paid for itself.
      if ((given ?? earlier)?.profile === 'quick') limitV8Optimizer('smaller');
      const campaign = await performCampaign(
        { session, command, catalogue, system: (given ?? earlier)?.system, earlier, documentOf: (record) => record },
        (environment) =>
          given
            ? certify(given, { ...environment, signKey })
            : resumeCampaign(resume ?? '', { ...environment, signKey }),
      );
      noteUnusedFlags(flags, campaign.record, catalogue, session);
      noteUnusedKey(signKey, campaign, session);
    });
}

function noteUnusedFlags(flags: CertifyFlags, record: CampaignRecord, catalogue: Catalogue, session: Session): void {
  const { workloads, nemeses } = catalogue;
  noteUnusedServerFlags(flags, record, catalogue, session);
  if (flags.variedRuns && !hasVariedRuns(record.backends))
    session.noteUnused('--varied-runs', 'a certification has no randomized runs in Docker');
  for (const name of flags.plugins ?? []) {
    const plugins = [workloads.get(name), nemeses.get(name)].filter((plugin) => plugin !== undefined);
    if (plugins.length > 0 && plugins.every((plugin) => originOf(plugin) === 'assay')) {
      session.noteUnused(`${name} in --plugins`, 'all built-in workloads and nemeses are always included');
    }
  }
}

function hasVariedRuns(backends: readonly string[]): boolean {
  return backendForVariedRuns(backends) !== undefined;
}

async function optionsOf(
  systemName: string | undefined,
  flags: CertifyFlags,
  command: Command,
  catalogue: Catalogue,
  session: Session,
): Promise<CertifyOptions> {
  if (systemName === undefined) {
    throw new AssayError(
      'bad-argument',
      'certify needs an argument: the system to test',
      '`assay list` shows all systems.',
    );
  }
  const system = findPlugin('system', systemName, catalogue.systems);
  // Shards need an explicit `--backend` if the system supports several, because machines may differ in their usable
  // backends.
  requireSameShards(flags, nodeTraitsOf(system).backends.length > 1 ? { backend: flags.backend } : {});
  const { backends, unavailable } = flags.backend
    ? { backends: namedBackends(flags.backend, catalogue), unavailable: [] }
    : await usableBackends(system, newSystemOptions(command, system), catalogue, session);
  const seed = flags.seed ?? randomSeed();
  const isDefault = (name: LoadOption) => command.getOptionValueSource(name.replace(/Ms$/, '')) === 'default';
  const own = ownDefaultsOf(system, newSystemOptions(command, system), flags.nodes);
  const load = (name: LoadOption, value: number) => (isDefault(name) ? (own[name] ?? value) : value);
  const options: CertifyOptions = {
    system: system.name,
    systemOptions: newSystemOptions(command, system),
    profile: flags.profile,
    backends,
    ...(unavailable.length > 0 && { unavailable }),
    seed,
    ...(flags.nodes !== undefined && { nodes: flags.nodes }),
    ...(flags.workload && { onlyWorkload: flags.workload }),
    concurrency: load('concurrency', flags.concurrency),
    rate: load('rate', flags.rate),
    operationTimeoutMs: load('operationTimeoutMs', flags.operationTimeout),
    recoveryMs: load('recoveryMs', flags.recovery),
    checkBudgetMs: flags.checkBudget,
    plugins: flags.plugins,
    variedRuns: flags.variedRuns,
    drawnLoad: LOAD_OPTIONS.filter(isDefault),
    calibration: flags.calibration,
    startTimeoutMs: flags.startTimeout,
    nodeClients: flags.nodeClients,
  };
  session.note(`Certifying ${system.name} in ${backends.join(' and ')}, profile ${flags.profile}, seed ${seed}`);
  return options;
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

/** The backends that usually run such a system on this machine. One that is missing here is reported and left out. */
async function usableBackends(
  system: System,
  given: Readonly<Record<string, string>>,
  catalogue: Catalogue,
  session: Session,
): Promise<{ backends: string[]; unavailable: UnavailableBackend[] }> {
  const missing: UnavailableBackend[] = [];
  const usual = usualBackendsOf(system, given);
  const names: string[] = [];
  let lastWayOut: string | undefined;
  for (const backend of catalogue.backends.values()) {
    const { program, image } = nodeTraitsOf(system);
    const isOnRequest = program !== undefined || (image !== undefined && traitsOf(backend.name, catalogue).virtualTime);
    if (isOnRequest && !usual.includes(backend.name)) continue;
    if (whyNotRunnable(await backend.abilities(system)) !== undefined) continue;
    const unavailable = await backend.unavailable();
    if (unavailable === undefined) names.push(backend.name);
    else {
      lastWayOut = unavailable.wayOut;
      missing.push({ backend: backend.name, reason: unavailable.reason });
      session.note(`Not using ${backend.name}: ${unavailable.reason}. ${unavailable.wayOut}`);
    }
  }
  if (names.length > 0) return { backends: names, unavailable: missing };
  throw new AssayError('no-engine', `no backend on this machine can run ${system.name}`, lastWayOut);
}
