import { mapSettings, replaceSecrets } from './find-secrets.js';
import { isSecretSetting } from './settings.js';

const HIDDEN = '***';

/** A word such as `postgres`, or a short number, also stands in logs for other reasons. It is hidden only beside its name. */
const COMMON = /^(.{0,5}|[a-z]{0,9}|\d{0,9}|-----.*)$/s;

/** The secrets that this thread has met. A server may print one without its name. */
const known = new Set<string>();
let knownPattern: RegExp | undefined;

/** From now on, {@link hideSecrets} hides these values wherever they stand. */
export function rememberSecrets(secrets: Iterable<string>): void {
  const { size } = known;
  for (const secret of secrets)
    for (const line of secret.split(/\r?\n/).map((each) => each.trim()))
      if (!COMMON.test(line)) known.add(line).add(JSON.stringify(line).slice(1, -1));
  if (known.size === size) return;
  const longestFirst = [...known].sort((one, other) => other.length - one.length);
  knownPattern = new RegExp(longestFirst.map((each) => each.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('|'), 'g');
}

/** Whether the text has a value that {@link rememberSecrets} was given. */
export function hasKnownSecret(text: string): boolean {
  return knownPattern !== undefined && text.search(knownPattern) >= 0;
}

/**
 * Replaces the secrets in a text that people read.
 *
 * @example hideSecrets('connecting to postgres://app:hunter2@db'); // connecting to postgres://app:***@db
 */
export function hideSecrets(text: string): string {
  return replaceSecrets(knownPattern ? text.replace(knownPattern, HIDDEN) : text, () => HIDDEN);
}

/** Copies plain data, such as a command line or a finding, without its secrets. */
export function hideSecretsIn<Data>(data: Data): Data {
  return mapSettings(data, (name, value) =>
    name !== '' && isSecretSetting(name, value) ? HIDDEN : hideSecrets(value),
  );
}

/** Hides the secrets in the lines of a log, also a key that spans several. Each line keeps its place. */
export function hideSecretsInLines(lines: readonly string[]): string[] {
  let isInKey = false;
  return lines.map((line) => {
    isInKey &&= /[A-Za-z\d+/=]{16}|^\s*[A-Za-z\d+/=]*\s*$|^[\w-]+: /.test(line);
    if (isInKey) return line.replace(/[A-Za-z\d+/=]{16,}|[A-Za-z\d+/=]+\s*$/g, HIDDEN);
    isInKey = line.includes('PRIVATE KEY') && line.includes('-----BEGIN') && !line.includes('-----END');
    return hideSecrets(line);
  });
}
