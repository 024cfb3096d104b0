/**
 * Where a name with a value stands.
 *
 * - `given`: an option, a variable or a word of a command. The program gets the value as it is.
 * - `file`: configuration or a script, where `${NAME}` may stand in for the value.
 * - `output`: what a program says, where `key` and `token` mostly are those of a store and of a lock.
 */
export type Origin = 'given' | 'file' | 'output';

/** The last word of a name that holds a password. Some are joined to the word before, as in `PGPASSWORD` and `requirepass`. */
const PASSWORD =
  /(passw(or)?ds?|passphrases?|passcodes?|apikeys?)$|^(require|store|key|db|root|admin|user)?pass$|^(bind|root|admin|db)?pw$|^((master|primary)auth|psk|mnemonic)$/;

/** The same for a secret that programs also take from a file, whose path they want under the same name. */
const SECRET = /(secrets?|credentials?|(access|secret|priv(ate)?|master|auth)keys?)$|^creds$/;

/** Each rule needs one of these in the name, which a test checks. Most names have none, such as those in a node's status. */
const NAME_HINT =
  /pass|secret|cred|key|auth|psk|mnemonic|pw|token|cookie|salt|pepper|encrypt|jwt|bearer|hmac|digest|pin(?![a-z])/i;

/** The word before `key` if that is no key of a store. */
const KIND_OF_KEY =
  /^(api|access|account|secret|priv(ate)?|master|auth|(en|de)crypt(ion)?|signing|license|shared|hmac|jwt|session|gossip)$/;

/** The same in a setting. A log may also mean a key of the store with these. */
const OWNER_OF_KEY =
  /^(cluster|join|admin|root|app|client|server|node|peer|service|deploy|replication|network|swarm|tls|ssl|ssh|mac|aes|rsa|crypto|cipher|sign|seal|unseal|recovery|token|cookie|webhook|wallet|validator)$/;

/** Words that may follow, and leave a password a password. */
const SUFFIX = /^(\d+|base|b|hash|hex|value|data|string|list|map|prod(uction)?|staging|dev|test|old|new)$/;

/** A name with one of these says something about a secret, or is of a public value. */
const NOT_SECRET = /^(public|pub|gpg|pgp|fencing|fence|sha|checksum|fingerprint)$/;
const LAST_NOT_SECRET =
  /^(files?|paths?|dir|directory|folder|location|name|id|url|uri|endpoint|type|method|provider|class|algorithm|encryption|policy|mode|scheme|env|var|variable|command|prefix|pattern|header|field|ref|version)$/;

/** etcd names a cluster with such a token, and Cassandra a place on its ring. */
const PUBLIC_TOKEN = /initial (cluster )?token$/;

/** Such as `range_key`, `startKey` and `num_tokens`: they are of the store. */
const OF_STORE = /^(range|start|end|first|last|next|min|max|num|primary|partition|sort|row|cache|idempotency)$/;

/** Such as `86400`, `1h30m` and `64KiB`. */
const QUANTITY = /^-?\d[\d.]*(([nuµm]?s|[mhdw])(\d[\d.]*(m?s|[mh]))*|[kmg]i?b?)?$/i;

/** Switches, names of methods, and a hidden value. */
const NO_VALUE =
  /^(true|false|yes|no|on|off|none|null|nil|undefined|required|optional|enabled|disabled|simple|jwt(,.*)?|scram-sha-\d+|[01]|\*{3}|\s*)$/is;
