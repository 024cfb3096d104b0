import { type Command, Help, Option } from 'commander';
import { withImpliedOptions } from '../../core/contracts/program-options.js';
import type { System } from '../../core/contracts/system.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { loadCatalogue } from '../../run/catalogue/catalogue.js';
import { asCommandLineOptions } from '../../run/catalogue/parse-options.js';
import { flagName, OWN_FLAG_PREFIX, systemFlags } from '../../run/record/replay-command.js';
import { describeOptions, MAX_INLINE_CHOICES, type OptionDescription } from '../describe-options.js';
import { showSystemDefaults } from './own-defaults.js';

const SYSTEM_FLAG_PREFIX = 'system-';

/**
 * A flag for an option of one or several systems. It is hidden from the general help: {@link addSystemFlags} shows the
 * flags of the chosen system only.
 */
class SystemFlag extends Option {
  constructor(
    readonly optionName: string,
    /** The option as each system describes it, by the system's name. */
    readonly descriptions: ReadonlyMap<string, OptionDescription>,
    /** Whether the command may have a flag of the same name. If so, this flag is registered under an internal name. */
    isShared: boolean,
  ) {
    const types = new Set([...descriptions.values()].map(({ type }) => type));
    const [type] = types;
    // Another system's option of the same name must not make a switch need a value.
    const mixed = isShared && types.has('flag') ? '[value]' : '<value>';
    const value = types.size === 1 && type !== undefined ? PLACEHOLDERS[type] : mixed;
    super(`--${isShared ? 'of-the-system:' : ''}${flagName(optionName)} ${value}`);
    // Show the name without the internal prefix. Only the parser's error messages use this text.
    this.flags = `${flagOf(optionName)} ${value}`;
    this.preset('true').hideHelp();
  }

  /** The flag as the help of one system shows it. */
  shownFor(system: string): Option | undefined {
    const option = this.descriptions.get(system);
    if (option === undefined) return undefined;
    return new Option(`${flagOf(this.optionName)} ${PLACEHOLDERS[option.type]}`, explain(option)).helpGroup(
      `Options of ${system}:`,
    );
  }
}

/**
 * Flags whose names no system's option may have, because the replay commands in stored results use them.
 *
 * Never add to this list. For any other flag, a system's option of the same name wins, so adding a flag to Assay breaks
 * no adapter.
 */
const RESERVED: ReadonlySet<string> = new Set([
  '--backend',
  '--nodes',
  '--workload',
  '--nemesis',
  '--time-limit',
  '--recovery',
  '--concurrency',
  '--rate',
  '--operation-timeout',
  '--check-budget',
  '--seed',
  '--results',
  '--json',
]);

/**
 * Adds the options of every system as flags. Values stay strings, which the chosen system's schema parses later.
 * `--help` shows the flags of the system on the command line or, if none is named, how to see them.
 *
 * If the chosen system and the command share a flag such as `--budget`, it goes to the system. The command's flag is
 * always also available as `--assay-budget`.
 *
 * @param words what follows the command's name on the command line
 * @returns the words to parse instead of `words`
 * @throws AssayError `plugin` if an option of the chosen system has a reserved name
 */
