import { parseConfiguration } from '../reading/configuration.js';
import { findSecrets, hasPrivateKey } from './find-secrets.js';
import { hasKnownSecret } from './hide-secrets.js';
import { secretsIn } from './plain-data.js';
import { hasRandomRun, mayNameSecret } from './settings.js';

/** Why a file is a secret, in words that follow its name. */
export type SecretKind = 'a private key' | 'a file of variables' | 'a file of credentials' | 'contains a secret';

/** Folders of installed software. The group is the folder of one package. */
export const INSTALLED =
  /^(.*\/(node_modules\/(@[^/]+\/)?[^/]+|lib\/python[\d.]+)|\/usr\/(lib\w*|share)\/[^/]+|\/usr\/s?bin|\/lib\w*)\//;

const CODE = /\.([cm]?[jt]sx?|py|rb|pl|pm|php|lua|go|rs|java|exs?|erl|c|h|cc|cpp|md|html|map|proto)$/;
const EXAMPLE = /\.(example|sample|template|dist)$/;

/** Such as `key.pem`, `nodekey` and `priv_validator_key.json`. Many protocols store a key without a header that gives it away. */
const NAMED_KEY =
  /(?<!pub(lic)?)[/._-]((priv(ate)?|secret|signing|node|server|client|tls|ssl)?keys?|priv(ate)?|jwt)[_-]?\d*(\.(pem|der|bin|hex|b64|dat|txt|json|ya?ml|toml))?$/i;

/** A folder of keys may name each after its node, as in `keys/n1`. */
const IN_KEY_FOLDER =
  /\/(keys|private|\.ssh)\/(?![^/]*pub|known_hosts|authorized_keys|config$)[^/.]+(\.(pem|der|bin|hex|b64|dat|txt|json|sk))?$/i;

const BY_NAME: readonly (readonly [RegExp, SecretKind])[] = [
  [/\/(\.env([._-][^/]*|rc)?|[^/]+\.env|env\.(local|dev|test|staging|prod(uction)?))$/, 'a file of variables'],
  [
    /(\/(id_(rsa|dsa|ecdsa|ed25519)(_sk)?|ssh_host_\w+_key)|[\w-]\.(key|p8|p12|pfx|ppk|keytab|nk|seed))$/,
    'a private key',
  ],
  [/(?<!trust[^/]*)(\.(jks|jceks)|keystore)$/i, 'a private key'],
  [
    /(\/(\.(netrc|pgpass|npmrc|pypirc|git-credentials|erlang\.cookie|vault-token)|\.?htpasswd|pgpass(\.conf)?|kubeconfig|\.kube\/config|\.docker\/config\.json)|\.(creds|tfvars|tfstate))$/,
    'a file of credentials',
  ],
  [
    /(\/\.?secrets\/([^/]+\/)?[^/]+|[/._-](secrets?|passwords?|passphrase|credentials?|token|api[_-]?key|key-?file)(\.(txt|json|ya?ml|toml|ini))?)$/i,
    'a file of credentials',
  ],
];

/** The files of a system that speak of passwords, and have none. */
const OF_SYSTEM = /^\/etc\/(pam\.d\/|nsswitch\.conf$|services$)/;
const CERTIFICATES = /^\s*-----BEGIN (CERTIFICATE|[A-Z ]*PUBLIC KEY)-----/;

/** A longer text is data, of which only private keys are recognized. */
const MOST_TEXT = 2 ** 20;

/**
 * Why a file must not be passed on, if its name or its content says so.
 *
 * @param path its absolute path as its program sees it, or that from the project's folder
 * @param pieces its content in Latin-1. The first piece has all of a small file, and further ones overlap.
 * @param isInstalled whether it is of a published package, whose examples and tests have made-up secrets
 */
export function secretKindOf(
  path: string,
  pieces: Iterable<string>,
  isInstalled = INSTALLED.test(path),
): SecretKind | undefined {
  let isFirst = true;
  for (const piece of pieces) {
    const isBinary = piece.includes('\0');
    // The keys in a published library are those of its self-tests.
    if (isFirst && isInstalled && (isBinary || CODE.test(path))) return undefined;
    if (hasPrivateKey(piece)) return 'a private key';
    const kind = isFirst ? kindOfFile(path, piece, isInstalled) : undefined;
    if (kind) return kind;
    isFirst = false;
  }
  return undefined;
}