/** What Assay itself writes for a secret, also within a value or cut off. */
const HAS_REFERENCE = /((?<![\w.-])secret\([A-Za-z_]\w*|\bsecret\([A-Z_][A-Z\d_]*)(\)|$)/;

/** What stands in for a value in a file or a log. */
const PLACEHOLDER = /^(string|\W+|x+|<.*>|\[.*\]|%\w|\$[({]?\w+[)}]?|\$\{.*\}|\$\(.*|\{\{.*)$/is;
const VERSION = /^[\^~]?\d+\.\d+\.\d+$/;
const PATH =
  /^((\.{1,2}|~|\/[\w.@-]{1,24})(\/[\w.@-]+)+\/?|[\w./${}-]+\.(pem|key|crt|txt|json|ya?ml|conf|jks|p12|env|hex|creds|nk))$/;

/** Nothing but its name can make this value a secret. */
const PLAIN = 'plain';

/**
 * Whether the value of a variable, an option or a setting is a secret. Under a secret's name, any value but a switch is
 * one. Under a vague name, such as `STRIPE_KEY`, it must look random.
 *
 * @example
 * isSecretSetting('dbPassword', '$hunter2', 'given'); // true
 * isSecretSetting('DB_PASSWORD_FILE', '/run/secrets/db', 'given'); // false
 * isSecretSetting('--initial-cluster-token', 'etcd-1', 'given'); // false
 */
export function isSecretSetting(name: string, value: string, origin: Origin): boolean {
  return mayNameSecret(name) && isSecretByRules(name, value, origin);
}

function isNoValue(value: string): boolean {
  return NO_VALUE.test(value) || HAS_REFERENCE.test(value);
}

/** A quick look. No other name has a secret in it or below it. */
export function mayNameSecret(name: string): boolean {
  return NAME_HINT.test(name);
}

/** Whether a value is a secret because it stands in a list or a mapping, at any depth, whose name is `above`. */
export function isSecretBelow(above: string, name: string, value: string, origin: Origin): boolean {
  if (!isSecretSetting(above, value, origin)) return false;
  if (isSecretSetting(above, PLAIN, origin)) return true;
  // A section such as `auth` also has harmless settings.
  const words = wordsOf(name);
  return hasRandomRun(value) && !words.some((word) => NOT_SECRET.test(word) || LAST_NOT_SECRET.test(word));
}

/** Whether the file whose path this setting has is all secret, as with `--password-file` and `keyFile`. */
export function namesSecretFile(name: string): boolean {
  const subject = name.replace(/[._-]?(file|path)$/i, '');
  return isSecretSetting(subject, PLAIN, 'given') || (subject !== name && /(^-*key|auth|acl)$/i.test(subject));
}

/** The same as {@link isSecretSetting}, but slow. */
export function isSecretByRules(name: string, value: string, origin: Origin): boolean {
  if (origin === 'given' ? isNoValue(value) : isPlaceholder(value) || VERSION.test(value)) return false;
  const all = wordsOf(name);
  const words = all.slice(0, all.findLastIndex((word) => !SUFFIX.test(word)) + 1);
  const [last = '', before] = words.toReversed();
  const isOutput = origin === 'output';
  // Vault calls a password a `secret_id`.
  if (LAST_NOT_SECRET.test(last)) return last === 'id' && before === 'secret' && looksRandom(value);
  // As in `--session-keys 1000`.
  if (last === 'keys' && !/^(api|secret|private|access|signing)$/.test(before ?? '') && /^\d{1,7}$/.test(value))
    return false;
  // As in `pass=2` and `secrets=3`.
  if (/^(pass|secrets|passwords|credentials|tokens?|keys)$/.test(last) && /^\d{1,3}$/.test(value)) return false;
  const isPublic = words.some((word) => NOT_SECRET.test(word)) || PUBLIC_TOKEN.test(words.join(' '));
  const isOfStore = OF_STORE.test(before ?? '');
  const isPassword = PASSWORD.test(last) || (before === 'api' && /^keys?$/.test(last));
  const isToken = /tokens?$/.test(last) && !isPublic && !isOfStore;
  const takesPath = isOutput || name.startsWith('/') || !(isPassword || isToken);
  if (takesPath && PATH.test(value) && !hasRandomRun(value)) return false;
  // "tokens", "keys" and "secrets" also stand before counts and names.
  if (isOutput && /(token|key|secret)s$/.test(last))
    return words.join() !== 'keys' && !isPublic && !isOfStore && hasRandomRun(value);
  if (isPassword || SECRET.test(last)) return true;
  if (isPublic) return false;
  // A lock's token is a number.
  if (isToken) return !(isOutput || last.endsWith('s')) || !/^-?[\d.,]+$/.test(value);
  if (last === 'pwd') return before !== undefined || name !== 'PWD';
  if (/cookie$/.test(last) && (before === 'erlang' || last === 'setcookie' || origin === 'given')) return true;
  if (/^(auth|authorization)$/.test(last) && /\d|\S{16}|\w:\w/.test(value) && !QUANTITY.test(value)) return true;
  if (last === 'pin') return before === undefined && /^\w{4,}$/.test(value);
  if (last === 'digest') return before === 'super';
  if (/^keys?$/.test(last) && !isOfStore) {
    if (before === undefined) return !isOutput && hasRandomRun(value);
    if (KIND_OF_KEY.test(before) || (!isOutput && OWNER_OF_KEY.test(before))) return !/^\d{1,3}$/.test(value);
    return looksRandom(value) || hasRandomRun(value);
  }
  // A name may say last whose password it is, as `DB_PASSWORD_ADMIN` does. `SECRET_TTL` has a quantity.
  if (words.some((word) => /^(password|passwd|secret)$/.test(word)) && value.length >= 6 && !QUANTITY.test(value))
    if (/^[A-Z\d_]+_(?<=(PASSWORD|PASSWD|SECRET)_)[A-Z\d]+$/.test(name) || (!isOutput && /\d/.test(value))) return true;
  const isHint = (word: string): boolean =>
    PASSWORD.test(word) ||
    SECRET.test(word) ||
    /^(token|cookie|salt|pepper|encrypt|jwt|bearer|hmac|keyring)$/.test(word);
  return words.some(isHint) && (looksRandom(value) || (!isOutput && hasRandomRun(value)));
}

/** `$name` is a variable, unless it is as mixed as only a password is, or has a default. */
export function isPlaceholder(value: string): boolean {
  const fallback = defaultOf(value);
  if (fallback !== undefined) return isPlaceholder(fallback) || PATH.test(fallback);
  return isNoValue(value) || (PLACEHOLDER.test(value) && !(/^[$<[]\w/.test(value) && hasRandomRun(value)));
}

/** The value in `${NAME:-value}`, or in Spring's `${name:value}`. */
export function defaultOf(value: string): string | undefined {
  return /^\$\{(?!env:)[\w.]+(?::[-=]|[-=]|:(?![?+]))(.*)\}$/s.exec(value)?.[1];
}

function looksRandom(value: string): boolean {
  return /^(base64:)?[\w+/=.-]{16,}$/.test(value) && /\d/.test(value) && /[a-z]/i.test(value);
}

/** Whether the text has letters and digits in a row as no name has them: ten in both cases, or sixteen. */
export function hasRandomRun(text: string): boolean {
  const isMixed = (run: string): boolean => (run.length < 16 ? /[a-z]/.test(run) && /[A-Z]/.test(run) : /\D/.test(run));
  return (text.match(/[a-z\d]{10,}/gi) ?? []).some((run) => /\d/.test(run) && isMixed(run));
}

function wordsOf(name: string): string[] {
  return (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+/g) ?? []).map((word) => word.toLowerCase());
}