export function addSystemFlags(command: Command, systems: Iterable<System>, words: readonly string[]): string[] {
  const own = [...command.options, ...(command.parent?.options ?? [])];
  const isOwn = (flag: string) => own.some(({ long }) => long === flag);
  const all = [...systems];
  const describe = (system: System) => ({ system, name: system.name, options: describeOptions(system.options) });
  const chosen = chosenSystem(all.filter(({ name }) => words.includes(name)).map(describe), own, words);
  if (chosen) showSystemDefaults(own, chosen.system);
  const isTaken = (flag: string) => isOwn(flag) || chosen?.options.some(({ name }) => flagOf(name) === flag);
  const described = new Map<string, Map<string, OptionDescription>>();
  // The flags of other systems only improve the error for an unknown flag, and describing them takes 40 ms.
  const isClear = chosen && words.every((word) => !word.startsWith('-') || isTaken(word.replace(/=.*/s, '')));
  for (const system of isClear ? [chosen] : all.map((each) => (each === chosen?.system ? chosen : describe(each)))) {
    for (const option of system.options) {
      // Skip another system's option if its name is taken. It must not change how a flag of the command or of the
      // chosen system is parsed.
      if (system !== chosen && isTaken(flagOf(option.name))) continue;
      const descriptions = described.get(option.name) ?? new Map<string, OptionDescription>();
      described.set(option.name, descriptions.set(system.name, option));
    }
  }
  const parsedAs = new Map(own.map((flag) => [prefixed(flag.long ?? ''), flag.long]));
  for (const [name, descriptions] of described) {
    const written = flagOf(name);
    // A system with an option `nemesis` could be hunted before `hunt` had that flag.
    const isExempt = written === '--nemesis' && command.name() === 'hunt';
    if (isOwn(written) && RESERVED.has(written) && !isExempt) {
      throw new AssayError(
        'plugin',
        `system ${chosen?.name} has an option "${name}", which conflicts with a flag of \`assay ${command.name()}\``,
        'Rename the option in the adapter.',
      );
    }
    const flag = new SystemFlag(name, descriptions, isOwn(written));
    command.addOption(flag);
    parsedAs.set(written, flag.long);
    for (const each of own) if (each.long === written) each.flags = prefixed(each.flags);
  }
  showFlagsOfChosenSystem(
    command,
    all.map(({ name }) => name),
  );
  return words.map((word) => word.replace(/^--[^=]+/, (flag) => parsedAs.get(flag) ?? flag));
}

/** Flags that the commands which repeat a run got after users could pass them on to a system. Add every new one. */
const LEFT_TO_SYSTEMS: readonly string[] = ['--verbose', '--secrets', '--pack-secret', '--pack-file'];

/**
 * For a command that repeats a stored run, whose system is not known yet: adds the options of every system that the
 * words may mean. The command's own flags win, except {@link LEFT_TO_SYSTEMS}. The system's option is always also
 * available as `--system-files`.
 *
 * @returns the words to parse instead of `words`
 */
export async function addFlagsOfStoredSystem(
  command: Command,
  words: readonly string[],
  folder: string,
): Promise<readonly string[]> {
  command.addHelpText(
    'after',
    `\nTo override a system option of the stored run, pass its flag, such as --bin or --source.\n\`assay run SYSTEM --help\` lists these flags.\nIf this command has a flag of the same name, write --${SYSTEM_FLAG_PREFIX}NAME.`,
  );
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const given = words.slice(0, end).flatMap((word) => /^--[^=]+/.exec(word) ?? []);
  const others = given.filter((flag) => flag !== '--help' && !isWonByCommand(command, flag));
  if (others.length === 0) return words;
  const described = new Map<string, Map<string, OptionDescription>>();
  for (const system of (await loadCatalogue(folder)).systems.values()) {
    for (const option of describeOptions(system.options))
      described.set(option.name, (described.get(option.name) ?? new Map()).set(system.name, option));
  }
  const parsedAs = new Map<string, string | undefined>(LEFT_TO_SYSTEMS.map((flag) => [prefixed(flag), flag]));
  for (const written of others) {
    const meant = (prefix: string) => [...described].find(([name]) => written === `--${prefix}${flagName(name)}`);
    const [name, descriptions] = meant('') ?? meant(SYSTEM_FLAG_PREFIX) ?? [];
    if (name === undefined || descriptions === undefined) continue;
    // The internal name also keeps an option `version` from the program's own flag.
    const flag = new SystemFlag(name, descriptions, true);
    if (!command.options.some(({ long }) => long === flag.long)) command.addOption(flag);
    parsedAs.set(written, flag.long);
  }
  return words.map((word, at) => (at < end ? word.replace(/^--[^=]+/, (flag) => parsedAs.get(flag) ?? flag) : word));
}

/** The system's options as such a command takes them. */
export function flagsOfStoredSystem(command: Command, options: Readonly<Record<string, string>>): string[] {
  return systemFlags(options).map((flag) =>
    flag.replace(/^--(\S+)/, (name, bare) => (isWonByCommand(command, name) ? `--${SYSTEM_FLAG_PREFIX}${bare}` : name)),
  );
}

function isWonByCommand(command: Command, flag: string): boolean {
  return !LEFT_TO_SYSTEMS.includes(flag) && command.options.some(({ long }) => long === flag);
}

