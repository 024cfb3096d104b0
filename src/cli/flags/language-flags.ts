import { type Command, Option } from 'commander';
import type { QuintTraceOptions } from '../../conformance/quint/check-quint-trace.js';
import type { TlaTraceOptions } from '../../conformance/tla/check-tla-trace.js';
import { AssayError } from '../../core/kernel/errors.js';
import { durationFlag, integerFlag } from './typed-flags.js';

type Options = Partial<QuintTraceOptions & TlaTraceOptions>;

interface Flags extends Omit<Options, 'invariants' | 'constants' | 'timeoutMs'> {
  readonly invariant?: readonly string[];
  readonly const?: Readonly<Record<string, string>>;
  readonly timeout?: number;
}

type Language = 'quint' | 'tla';

/** The groups of options in the help, each with the languages that it is for. */
const GROUPS = {
  both: {
    heading: 'With --spec FILE.qnt or FILE.tla (format of events: `assay docs quint`, `assay docs tla`):',
    languages: ['quint', 'tla'],
    needs: 'a Quint specification or a TLA+ specification',
  },
  quint: { heading: 'With --spec FILE.qnt:', languages: ['quint'], needs: 'a Quint specification' },
  tla: { heading: 'With FILE.tla:', languages: ['tla'], needs: 'a specification in TLA+' },
} satisfies Record<string, { heading: string; languages: Language[]; needs: string }>;

/** The language of a specification's file. Undefined for TypeScript, and for the name of a protocol. */
export function languageOf(spec: string | undefined): Language | undefined {
  return spec?.endsWith('.qnt') ? 'quint' : spec?.endsWith('.tla') ? 'tla' : undefined;
}

/** Adds the options of `assay spec trace` for specifications in Quint and TLA+. */
export function addTraceFlags(command: Command): void {
  const maxStates = 'maximum number of candidate states to track at each step of the trace (default: 10000)';
  add(command, 'both', [...modelFlags(), integerFlag('max-states', maxStates, { min: 1, max: 1e7 })]);
  add(command, 'quint', [
    new Option('--main <module>', "main module (default: the file's only module, or the module named after the file)"),
  ]);
  add(command, 'tla', [
    configFlag(),
    namesFlag('unrecorded', 'actions that may happen without appearing in the trace, separated by commas'),
    integerFlag('max-unrecorded', 'maximum number of unrecorded actions before each event (default: 1)', {
      min: 1,
      max: 1000,
    }),
    durationFlag('timeout', 'time limit of TLC (default: none)'),
  ]);
}

/** Adds the options of `assay spec check` for a specification in TLA+. */
export function addTlaModelFlags(command: Command): void {
  add(command, 'tla', [configFlag(), ...modelFlags()]);
}

/**
 * The options for a specification in this language.
 *
 * @throws AssayError `bad-argument` if an option is given that is for another language
 */
export function specLanguageOptions(language: Language | undefined, command: Command): Options {
  for (const flag of command.options) {
    const group = Object.values(GROUPS).find(({ heading }) => heading === flag.helpGroupHeading);
    if (group === undefined || command.getOptionValue(flag.attributeName()) === undefined) continue;
    if (group.languages.some((each) => each === language)) continue;
    throw new AssayError(
      'bad-argument',
      `${flag.long} needs ${group.needs}`,
      'Name a specification in that language, or remove the flag.',
    );
  }
  const { invariant: invariants, const: constants, timeout: timeoutMs, ...others } = command.opts<Flags>();
  if (others.maxUnrecorded !== undefined && others.unrecorded === undefined) {
    throw new AssayError('bad-argument', '--max-unrecorded needs --unrecorded', 'Name the actions with --unrecorded.');
  }
  return { ...others, invariants, constants, timeoutMs };
}

function add(command: Command, group: keyof typeof GROUPS, flags: readonly Option[]): void {
  for (const flag of flags) command.addOption(flag.helpGroup(GROUPS[group].heading));
}

function modelFlags(): Option[] {
  return [
    namesFlag(
      'invariant',
      'invariants that each state must satisfy, separated by commas; replaces the invariants in a .cfg file',
    ),
    new Option(
      '--const <name=value>',
      "value of a constant, in the specification's language, such as N=3; may be repeated",
    ).argParser(constant),
    new Option('--init <action>', 'the initial action (default: init in Quint; from the .cfg file or Init in TLA+)'),
    new Option('--step <action>', 'the next-state action (default in TLA+: from the .cfg file, or Next)'),
  ];
}

function configFlag(): Option {
  return new Option('--config <file>', "TLC's configuration (default: the .cfg beside the module)");
}

function namesFlag(flag: string, description: string): Option {
  return new Option(`--${flag} <names>`, description).argParser((text, earlier: string[] | undefined) => [
    ...(earlier ?? []),
    ...text.split(',').flatMap((name) => name.trim() || []),
  ]);
}

function constant(text: string, earlier: Flags['const']): Flags['const'] {
  const [, name, expression] = /^\s*(\w+)\s*=(.+)$/s.exec(text) ?? [];
  if (name === undefined || expression === undefined) {
    throw new AssayError(
      'bad-argument',
      `--const ${text} does not have the form NAME=VALUE`,
      'Write it like --const N=3.',
    );
  }
  return { ...earlier, [name]: expression };
}
