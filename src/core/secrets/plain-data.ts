// Finds the secrets in options, commands, statuses and parsed configuration.
import { findSecrets, type Span } from './find-secrets.js';
import { hasRandomRun, isSecretBelow, isSecretSetting, mayNameSecret, type Origin } from './settings.js';

/** A string in plain data. */
export interface Setting {
  /** Its key, or in a list the flag before it. It may be empty. */
  readonly name: string;
  readonly value: string;
  /** The keys above it that may be a secret's. */
  readonly above: readonly string[];
  /** The list that has it, which may be a command. */
  readonly list?: { readonly words: readonly unknown[]; readonly index: number };
}

const FLAG = /^--?[a-z][\w.-]*$/i;

/** Copies plain data, and changes each string. */
export function mapSettings<Data>(data: Data, change: (setting: Setting) => string, name = ''): Data {
  const copy = (value: unknown, name: string, above: Setting['above'], list?: Setting['list']): unknown => {
    if (typeof value === 'string') return change({ name, value, above, ...(list && { list }) });
    if (!isPlain(value)) return value;
    const outer = mayNameSecret(name) ? [...above, name] : above;
    if (Array.isArray(value))
      return value.map((item, index) => copy(item, flagBefore(value, index), outer, { words: value, index }));
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copy(item, nameOf(value, key), outer)]));
  };
  return copy(data, name, []) as Data;
}

/** A flag in the plural, such as `--api-keys`, may have several words. */
function flagBefore(words: readonly unknown[], index: number): string {
  if (typeof words[index] !== 'string' || words[index].startsWith('--')) return '';
  for (let at = index - 1; at >= Math.max(0, index - 20); at--) {
    const word = words[at];
    if (typeof word !== 'string' || !FLAG.test(word)) continue;
    return at === index - 1 || (/(key|token|secret|password)s$/i.test(word) && !FLAG.test(words[index])) ? word : '';
  }
  return '';
}

/** Kubernetes and XML give a name and its value in fields of their own. */
function nameOf(fields: { name?: unknown; key?: unknown }, key: string): string {
  const name = key === 'value' ? (fields.name ?? fields.key) : undefined;
  return typeof name === 'string' ? name : key;
}

/** Where a string has secrets: all of it, or parts such as the password of a URL. */
export function secretSpansOf({ name, value, above, list }: Setting, origin: Origin): Span[] {
  const kind = origin === 'output' ? origin : 'file';
  const spans = findSecrets(value, kind);
  if (isSecretSetting(name, value, origin) || above.some((outer) => isSecretBelow(outer, name, value, origin)))
    spans.push([0, value.length]);
  if (origin === 'output') return spans;
  // As in `--password=two words`, and in a list of variables.
  const [head, inner = ''] = (list && /^([\w.-]+)=/.exec(value)) ?? [];
  if (head && isSecretSetting(inner, value.slice(head.length), origin)) spans.push([head.length, value.length]);
  // Some words are secrets only beside others, as in `redis-cli -a WORD` and `--user app:WORD`.
  const before = list ? list.words.slice(Math.max(0, list.index - 40), list.index) : /user$/i.test(name) ? ['-u'] : [];
  if (before.length === 0) return spans;
  const start = `command ${before.map((word) => (typeof word === 'string' ? word : '')).join(' ')} `;
  for (const [from, to] of findSecrets(start + value, kind))
    if (from >= start.length) spans.push([from - start.length, to - start.length]);
  return spans;
}

/** The secrets anywhere in plain data, such as a node's command with its variables. */
export function secretsIn(data: unknown, origin: Origin = 'given'): string[] {
  const found = secretKeysIn(data, '');
  mapSettings(data, (setting) => {
    found.push(...secretSpansOf(setting, origin).map((span) => setting.value.slice(...span)));
    return setting.value;
  });
  return found;
}

/** A mapping may have its secrets as keys, as `tokens` has if it gives each token a role. */
function secretKeysIn(data: unknown, name: string): string[] {
  if (!isPlain(data)) return [];
  return Object.entries(data).flatMap(([key, value]) => [
    ...(isSecretSetting(name, key, 'file') && hasRandomRun(key) ? [key] : []),
    ...secretKeysIn(value, key),
  ]);
}

function isPlain(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  return Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value));
}