function kindOfFile(path: string, content: string, isInstalled: boolean): SecretKind | undefined {
  if (content.trim() === '' || OF_SYSTEM.test(path)) return undefined;
  if (isBinaryKey(content) || /^PuTTY-User-Key-File|^(?=.*"kty"\s*:).*"[dk]"\s*:\s*"/s.test(content.slice(0, 9999)))
    return 'a private key';
  const isPublic = CODE.test(path) || EXAMPLE.test(path) || CERTIFICATES.test(content) || content.startsWith('\x7fELF');
  const named = isPublic ? undefined : kindByName(path, isInstalled);
  if (named) return named;
  if (content.includes('\0') || content.length > MOST_TEXT || CERTIFICATES.test(content)) return undefined;
  // Stock configuration files show passwords in their comments.
  const text = isInstalled || path.startsWith('/etc/') ? content.replace(/^\s*[#;].*$/gm, '') : content;
  const hasSecret = isInstalled
    ? findSecrets(text, 'code').length > 0
    : hasKnownSecret(text) || settingsIn(path, text).length > 0;
  return hasSecret ? 'contains a secret' : undefined;
}

function kindByName(path: string, isInstalled = false): SecretKind | undefined {
  const kind = BY_NAME.find(([pattern]) => pattern.test(path))?.[1];
  if (isInstalled) return kind === 'a file of credentials' ? undefined : kind;
  return kind ?? (NAMED_KEY.test(path) || IN_KEY_FOLDER.test(path) ? 'a private key' : undefined);
}

/**
 * The secret values in a small file, which a program that reads it may print.
 *
 * @param isAllSecret whether a setting such as `--password-file` names it
 */
export function secretsOfFile(path: string, content: string, isAllSecret = false): string[] {
  if (content.includes('\0') || EXAMPLE.test(path)) return [];
  const found = settingsIn(path, content);
  const isPublic = CODE.test(path) || content.startsWith('#!') || CERTIFICATES.test(content);
  const kind = !isPublic && (isAllSecret || kindByName(path));
  if (!kind || kind === 'a file of variables') return found;
  const values = secretsIn(
    { secret: parseConfiguration(path, content) ?? content.replace(/^#.*/gm, '').split('\n') },
    'file',
  );
  // A file such as `keys.txt` may also list the keys of a store.
  return [...found, ...(kind === 'a private key' && values.length > 1 ? values.filter(hasRandomRun) : values)];
}

/** The parser finds what stands below a secret's key. The text also has comments, and values as they are spelled. */
function settingsIn(path: string, text: string): string[] {
  const isCode = CODE.test(path);
  const found = findSecrets(text, isCode ? 'code' : 'file', /\.ya?ml$/.test(path)).map((span) => text.slice(...span));
  if (isCode || !mayNameSecret(text)) return found;
  const values = secretsIn(withKnownSections(parseConfiguration(path, text)), 'file');
  // A value may be folded over several lines, which a program prints as they are.
  const ends = text.split('\n').map((line) => line.replace(/^\s*([\w.-]+\s*[:=]\s*)?["']?|["'\\\s]+$/g, ''));
  return [...found, ...values, ...ends.filter((end) => /\s/.test(end) && values.some((value) => value.includes(end)))];
}

/** The `secrets` of a compose file are only names and paths. The `data` of a Secret of Kubernetes are secrets. */
function withKnownSections(data: unknown): unknown {
  if (Array.isArray(data)) return data.map(withKnownSections);
  const { kind, services, secrets: _, ...rest } = Object(data);
  if (kind === 'Secret') return [data, { secret: [rest.data, rest.stringData] }];
  const all = Object.values(Object(services)).map((service) => ({ ...Object(service), secrets: undefined }));
  return all.some(({ image, build }) => image ?? build) ? [rest, all] : data;
}

/** In DER, a private key or a PKCS #12 store begins with its version, and a certificate or a public key with a sequence. */
function isBinaryKey(content: string): boolean {
  const byte = (at: number): number => content.charCodeAt(at);
  const lengthBytes = byte(1) > 0x80 ? byte(1) - 0x80 : 0;
  const length = [byte(1), byte(2), byte(2) * 256 + byte(3)][lengthBytes];
  const start = 2 + lengthBytes;
  const isDer = byte(0) === 0x30 && length === content.length - start;
  return isDer && byte(start) === 2 && byte(start + 1) === 1 && byte(start + 2) <= 3;
}
