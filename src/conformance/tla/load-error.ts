import { AssayError } from '../../core/kernel/errors.js';
import type { GeneratedModel } from './model.js';
import { describeTlcMessage, NOISE_LINE, type TlcOutput } from './tlc-output.js';
import { warningInWords } from './warnings.js';

/**
 * The error for a model that TLC cannot load, with the place and the cause.
 *
 * @param thrown TLC's own message
 */
export function loadError(model: GeneratedModel, { loose, warnings }: TlcOutput, thrown: string): AssayError {
  const { sources, name, configFile } = model;
  const printed = loose.join('\n');
  const parsed = loose.findLast((line) => line.startsWith('Parsing file'))?.match(/(\w+)\.tla(?: \(.*)?$/)?.[1];
  const isSyntax = /Parse Error|Lexical error/.test(printed) && parsed !== undefined;
  const isOfParser = isSyntax || /\*\*\* (Errors|Abort)|Fatal errors/.test(printed);
  // TLC reads the configuration before any module.
  const isOfConfiguration = parsed === undefined || (!isOfParser && /configuration file/.test(thrown));
  const unreadable = parsed === undefined ? unreadableValue(model) : undefined;
  if (unreadable !== undefined) return unreadable;

  const said = loose
    .filter((line) => !NOISE_LINE.test(line))
    .join('\n')
    .replace(
      /Residual stack trace follows:[\s\S]*|\*\*\* ?(Parse Error\*\*\*|Errors: \d+|Abort messages: \d+)|Semantic errors:/g,
      '',
    );
  const text = describeTlcMessage(/Cannot find source file.*/.exec(said)?.[0] ?? (isOfParser ? said : thrown), model)
    .replaceAll(`${name}.cfg`, configFile ?? 'the options')
    .replace(
      new RegExp(`(module )?${name}(\\.tla)?(, line \\d+, column \\d+)?`, 'g'),
      isOfParser ? '--const' : sources.root,
    )
    .replace(/\.$/, '');
  const unknown = /Unknown operator: `(\w+)'|(\w+) specified in the configuration file is not defined/.exec(text);
  if (sources.untranslated !== undefined && unknown) {
    const { file, line } = sources.untranslated;
    const problem = `${file}, line ${line}: the PlusCal algorithm has no translation, so TLC does not know ${unknown[1] ?? unknown[2]}`;
    return new AssayError('bad-file', problem, `Translate the algorithm: java -cp tla2tools.jar pcal.trans ${file}`);
  }
  const ofSyntax = isSyntax && (parsed === name ? 'a value of --const' : sources.fileOf(parsed));
  const file = ofSyntax || (isOfConfiguration && configFile) || sources.file;
  // What the parser printed has its warnings.
  const warned = isOfParser ? [] : warnings.map((warning) => warningInWords(warning, model));
  return new AssayError('bad-file', [`TLC cannot load ${file}: ${text}`, ...warned].join('. '), wayOutOf(text));
}

/** TLC notices an expression in a configuration only at a later token, and so blames another line. */
function unreadableValue({ expression, configFile }: GeneratedModel): AssayError | undefined {
  if (expression === undefined) return undefined;
  const { line, name, value } = expression;
  return new AssayError(
    'bad-file',
    `${configFile}, line ${line}: TLC cannot read ${value} as the value of ${name}. A configuration takes only numbers from 0 to 2147483647, strings, model values and sets of them`,
    `--const takes expressions: --const '${name}=${value}'. Or define the value in the module, and write ${name} <- ItsName.`,
  );
}

function wayOutOf(problem: string): string {
  if (/is not assigned a value/.test(problem)) {
    return 'Set the constant with --const NAME=VALUE, or name a configuration with --config. For a model value, write --const Nil=Nil.';
  }
  if (/Cannot find source file/.test(problem)) {
    return 'Put the missing module in the same folder as your module, or add its folder or jar to TLA2TOOLS. Json, IOUtils and others need TLC 1.8.0, with CommunityModules-deps.jar next to tla2tools.jar.';
  }
  return 'Correct the module or its configuration: see `assay docs tla`.';
}
