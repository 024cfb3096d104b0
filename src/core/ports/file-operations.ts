// A file operation is a location at which a fault can begin, as a function is: `rename:/assay/data/#.snap`.

/** For the option `at`: the operation that has been tried least. */
export const ANY_FILE = 'any-file';

/** Ends the name of an operation that a process makes before it has sent anything. */
export const AT_START_SUFFIX = '@start';

/** What a node does at each step. Writes are too many to count as operations. */
export const FILE_VERBS: Readonly<Record<string, string>> = {
  create: 'creates',
  rename: 'renames a file to',
  truncate: 'truncates',
  remove: 'removes',
  sync: 'syncs',
};

export interface FileOperation {
  readonly step: string;
  readonly file: string;
  readonly isAtStart: boolean;
}

/** Undefined for the name of a function, which has no single colon after its first word. */
export function parseFileOperation(name: string): FileOperation | undefined {
  const [, step, file = '', start] = /^([a-z]+):(?!:)(.*?)(@start)?$/.exec(name) ?? [];
  return step === undefined ? undefined : { step, file, isAtStart: start !== undefined };
}

/** Whether this value of `at` leaves the file to Assay: `any-file`, or `rename:any-file` for one kind of operation. */
export function isAnyFile(at: unknown): boolean {
  return at === ANY_FILE || at === ANY_FILE + AT_START_SUFFIX || parseFileOperation(String(at))?.file === ANY_FILE;
}

/** Whether this value of `at` waits for a file operation, and not for a function. */
export function isFileOperation(at: unknown): boolean {
  return isAnyFile(at) || (typeof at === 'string' && parseFileOperation(at) !== undefined);
}

/** The path with `#` for its numbers and its random words. It has no commas, which separate options. */
export function pathTemplateOf(path: string): string {
  return path
    .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi, '#')
    .replace(/\btmp[a-z\d_]{8}\b|\btmp[a-zA-Z\d]{6}\b/g, 'tmp#')
    .replace(/([a-z\d]+)-[a-z\d]{8,}/gi, (both, first: string) => (isCode(first) ? '#-#' : both))
    .replace(/[a-z\d]+/gi, maskedWord)
    .replace(/[,\p{Cc}]/gu, '_');
}

/** Whether it is neither a word nor a number, like `R3F`. A long word after it is random, even if it looks plain by chance. */
function isCode(word: string): boolean {
  return /[g-z]/i.test(word) && maskedWord(word) === '#';
}

function maskedWord(word: string): string {
  if (/^[\da-f]+$/i.test(word)) return word.length >= 6 || /\d/.test(word) ? '#' : word;
  const isPlain = /^([A-Z]+|[a-z]+|([a-z]{2,})?([A-Z][a-z]{2,})+)\d*$/.test(word);
  return isPlain ? word.replace(/\d+/, '#') : '#';
}

export function operationName(step: string, path: string, isAtStart = false): string {
  return `${step}:${pathTemplateOf(path)}${isAtStart ? AT_START_SUFFIX : ''}`;
}

/** Whether `given` names this file. It may have numbers, lack the first folders, and have `?` for any letter. */
export function matchesFile(given: string, file: string): boolean {
  const wanted = given.startsWith('/') ? given : `/${given}`;
  return [wanted, pathTemplateOf(wanted)].some((each) =>
    fits(each, wanted === given ? file : file.slice(-each.length)),
  );
}

/** The same for an operation. */
export function matchesOperation(given: string, operation: string): boolean {
  const [wanted, made] = [given, operation].map(parseFileOperation);
  if (!wanted || !made) return false;
  return wanted.step === made.step && wanted.isAtStart === made.isAtStart && matchesFile(wanted.file, made.file);
}

/** Whether this operation is of the kind that `at` waits for, if {@link isAnyFile} holds of `at`. */
export function matchesAnyFile(at: string, operation: string): boolean {
  const [step = '', suffix = ''] = at.split(ANY_FILE);
  return operation.startsWith(step) && operation.endsWith(suffix);
}

/** True for `rename:any-file`, and false for `any-file`. */
export function isAnyFileOfStep(at: unknown): boolean {
  return String(at).includes(`:${ANY_FILE}`);
}

function fits(pattern: string, name: string): boolean {
  return pattern.length === name.length && pattern.split('').every((each, at) => each === '?' || each === name[at]);
}

/** So many names of the same shape are taken for random ones. */
const RANDOM_NAMES = 5;

/**
 * The name under which an operation counts among the known ones. A random word may look like any other, so once many
 * names differ only in their letters, those words become `????`.
 */
export function tallyNameOf(operation: string, known: readonly string[]): string {
  const pattern = known.findLast((each) => each.includes('?') && fits(each, operation));
  if (pattern) return pattern;
  const shapeOf = (name: string): string => name.replace(/:.*/, (file) => file.replace(/[a-z]/gi, '?'));
  const alike = known.filter(
    (each) => each !== operation && each.length === operation.length && shapeOf(each) === shapeOf(operation),
  );
  if (alike.length + 1 < RANDOM_NAMES) return operation;
  return operation.replace(/[a-z]+/gi, (word, at: number) =>
    alike.every((each) => each.startsWith(word, at)) ? word : '?'.repeat(word.length),
  );
}

/** "renames a file to snap/db during its start" */
export function describeFileOperation({ step, file, isAtStart }: FileOperation): string {
  const name = file.replace(/^\/assay\/data\/(?=.)/, '');
  return `${FILE_VERBS[step]} \`${name}\`${isAtStart ? ' during its start' : ''}`;
}
