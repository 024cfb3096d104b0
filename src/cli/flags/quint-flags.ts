import { type Command, Option } from 'commander';
import { refuseTla } from '../../conformance/model-checker/protocol-file.js';
import type { QuintTraceOptions } from '../../conformance/quint/check-quint-trace.js';
import { AssayError } from '../../core/kernel/errors.js';
import { integerFlag } from './typed-flags.js';

interface QuintFlags
  extends Partial<Pick<QuintTraceOptions, 'spec' | 'nodes' | 'main' | 'init' | 'step' | 'maxStates'>> {
  readonly invariant?: readonly string[];
  readonly const?: Readonly<Record<string, string>>;
}

const GROUP = 'With --spec FILE.qnt (format of events: `assay docs quint`):';

/** Adds the options of `assay spec trace` for a Quint specification. */
export function addQuintFlags(command: Command): void {
  const flags = [
    new Option('--invariant <names>', 'invariants that each state must satisfy, separated by commas').argParser(
      (text, earlier: string[] | undefined) => [...(earlier ?? []), ...text.split(',').map((name) => name.trim())],
    ),
    new Option('--main <module>', "main module (default: the only one, or the one with the file's name)"),
    new Option('--const <name=value>', 'value of a const or pure val, in Quint: N=3; may be repeated').argParser(
      constant,
    ),
    new Option('--init <action>', 'action that gives the first state (default: init)'),
    new Option('--step <action>', 'require that this action makes the call of each event'),
    integerFlag('max-states', 'largest number of states that may fit the trace at one point (default: 10000)', {
      min: 1,
      max: 1e7,
    }),
  ];
  for (const flag of flags) command.addOption(flag.helpGroup(GROUP));
}

/**
 * The options for Quint, if `--spec` names a Quint file.
 *
 * @throws AssayError `bad-argument` if an option for Quint is given without a Quint file
 */
export function quintOptionsOf(command: Command): QuintTraceOptions | undefined {
  const { spec, invariant: invariants, const: constants, ...others } = command.opts<QuintFlags>();
  if (spec?.endsWith('.qnt')) return { ...others, spec, invariants, constants };
  if (spec !== undefined) refuseTla(spec);
  const given = command.options.find(
    (flag) => flag.helpGroupHeading === GROUP && command.getOptionValue(flag.attributeName()) !== undefined,
  );
  if (given === undefined) return undefined;
  throw new AssayError(
    'bad-argument',
    `${given.long} needs a Quint specification`,
    'Add --spec FILE.qnt, or leave it out.',
  );
}

function constant(text: string, earlier: QuintFlags['const']): QuintFlags['const'] {
  const [, name, expression] = /^\s*(\w+)\s*=(.+)$/s.exec(text) ?? [];
  if (name === undefined || expression === undefined) {
    throw new AssayError('bad-argument', `--const ${text} is not a name with a value`, 'Write it like --const N=3.');
  }
  return { ...earlier, [name]: expression };
}
