import type { Command } from 'commander';
import { scenarioArgument } from '../../campaign/drawing/one-scenario.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { groupBy } from '../../core/kernel/maps.js';
import { colours } from '../../results/report/terminal-colours.js';
import { hangingIndent, namesWithin, wrap } from '../../results/report/wrap.js';
import { DURATION_HELP } from '../../run/catalogue/parse-options.js';
import { flagName } from '../../run/record/replay-command.js';
import { formatOption, formatValue, MAX_INLINE_CHOICES, type OptionDescription } from '../describe-options.js';
import { EXIT } from '../exit-codes.js';
import { type NemesisSupport, type PluginEntry, type PluginInventory, takeInventory } from '../inventory.js';
import { loadPlugins } from '../load-plugins.js';
import { COLUMNS } from '../output/screen.js';
import type { Session } from '../session.js';

interface Kind {
  /** What such things are for, and how to choose one. */
  readonly use: string;
  names(inventory: PluginInventory): readonly string[];
  details(inventory: PluginInventory): string[];
}

const namesOf = (entries: readonly { readonly name: string }[]): string[] => entries.map(({ name }) => name);

const KINDS: Readonly<Record<string, Kind>> = {
  systems: {
    use: 'what Assay can test: `assay hunt NAME`',
    names: ({ systems }) => namesOf(systems),
    details: systemLines,
  },
  workloads: {
    use: 'what the clients do: `--workload NAME`',
    names: ({ workloads }) => namesOf(workloads),
    details: workloadLines,
  },
  nemeses: {
    use: 'which faults to inject: `--nemesis NAME`',
    names: ({ nemeses }) => namesOf(nemeses),
    details: nemesisLines,
  },
  scenarios: {
    use: 'scripts of faults: `assay run SYSTEM --scenario NAME`',
    names: ({ scenarios, builtInScenarios }) => [
      ...new Set([...namesOf(scenarios), ...builtInScenarios.map(scenarioArgument)]),
    ],
    details: scenarioLines,
  },
  cases: {
    use: 'the conformance suite for Raft: `--scenario conformance`',
    names: ({ cases }) => namesOf(cases),
    details: caseLines,
  },
  backends: {
    use: 'where the cluster runs: `--backend NAME`',
    names: ({ backends }) => backends.map(({ name, usable }) => (usable ? name : `${name} (not usable here)`)),
    details: backendLines,
  },
};

/** The overview has at most so many lines of names for a kind, which keeps it within two screens. */
const MOST_LINES_OF_NAMES = 5;

/** `assay list [kind]`: the names of systems, workloads, nemeses, scenarios and backends, or all about one kind. */
export function addListCommand(program: Command, session: Session): void {
  program
    .command('list')
    .argument('[kind]', `what to show in detail: ${Object.keys(KINDS).join(', ')}`)
    .option('--verbose', 'show all kinds in detail')
    .option('--json', 'print all kinds in detail, as JSON')
    .action(async (name: string | undefined, { verbose }: { readonly verbose?: boolean }) => {
      const kinds = name === undefined ? Object.values(KINDS) : [kindNamed(name)];
      const inventory = await takeInventory(await loadPlugins(session));
      const details = () => [...kinds.flatMap((kind) => [...kind.details(inventory), '']), DURATION_HELP];
      session.print((name !== undefined || verbose ? details() : overview(inventory)).join('\n'));
      session.printJson(inventory);
      // A broken plugin makes the list incomplete, so the command fails.
      if (inventory.broken.length > 0) session.exitCode = EXIT.badArguments;
    });
}

/** Also takes the singular. @throws AssayError `bad-argument` */
function kindNamed(name: string): Kind {
  const plural = name === 'nemesis' ? 'nemeses' : name.replace(/s?$/, 's');
  const [, kind] = Object.entries(KINDS).find(([each]) => each === plural) ?? [];
  if (kind) return kind;
  throw new AssayError('bad-argument', `\`assay list\` has no kind "${name}"`, didYouMean(name, Object.keys(KINDS)));
}

function overview(inventory: PluginInventory): string[] {
  return [
    ...Object.entries(KINDS).flatMap(([kind, { use, names }]) => [
      `${colours.bold(kind)} (${names(inventory).length}), ${use}`,
      nameLines(names(inventory)),
      '',
    ]),
    wrap(
      '`assay list KIND`, such as `assay list nemeses`, describes each of a kind, with its options and what each backend supports. `assay docs NAME` explains one.',
      COLUMNS,
    ),
  ];
}