interface DescribedSystem {
  readonly system: System;
  readonly name: string;
  readonly options: readonly OptionDescription[];
}

/** The first system named on the command line. The value of a flag, as in `--results raft`, does not count. */
function chosenSystem(
  systems: readonly DescribedSystem[],
  own: readonly Option[],
  words: readonly string[],
): DescribedSystem | undefined {
  const takingValues = own.flatMap(({ long, required }) => (long && required ? [long, prefixed(long)] : []));
  const named = words.flatMap((word, index) => {
    const before = words[index - 1] ?? '';
    const system = systems.find(({ name }) => name === word);
    return system && !takingValues.includes(before) ? [{ system, before }] : [];
  });
  const ofSystems = named.flatMap(({ system }) => system.options.map(({ name }) => flagOf(name)));
  return named.find(({ before }) => !ofSystems.includes(before))?.system;
}

function flagOf(optionName: string): string {
  return `--${flagName(optionName)}`;
}

function prefixed(flag: string): string {
  return flag.replace('--', `--${OWN_FLAG_PREFIX}`);
}

function showFlagsOfChosenSystem(command: Command, systems: readonly string[]): void {
  const chosen = () => command.args.find((word) => systems.includes(word));
  command.configureHelp({
    commandUsage: (each) => {
      const usage = Help.prototype.commandUsage.call(new Help(), each);
      return usage.replace('<system>', chosen() ?? '<system>');
    },
    visibleOptions: (each) => {
      const system = chosen();
      const own = Help.prototype.visibleOptions.call(new Help(), each);
      if (system === undefined) return own;
      const ofSystem = each.options.flatMap((flag) =>
        flag instanceof SystemFlag ? (flag.shownFor(system) ?? []) : [],
      );
      return [...own, ...ofSystem];
    },
  });
  command.addHelpText('after', () => {
    if (chosen() !== undefined) return '';
    const [example = 'SYSTEM'] = systems.includes('raft') ? ['raft'] : systems;
    return `\nEach system has its own options, which \`assay ${command.name()} ${example} --help\` shows.\nSystems: ${systems.join(', ')}\nTo run the test commands in a compose file's images, pass --compose FILE instead of a system.`;
  });
}

const PLACEHOLDERS: Readonly<Record<OptionDescription['type'], string>> = {
  choice: '<name>',
  flag: '[true|false]',
  duration: '<duration>',
  number: '<number>',
  text: '<text>',
};

function explain({ description = '', choices, default: defaultValue }: OptionDescription): string {
  const listed =
    choices && choices.length <= MAX_INLINE_CHOICES ? choices.join(', ') : '`assay list systems` shows them';
  const remarks = [...(choices ? [listed] : []), ...(defaultValue === undefined ? [] : [`default: ${defaultValue}`])];
  return remarks.length > 0 ? `${description} (${remarks.join('; ')})`.trim() : description;
}

/**
 * The system's options from the command line, as strings, by name. Their secrets are replaced by references.
 *
 * @throws AssayError `bad-option` for an option of another system
 */
export function givenSystemOptions(command: Command, system: System): Record<string, string> {
  const own = Object.keys(system.options.shape);
  const given: Record<string, string> = {};
  for (const option of command.options) {
    const name = option.attributeName();
    if (!(option instanceof SystemFlag) || command.getOptionValueSource(name) !== 'cli') continue;
    if (!own.includes(option.optionName)) {
      throw new AssayError(
        'bad-option',
        `system ${system.name} has no option ${flagOf(option.optionName)}`,
        didYouMean(flagOf(option.optionName), own.map(flagOf), `assay run ${system.name} --help`),
      );
    }
    given[option.optionName] = String(command.getOptionValue(name));
  }
  return asCommandLineOptions(system.options, given) as Record<string, string>;
}

/** Like {@link givenSystemOptions}, for a new run or campaign: the default release counts as given. */
export function newSystemOptions(command: Command, system: System): Record<string, string> {
  return withImpliedOptions(system.options, givenSystemOptions(command, system));
}

export function hasSystemOptions(command: Command): boolean {
  return command.options.some(
    (option) => option instanceof SystemFlag && command.getOptionValueSource(option.attributeName()) === 'cli',
  );
}
