import { type Command, Option } from 'commander';
import { BACKEND_NAMES } from '../../core/contracts/traits.js';
import { WAITS, type Wait } from '../../core/contracts/waits.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { parseDurationMs } from '../../core/kernel/units.js';
import { parseFileOperation } from '../../core/ports/file-operations.js';
import { isPlace, PLACE_SYNTAX_HELP } from '../../core/ports/places.js';
import { ResultsStore } from '../../results/store/results.js';
import { HEAL_MODES, MAX_PROCESSORS, type RunOptions, SWITCHES } from '../../results/store/run-record.js';
import { type Catalogue, findPlugin, findSystem } from '../../run/catalogue/catalogue.js';
import { DURATION_HELP } from '../../run/catalogue/parse-options.js';
import { ownDefaultsOf, RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { flagName, ownFlagName } from '../../run/record/replay-command.js';
import {
  checkBudgetFlag,
  type LoadFlags,
  loadFlags,
  nodeClientsFlag,
  nodesFlag,
  randomSeed,
  recoveryFlag,
  seedFlag,
  startTimeoutFlag,
} from '../flags/load-flags.js';
import { parsePluginSpecs, parseWorkloads } from '../flags/parse-plugins.js';
import { resultsFlag } from '../flags/results-flag.js';
import { newSystemOptions } from '../flags/system-flags.js';
import { badValueError, choiceFlag, durationFlag, integerFlag } from '../flags/typed-flags.js';
import { verboseFlag } from '../flags/verbose-flag.js';
import { loadPlugins } from '../load-plugins.js';
import { runAndPrint, runUntilConclusive } from '../perform-run.js';
import type { Session } from '../session.js';

interface RunFlags extends LoadFlags {
  readonly backend: string;
  readonly nodes?: number;
  readonly processors?: number;
  readonly workload: string;
  readonly nemesis: string;
  readonly scenario?: string;
  readonly timeLimit: number;
  readonly once?: boolean;
  readonly recovery: number;
  readonly giveUp?: string;
  readonly heal?: RunOptions['heal'];
  readonly audit?: boolean;
  readonly restartCrashed?: boolean;
  readonly mostFaulty?: number;
  readonly holdsThreads?: boolean;
  readonly avoid?: string[];
  readonly triedFiles?: string;
  readonly startTimeout?: number;
  readonly nodeClients?: number;
  readonly checkBudget: number;
  readonly seed?: number;
  readonly turnOff?: string;
  readonly results: string;
}

/** `assay run <system>`: one run, from its options to a verdict and a report. */
export function addRunCommand(program: Command, session: Session): void {
  const command = program
    .command('run <system>')
    .optionsGroup('Cluster:')
    .addOption(
      choiceFlag('backend', 'where the cluster runs', BACKEND_NAMES).default(
        RUN_DEFAULTS.backend,
        'docker for an image, process for a Maelstrom node, otherwise sim',
      ),
    )
    .addOption(nodesFlag())
    .addOption(
      integerFlag('processors', 'CPUs that a Linux program sees in the simulator (default: 1, or 2 with stall:at)', {
        min: 1,
        max: MAX_PROCESSORS,
      }),
    )
    .addOption(startTimeoutFlag('30s'))
    .optionsGroup('Clients:')
    .option(
      '--workload <names>',
      'what the clients do, separated by commas; options follow a colon, as in register:keys=3,reads=0.8,watch',
      RUN_DEFAULTS.workload,
    );
  for (const flag of loadFlags()) command.addOption(flag);
  command
    .addOption(nodeClientsFlag('0'))
    .optionsGroup('Faults:')
    .option(
      '--nemesis <names>',
      'faults to inject, separated by commas, or none; options follow a colon, as in partition:shape=bridge,interval=5s,kill',
      RUN_DEFAULTS.nemeses,
    )
    .option(
      '--scenario <name>',
      'play one scenario or one case of the conformance suite instead of --nemesis; conformance plays all cases',
    )
    .addOption(durationFlag('time-limit', 'duration of load and faults', RUN_DEFAULTS.timeLimitMs))
    .option('--once', 'do not run again if the run has too little evidence, or a busy machine has spoilt it')
    .addOption(recoveryFlag())
    .option('--give-up <waits>', 'end the run as unknown after a wait, such as service=20s; a hunt sets this')
    .addOption(
      choiceFlag(
        'heal',
        'how faults are healed (majority-first heals a majority first, and checks that this majority makes progress alone)',
        HEAL_MODES,
      ),
    )
    .option(
      '--audit',
      'check for data loss: after each episode (a period of faults), read the keys used in that episode from every node',
    )
    .option('--restart-crashed', 'start a node again if it crashes under load')
    .addOption(
      integerFlag('most-faulty', 'maximum number of nodes that crash or are traitors in the whole run', {
        min: 0,
        max: 99,
      }),
    )
    .option(
      '--holds-threads',
      'replay commands set this; without --processors and stall:at, it gives Go programs GOMAXPROCS=2',
    )
    .option(
      '--tried-files <counts>',
      'crashes of earlier runs at each file operation, for at=any-file; a hunt sets this',
    )
    .option(
      '--avoid <place>',
      'keep faults away from a place, such as undone:rename:snap/db; may be repeated',
      withPlace,
    )
    .optionsGroup('Verdict and results:')
    .addOption(checkBudgetFlag())
    .addOption(seedFlag())
    .option(
      '--turn-off <names>',
      "pins-host: show simulated programs this machine's paths; spares-requests: keep the whole load during episodes",
    )
    .addOption(resultsFlag())
    .addOption(verboseFlag('run'))
    .option('--json', "print the run's record as JSON")
    .addHelpOption(new Option('-h, --help', 'show this help'))
    .addHelpText('after', `\n${DURATION_HELP}\n\`assay list nemeses\` and \`assay list workloads\` show their options.`)
    .action(async (systemName: string, flags: RunFlags) => {
      const catalogue = await loadPlugins(session);
      const given = runOptions(systemName, flags, command, catalogue);
      const store = new ResultsStore(flags.results);
      const perform = flags.once ? runAndPrint : runUntilConclusive;
      if (flags.scenario === undefined) session.printJson(await perform(given, { catalogue, store }, session));
      else await performScenario(flags.scenario, given, command, { catalogue, store }, session);
    });
}

function runOptions(systemName: string, flags: RunFlags, command: Command, catalogue: Catalogue): RunOptions {
  const systemOptions = newSystemOptions(command, findPlugin('system', systemName, catalogue.systems));
  const system = findSystem({ system: systemName, systemOptions }, catalogue);
  const own = ownDefaultsOf(system, systemOptions, flags.nodes);
  const chosen = <Flag extends keyof RunFlags>(flag: Flag, ofSystem: RunFlags[Flag] | undefined): RunFlags[Flag] =>
    command.getOptionValueSource(flag) === 'default' ? (ofSystem ?? flags[flag]) : flags[flag];
  const { nodeClients, startTimeout: startTimeoutMs = own.startTimeoutMs } = flags;
  const workload = parseWorkloads(chosen('workload', own.workload));
  return {
    system: system.name,
    systemOptions,
    backend: chosen('backend', own.backend),
    nodes: flags.nodes ?? system.defaultNodes,
    workload: workload.name,
    workloadOptions: workload.options,
    nemeses: parsePluginSpecs('nemesis', flags.nemesis).map((spec) => ({
      ...spec,
      ...(command.getOptionValueSource('nemesis') === 'default' && { ifPossible: true }),
    })),
    timeLimitMs: chosen('timeLimit', own.timeLimitMs),
    recoveryMs: chosen('recovery', own.recoveryMs),
    concurrency: chosen('concurrency', own.concurrency),
    rate: chosen('rate', own.rate),
    operationTimeoutMs: chosen('operationTimeout', own.operationTimeoutMs),
    ...(flags.giveUp !== undefined && { giveUpMs: Object.fromEntries(flags.giveUp.split(',').map(limitedWait)) }),
    ...(flags.heal && { heal: flags.heal }),
    ...(flags.audit && { audits: true }),
    ...(flags.restartCrashed && { restartsCrashed: true }),
    ...(flags.mostFaulty !== undefined && { mostFaulty: flags.mostFaulty }),
    ...(flags.processors && { processors: flags.processors }),
    ...(flags.holdsThreads && { holdsThreads: true }),
    ...(flags.triedFiles && { triedFiles: Object.fromEntries(flags.triedFiles.split(',').map(triedFile)) }),
    ...(flags.avoid && { avoids: flags.avoid }),
    ...(nodeClients && { nodeClients }),
    ...(startTimeoutMs && { startTimeoutMs }),
    checkBudgetMs: flags.checkBudget,
    seed: flags.seed ?? randomSeed(),
    ...Object.fromEntries(flags.turnOff?.split(',').map((name) => [switchNamed(name), false]) ?? []),
  };
}

/** The options that a scenario's run draws, each with the flag that overrides it. */
const FLAG_OF_DRAWN = {
  nodes: 'nodes',
  timeLimitMs: 'timeLimit',
  recoveryMs: 'recovery',
  concurrency: 'concurrency',
  rate: 'rate',
  operationTimeoutMs: 'operationTimeout',
  heal: 'heal',
  mostFaulty: 'mostFaulty',
  processors: 'processors',
  nodeClients: 'nodeClients',
} as const satisfies Partial<Record<keyof RunOptions, keyof RunFlags>>;

async function performScenario(
  name: string,
  given: RunOptions,
  command: Command,
  { catalogue, store }: { readonly catalogue: Catalogue; readonly store: ResultsStore },
  session: Session,
): Promise<void> {
  const isTyped = (flag: keyof RunFlags) => command.getOptionValueSource(flag) === 'cli';
  const { system, systemOptions, backend, startTimeoutMs, checkBudgetMs, seed } = given;
  const withTraitors = isTyped('mostFaulty') ? given.mostFaulty : undefined;
  if (isTyped('nemesis')) {
    throw new AssayError(
      'bad-argument',
      `--${ownFlagName('scenario', catalogue.systems.get(system))} contradicts --nemesis: a scenario chooses the nemeses itself`,
      'Remove one of the two flags.',
    );
  }
  const { casesNamed, drawNamedScenario } = await import('../../campaign/drawing/one-scenario.js');
  const nodes = isTyped('nodes') ? given.nodes : undefined;
  const workload = isTyped('workload') ? { name: given.workload, options: given.workloadOptions } : undefined;
  const givenOptions = { system, systemOptions, backend, nodes, workload, startTimeoutMs, withTraitors };
  const typed = Object.entries(FLAG_OF_DRAWN).flatMap(([option, flag]) =>
    isTyped(flag) ? [[option, given[option as keyof RunOptions]]] : [],
  );
  const withFlags = (drawn: RunOptions): RunOptions => ({
    ...given,
    ...drawn,
    checkBudgetMs,
    ...Object.fromEntries(typed),
  });
  const cases = casesNamed(name, catalogue);
  if (cases.length > 0) {
    const { performCases } = await import('../perform-cases.js');
    await performCases({ cases, givenOptions, seed, withFlags }, { catalogue, store }, session);
  } else {
    const options = withFlags(await drawNamedScenario(name, givenOptions, catalogue, seed));
    session.printJson(await runAndPrint(options, { catalogue, store }, session));
  }
}

function withPlace(text: string, earlier: readonly string[] | undefined): string[] {
  if (isPlace(text)) return [...(earlier ?? []), text];
  throw badValueError('avoid', text, `Write ${PLACE_SYNTAX_HELP}.`);
}

function triedFile(text: string): [operation: string, crashes: number] {
  const [, name = '', crashes] = /^(.*)=(\d{1,9})$/.exec(text) ?? [];
  if (parseFileOperation(name)) return [name, Number(crashes)];
  throw badValueError('tried-files', text, 'Write each operation with its count, as in sync:/assay/data/log=2.');
}

function limitedWait(text: string): [wait: Wait, ms: number] {
  const [, name, duration = ''] = /^(.*)=(.*)$/.exec(text) ?? [];
  const [wait, ms] = [WAITS.find((each) => each === name), parseDurationMs(duration)];
  if (wait && ms) return [wait, ms];
  throw badValueError('give-up', text, `Write one of ${WAITS.join(', ')} with a positive time, as in service=20s.`);
}

function switchNamed(text: string): (typeof SWITCHES)[number] {
  const name = SWITCHES.find((each) => flagName(each) === text);
  if (name) return name;
  throw badValueError('turn-off', text, didYouMean(text, SWITCHES.map(flagName)));
}
