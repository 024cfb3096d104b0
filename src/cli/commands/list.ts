import type { Command } from 'commander';
import { scenarioArgument } from '../../campaign/drawing/one-scenario.js';
import { groupBy } from '../../core/kernel/maps.js';
import { colours } from '../../results/report/terminal-colours.js';
import { DURATION_HELP } from '../../run/catalogue/parse-options.js';
import { flagName } from '../../run/record/replay-command.js';
import { formatOption, formatValue, MAX_INLINE_CHOICES, type OptionDescription } from '../describe-options.js';
import { EXIT } from '../exit-codes.js';
import { type NemesisSupport, type PluginEntry, type PluginInventory, takeInventory } from '../inventory.js';
import { loadPlugins } from '../load-plugins.js';
import type { Session } from '../session.js';

/** `assay list`: systems, workloads, nemeses, scenarios and backends, with their options and what works together. */
export function addListCommand(program: Command, session: Session): void {
  program
    .command('list')
    .option('--json', 'print the list as JSON')
    .action(async () => {
      const catalogue = await loadPlugins(session);
      const inventory = await takeInventory(catalogue);
      session.print(renderInventory(inventory));
      session.printJson(inventory);
      // A broken plugin makes the list incomplete, so the command fails.
      if (inventory.broken.length > 0) session.exitCode = EXIT.badArguments;
    });
}

function renderInventory(inventory: PluginInventory): string {
  const { backends, systems, workloads, nemeses, scheduleOptions } = inventory;
  const lines: string[] = [colours.bold('Systems')];
  for (const system of systems) {
    lines.push(heading(system));
    lines.push(...optionLines(system.options, (option) => `--${flagName(option.name)} ${formatValue(option)}`));
    for (const [backend, reason] of Object.entries(system.excludedFrom))
      lines.push(`    does not run in ${backend}: ${reason}`);
  }
  lines.push('', colours.bold('Workloads'));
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
  lines.push(
    '',
    `${colours.bold('Nemeses')}, which all have these options:`,
    ...optionLines(scheduleOptions, formatOption),
  );
  for (const nemesis of nemeses) {
    lines.push(heading(nemesis));
    lines.push(...optionLines(nemesis.options, formatOption));
    for (const { name } of backends) {
      lines.push(
        ...supportLines(
          name,
          nemesis.support.filter(({ backend }) => backend === name),
        ),
      );
    }
  }
  lines.push('', ...scenarioLines(inventory), '', colours.bold('Backends'));
  for (const { name, usable, reason, wayOut } of backends) {
    lines.push(`  ${colours.cyan(name.padEnd(10))} ${usable ? 'usable here' : `${reason}. ${wayOut}`}`);
  }
  lines.push('', DURATION_HELP);
  return lines.join('\n');
}

function scenarioLines({ scenarios, builtInScenarios, cases }: PluginInventory): string[] {
  const builtIn = `built in: ${builtInScenarios.map(scenarioArgument).join(', ')}`;
  return [
    `${colours.bold('Scenarios')}, for \`assay run SYSTEM --scenario NAME\`:`,
    ...scenarios.flatMap((each) => [
      heading(each),
      ...(each.needs.length > 0 ? [`    needs ${each.needs.join(', ')}`] : []),
    ]),
    ...(builtIn.match(/\S.{0,110}(?= |$)/g) ?? []).map((line, index) => `${index === 0 ? '  ' : '    '}${line}`),
    '',
    `${colours.bold('Cases')} of the conformance suite, for \`--scenario NAME\`; \`--scenario conformance\` plays all:`,
    ...cases.map(({ name, rule, section }) => heading({ name, description: `${rule} (${section})` })),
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
