// A place says where a fault did its harm. A run can avoid it, and keep that kind of fault everywhere else.
import {
  describeFileOperation,
  matchesFile,
  matchesOperation,
  parseFileOperation,
  pathTemplateOf,
} from './file-operations.js';
import { functionsNamed } from './function-names.js';
import { shortName } from './functions.js';

/** What may happen to a file, with the words for it. A power failure does all but the last. */
const HARMS = {
  'undone:create': 'undone creations of',
  'undone:rename': 'undone renames to',
  'undone:remove': 'undone removals of',
  lost: 'lost writes to',
  failed: 'I/O errors of',
} as const;

export type FileHarm = keyof typeof HARMS;

export const PLACE_PATTERN = new RegExp(`^(at|${Object.keys(HARMS).join('|')}):(.+)$`);

export const PLACE_SYNTAX_HELP = 'at:FUNCTION, at:rename:FILE, undone:rename:FILE, lost:FILE or failed:FILE';

export function isPlace(trigger: string): boolean {
  return PLACE_PATTERN.test(trigger);
}

/** @param location a function or a file operation */
export function placeAt(location: string): string {
  return `at:${location}`;
}

export function placeOfFileDamage(harm: FileHarm, path: string): string {
  return `${harm}:${pathTemplateOf(path)}`;
}

/** "undone renames to /assay/data/db". Any other trigger stays as it is. */
export function describePlace(trigger: string): string {
  const [, kind, where = ''] = PLACE_PATTERN.exec(trigger) ?? [];
  if (kind !== 'at') return kind ? `${HARMS[kind as FileHarm]} ${where}` : trigger;
  const operation = parseFileOperation(where);
  return operation ? `faults as a node ${describeFileOperation(operation)}` : `faults in \`${shortName(where)}\``;
}

/** The places of a run's option `avoids`. */
export class AvoidedPlaces {
  constructor(private readonly places: readonly string[] = []) {}

  spares(harm: FileHarm, path: string): boolean {
    return this.of(harm).some((given) => matchesFile(given, pathTemplateOf(path)));
  }

  hasOperation(operation: string): boolean {
    return this.of('at').some((given) => matchesOperation(given, operation));
  }

  otherFunctions(all: string[]): string[] {
    const avoided = this.of('at').flatMap((given) => (parseFileOperation(given) ? [] : functionsNamed(given, all)));
    return avoided.length > 0 ? all.filter((name) => !avoided.includes(name)) : all;
  }

  private of(kind: FileHarm | 'at'): string[] {
    return this.places.flatMap((place) => (place.startsWith(`${kind}:`) ? place.slice(kind.length + 1) : []));
  }
}
