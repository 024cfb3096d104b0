import type { Nemesis } from '../../core/contracts/nemesis.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { programOptionsIn, requireOneProgram, withOptionChanges } from '../../core/contracts/program-options.js';
import type { System } from '../../core/contracts/system.js';
import type { BackendTraits } from '../../core/contracts/traits.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import { AssayError } from '../../core/kernel/errors.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { givenBin } from '../catalogue/bin-option.js';
import { parseOptions } from '../catalogue/parse-options.js';
import { validateRunOptions } from './validate-run-options.js';

/** The run whose nodes a nemesis restarts with other options. */
export interface UpgradedRun {
  readonly system: System;
  /** The system's options, as its schema parsed them. */
  readonly systemOptions: Record<string, unknown>;
  readonly run: RunOptions;
  readonly traits: BackendTraits;
}

/**
 * The options of the system that a nemesis changes when it restarts nodes. Undefined if it changes none.
 *
 * @throws AssayError `bad-option` for an option that the system lacks or that may not differ between nodes, and for a value
 * that the system does not take
 */
export function planUpgrade(
  nemesis: Nemesis,
  options: Record<string, unknown>,
  { system, systemOptions, run, traits }: UpgradedRun,
): OptionValues | undefined {
  const asked = nemesis.upgradesTo?.(options);
  const { upgrades } = system;
  if (asked === undefined || upgrades === undefined) return undefined;
  const named = Object.fromEntries(Object.entries(asked).map(([name, value]) => [camelCase(name), value]));
  const changes = Object.keys(named).length > 0 ? named : upgrades.otherVersion(systemOptions as never);
  if (changes === undefined) {
    throw new AssayError(
      'bad-option',
      `nemesis ${nemesis.name} knows no other version of ${system.name} to switch to from these options`,
      `Name the options to change: ${upgrades.options.join(', ')}.`,
    );
  }
  const fixed = Object.keys(changes).find((name) => name in system.options.shape && !upgrades.options.includes(name));
  if (fixed !== undefined) {
    throw new AssayError(
      'bad-option',
      `nemesis ${nemesis.name} cannot change the option "${fixed}": all nodes of ${system.name} need the same value`,
      `It can change: ${upgrades.options.join(', ')}.`,
    );
  }
  requireOneProgram(system.options, changes);
  const parsed = parseOptions(
    `system ${system.name}`,
    system.options,
    withOptionChanges(system.options, run.systemOptions, changes),
  );
  validateRunOptions(system, parsed, run, traits);
  const other = programOptionsIn(system.options, changes).find((name) => parsed[name] !== systemOptions[name]);
  if (
    other !== undefined &&
    (givenBin(system, run.systemOptions) || keepsCommand(system, run, systemOptions, parsed))
  ) {
    throw new AssayError(
      'bad-option',
      `nemesis ${nemesis.name} cannot change the option "${other}" here: the nodes would restart with the same program`,
      'Begin the run with --release. An adapter that wraps the `command` of another must pass on its whole argument.',
    );
  }
  return Object.fromEntries(Object.keys(changes).map((name) => [name, parsed[name]]));
}

/** One image has all versions, so only a node's command can choose another. */
function keepsCommand(system: System, run: RunOptions, firstOptions: unknown, later: unknown): boolean {
  const { image } = nodeTraitsOf(system);
  const nodes = nodeIdsOfRun(run);
  const commandWith = (options: unknown) =>
    JSON.stringify(image?.command({ id: nodes[0] ?? '', nodes, options, firstOptions }));
  return image !== undefined && commandWith(firstOptions) === commandWith(later);
}

/** Users may write an option as on the command line: `snapshot-entries`. */
function camelCase(name: string): string {
  return name.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