function nameLines(names: readonly string[]): string {
  for (let room = MOST_LINES_OF_NAMES * COLUMNS; ; room -= COLUMNS / 4) {
    const lines = hangingIndent('  ', namesWithin(names, room), COLUMNS);
    if (lines.split('\n').length <= MOST_LINES_OF_NAMES || room <= COLUMNS) return lines;
  }
}

function systemLines({ systems }: PluginInventory): string[] {
  return [
    colours.bold('Systems'),
    ...systems.flatMap((system) => [
      heading(system),
      ...optionLines(system.options, (option) => `--${flagName(option.name)} ${formatValue(option)}`),
      ...Object.entries(system.excludedFrom).map(([backend, reason]) => `    does not run in ${backend}: ${reason}`),
    ]),
  ];
}

function workloadLines({ workloads, systems }: PluginInventory): string[] {
  const lines = [colours.bold('Workloads')];
  for (const workload of workloads) {
    lines.push(heading(workload));
    lines.push(...optionLines(workload.options, formatOption));
    lines.push(
      `    for ${workload.systems.join(', ') || 'no system: none offers all the operations that this workload needs'}`,
    );
  }
  for (const { name, ownWorkloads = [] } of systems) {
    if (ownWorkloads.length > 0) lines.push('', colours.bold(`Workloads of ${name}`));
    for (const workload of ownWorkloads) lines.push(heading(workload), ...optionLines(workload.options, formatOption));
  }
  return lines;
}

function nemesisLines({ nemeses, scheduleOptions, backends }: PluginInventory): string[] {
  return [
    `${colours.bold('Nemeses')}, which all have these options:`,
    ...optionLines(scheduleOptions, formatOption),
    ...nemeses.flatMap((nemesis) => [
      heading(nemesis),
      ...optionLines(nemesis.options, formatOption),
      ...backends.flatMap(({ name }) =>
        supportLines(
          name,
          nemesis.support.filter(({ backend }) => backend === name),
        ),
      ),
    ]),
  ];
}

function scenarioLines({ scenarios, builtInScenarios }: PluginInventory): string[] {
  const builtIn = `built in: ${builtInScenarios.map(scenarioArgument).join(', ')}`;
  return [
    `${colours.bold('Scenarios')}, for \`assay run SYSTEM --scenario NAME\`:`,
    ...scenarios.flatMap((each) => [
      heading(each),
      ...(each.needs.length > 0 ? [`    needs ${each.needs.join(', ')}`] : []),
    ]),
    ...(builtIn.match(/\S.{0,110}(?= |$)/g) ?? []).map((line, index) => `${index === 0 ? '  ' : '    '}${line}`),
  ];
}

function caseLines({ cases }: PluginInventory): string[] {
  return [
    `${colours.bold('Cases')} of the conformance suite, for \`--scenario NAME\`; \`--scenario conformance\` plays all:`,
    ...cases.map(({ name, rule, section }) => heading({ name, description: `${rule} (${section})` })),
  ];
}

function backendLines({ backends }: PluginInventory): string[] {
  return [
    colours.bold('Backends'),
    ...backends.map(
      ({ name, usable, reason, wayOut }) =>
        `  ${colours.cyan(name.padEnd(10))} ${usable ? 'usable here' : `${reason}. ${wayOut}`}`,
    ),
  ];
}

function heading({ name, description, replacesBuiltIn }: PluginEntry): string {
  return `  ${colours.cyan(name.padEnd(10))} ${description}${replacesBuiltIn ? " (yours, in place of Assay's own)" : ''}`;
}

function optionLines(options: readonly OptionDescription[], form: (option: OptionDescription) => string): string[] {
  return options.flatMap((option) => {
    const byDefault = option.default === undefined ? '' : ` (default: ${option.default})`;
    const many = option.choices !== undefined && option.choices.length > MAX_INLINE_CHOICES ? option.choices : [];
    return [
      `    ${form(option)}${colours.dim(`  ${option.description ?? ''}${byDefault}`)}`,
      ...many.map((choice) => `      ${choice}`),
    ];
  });
}

/** "in sim: raft", followed by the faults that the backend cannot inject. Systems with the same support share a line. */
function supportLines(backend: string, support: readonly NemesisSupport[]): string[] {
  return [...groupBy(support, unsupportedText)].map(([text, alike]) =>
    colours.dim(`    in ${backend}: ${alike.map(({ system }) => system).join(', ')}${text}`),
  );
}

function unsupportedText({ missing, possible }: NemesisSupport): string {
  const summary = possible ? '' : ': not supported';
  return `${summary}${missing.map(({ kind, reason }) => `\n      no ${kind}: ${reason}`).join('')}`;
}
