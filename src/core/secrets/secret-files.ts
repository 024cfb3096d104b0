import { findSecrets, hasPrivateKey } from './find-secrets.js';
import { hasKnownSecret } from './hide-secrets.js';
import { isSecretSetting } from './settings.js';

/** Why a file is a secret, in words that follow its name. */
export type SecretKind = 'a private key' | 'a file of variables' | 'a file of credentials' | 'contains a secret';

/** Folders of installed software. The group is the folder of one package. */
export const INSTALLED =
  /^(.*\/(node_modules\/(@[^/]+\/)?[^/]+|lib\/python[\d.]+)|\/usr\/(lib\w*|share)\/[^/]+|\/usr\/s?bin|\/lib\w*)\//;

const CODE = /\.([cm]?[jt]sx?|py|rb|pl|pm|php|lua|go|rs|java|exs?|erl|c|h|cc|cpp|md|html|map|proto)$/;
const EXAMPLE = /\.(example|sample|template|dist)$/;

const CONFIGURATION = /\.(ya?ml|properties|ini|conf|cfg)$/;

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
    /(\/(\.(netrc|pgpass|npmrc|pypirc|git-credentials|erlang\.cookie|vault-token)|\.?htpasswd|kubeconfig|\.kube\/config|\.docker\/config\.json)|\.(creds|tfvars|tfstate))$/,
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
 * @param path its absolute path, as its program sees it
 * @param pieces its content in Latin-1. The first piece has all of a small file, and further ones overlap.
 */
export function secretKindOf(path: string, pieces: Iterable<string>): SecretKind | undefined {
  const isInstalled = INSTALLED.test(path);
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
  const named = isPublic ? undefined : BY_NAME.find(([pattern]) => pattern.test(path))?.[1];
  if (named && !(isInstalled && named === 'a file of credentials')) return named;
  if (!isPublic && !isInstalled && (NAMED_KEY.test(path) || IN_KEY_FOLDER.test(path))) return 'a private key';
  if (content.includes('\0') || content.length > MOST_TEXT || CERTIFICATES.test(content)) return undefined;
  // Stock configuration files show passwords in their comments.
  const text = isInstalled || path.startsWith('/etc/') ? content.replace(/^\s*[#;].*$/gm, '') : content;
  const hasSecret = isInstalled
    ? findSecrets(text, 'code').length > 0
    : hasKnownSecret(text) || settingsIn(path, text).length > 0;
  return hasSecret ? 'contains a secret' : undefined;
}

/** The secret values in a small file, which a program that reads it may print. */
export function secretsOfFile(path: string, content: string): string[] {
  if (content.includes('\0') || CODE.test(path) || EXAMPLE.test(path)) return [];
  const found = settingsIn(path, content);
  const isOneValue = /^[^\s=]+=*\s*$/.test(content) && kindOfFile(path, content, false) !== undefined;
  return found.length === 0 && isOneValue ? [content.trim()] : found;
}

function settingsIn(path: string, text: string): string[] {
  const found = findSecrets(text, CODE.test(path) ? 'code' : 'text').map(({ start, end }) => text.slice(start, end));
  // Unlike in a log, a value may have several words without quotes.
  const lines = CONFIGURATION.test(path)
    ? [...text.matchAll(/^[ \t-]{0,80}([\w.-]+)[ \t]*[:=][ \t]*(\w[^#\r\n]*)/gm)]
    : [];
  return [
    ...found,
    ...lines.flatMap(([, name = '', value = '']) => (isSecretSetting(name, value.trim()) ? value.trim() : [])),
  ];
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
