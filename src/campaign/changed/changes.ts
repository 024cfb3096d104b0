import { canonicalJson } from '../../core/kernel/canonical-json.js';
import { enumerated } from '../../core/kernel/count.js';
import { comparePrograms, differsAtAll, type ProgramChange } from '../../core/kernel/program-hash.js';
import { hideSecretsIn } from '../../core/secrets/hide-secrets.js';
import { withoutSecrets } from '../../core/secrets/references.js';
import type { TestedSetup } from '../../results/store/setup.js';
import { flagName } from '../../run/record/replay-command.js';
import { withoutProgram } from '../../run/record/setup.js';

/** What has changed since a failure. */
export interface SetupChanges {
  readonly program: ProgramChange;
  /** Such as "the option --reads". Undefined if none is known, but the older setup does not tell all. */
  readonly configuration: readonly string[] | undefined;
  /** The flags that the nodes' command line no longer has. */
  readonly lostFlags: readonly string[];
  /** "from 0.1.0 to 0.2.0" */
  readonly assay: string | undefined;
}

const MOST_CHARACTERS = 100;

/** Undefined unless both setups are known. */
export function changesBetween(
  before: TestedSetup | undefined,
  now: TestedSetup | undefined,
): SetupChanges | undefined {
  if (!before || !now) return undefined;
  const program = comparePrograms(before.programHash, now.programHash);
  const known = [
    ...changedOptions(withoutProgram(before.options), withoutProgram(now.options)).map(
      (name) => `the option --${flagName(name)}`,
    ),
    ...changeOfLaunch(before, now),
    ...(program !== 'changed' && differsAtAll(before.programHash, now.programHash) ? ['the compose file'] : []),
  ];
  return {
    program,
    configuration: known.length > 0 || before.configuration ? known : undefined,
    lostFlags: now.configuration ? flagsOf(before).filter((flag) => !flagsOf(now).includes(flag)) : [],
    assay: changeOfAssay(before, now),
  };
}

/** Whether the options that the user gave for a failure change more than the path of the program. That names them as the fix. */
export function optionsMayBeFix(stored: TestedSetup['options'], given: TestedSetup['options']): boolean {
  return changedOptions(withoutProgram(stored), withoutProgram(given)).length > 0;
}

/** The names of the options that differ. A flag gives a text where a campaign may have drawn a number. */
function changedOptions(before: TestedSetup['options'], now: TestedSetup['options']): string[] {
  const text = (name: string, value: unknown): string =>
    withoutSecrets(name, typeof value === 'object' ? canonicalJson(value) : String(value));
  return Object.keys({ ...before, ...now }).filter((name) => text(name, before[name]) !== text(name, now[name]));
}

/** "Changed since the failure: the option --reads. The program is the same." Undefined if nothing is known. */
export function describeChanges(changes: SetupChanges | undefined): string | undefined {
  const { program, configuration = [], assay } = changes ?? {};
  const changed = [program === 'changed' ? 'the program' : [], configuration, assay ? `Assay (${assay})` : []].flat();
  if (changed.length === 0) return program === 'same' ? 'The program is the same as at the failure.' : undefined;
  return `Changed since the failure: ${enumerated(changed)}.${program === 'same' ? ' The program is the same.' : ''}`;
}

function changeOfLaunch({ configuration: before }: TestedSetup, { configuration: now }: TestedSetup): string[] {
  if (!before || !now || before.hash === now.hash) return [];
  // Older versions stored the secrets.
  const earlier = hideSecretsIn(before.commandLine, 'given');
  const differences = [
    ...wordsOnlyIn(earlier, now.commandLine, 'without'),
    ...wordsOnlyIn(now.commandLine, earlier, 'with'),
  ];
  return [
    differences.length > 0
      ? `the nodes' command line (now ${enumerated(differences)})`
      : "the nodes' arguments, variables or files",
  ];
}

/** A flag without its value. After a single dash, digits are a value, as in `-v2` and `-Xmx4g`, except in Java's long forms. */
const FLAG = /(?<!\S)(?:(?:--[a-zA-Z]|-D)[\w.-]*|-XX:[+-]?\w+|-[a-zA-Z][a-zA-Z._-]*)/g;

function flagsOf({ configuration }: TestedSetup): string[] {
  return configuration?.commandLine.join(' ').match(FLAG) ?? [];
}

function wordsOnlyIn(one: readonly string[], other: readonly string[], lead: string): string[] {
  const text = one.filter((word) => !other.includes(word)).join(' ');
  return text ? [`${lead} \`${text.length > MOST_CHARACTERS ? `${text.slice(0, MOST_CHARACTERS)}…` : text}\``] : [];
}

function changeOfAssay(before: TestedSetup, now: TestedSetup): string | undefined {
  if (before.assay && now.assay && before.assay !== now.assay) return `from ${before.assay} to ${now.assay}`;
  return before.revision && now.revision && before.revision !== now.revision
    ? `from revision ${before.revision} to ${now.revision} of the simulator`
    : undefined;
}
