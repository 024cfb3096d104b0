import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';

/** The context's name that means "no context". */
const DEFAULT_CONTEXT = 'default';
/** The port at which Docker's own clients expect TLS. */
const TLS_PORT = '2376';

/** Certificates for an engine behind TLS. */
export interface TlsCertificates {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  /** Whether the engine's certificate is verified: by `ca`, or else by the authorities that this machine trusts. */
  readonly verify: boolean;
}

/** The chosen engine, and the setting that chose it. */
export interface EngineChoice {
  /** Address in Docker's notation: `unix:///var/run/docker.sock`, `tcp://docker:2376`, `ssh://me@server`. */
  readonly address: string;
  /** The setting, in words: "DOCKER_HOST", "the context colima, by DOCKER_CONTEXT", "the default". */
  readonly chosenBy: string;
  readonly tls?: TlsCertificates;
}

const configSchema = z.object({ currentContext: z.string().optional() });
const contextSchema = z.object({
  Name: z.string().optional(),
  Endpoints: z.object({
    docker: z.object({ Host: z.string().optional(), SkipTLSVerify: z.boolean().optional() }).optional(),
  }),
});

/**
 * The engine that the `docker` command would use: that of `DOCKER_HOST`, else of the context in `DOCKER_CONTEXT`, else
 * of the configuration's `currentContext`, else the default socket. The order follows docker/cli's
 * `resolveContextName`; the files are laid out as in its `cli/context/store`.
 *
 * @throws AssayError `no-engine` if a variable or a file names something that does not exist
 */
export function chooseEngine(environment: NodeJS.ProcessEnv = process.env, home = homedir()): EngineChoice {
  // An empty variable counts as unset. Env files may leave trailing spaces and carriage returns.
  const variable = (name: string) => environment[name]?.trim() || undefined;
  const folder = variable('DOCKER_CONFIG') ?? join(home, '.docker');
  const host = variable('DOCKER_HOST');
  if (host !== undefined) {
    const address = host.includes('://') ? host : `tcp://${host}`;
    const tls = address.startsWith('tcp:') ? tlsOfEnvironment(address, variable, folder) : undefined;
    return { address, chosenBy: 'DOCKER_HOST', ...(tls && { tls }) };
  }
  const named = variable('DOCKER_CONTEXT');
  const configFile = join(folder, 'config.json');
  const context = named ?? readJson(configFile, configSchema)?.currentContext;
  if (context === undefined || context === '' || context === DEFAULT_CONTEXT) {
    return { address: defaultAddress(environment, home), chosenBy: 'the default' };
  }
  return readContext(folder, context, named === undefined ? `currentContext in ${configFile}` : 'DOCKER_CONTEXT');
}

/** TLS settings from the environment. Only `DOCKER_TLS` without `DOCKER_TLS_VERIFY` turns verification off. */
function tlsOfEnvironment(
  address: string,
  variable: (name: string) => string | undefined,
  configFolder: string,
): TlsCertificates | undefined {
  const verify = variable('DOCKER_TLS_VERIFY') !== undefined || variable('DOCKER_TLS') === undefined;
  const wanted = ['DOCKER_TLS_VERIFY', 'DOCKER_TLS'].some((name) => variable(name) !== undefined);
  if (!wanted && !address.endsWith(`:${TLS_PORT}`)) return undefined;
  const named = variable('DOCKER_CERT_PATH');
  const files = readTlsFiles(named ?? configFolder);
  if (named !== undefined && Object.keys(files).length === 0) {
    throw new AssayError(
      'no-engine',
      `DOCKER_CERT_PATH names ${named}, which contains neither ca.pem nor cert.pem and key.pem`,
      'Name the folder with the client certificates. In GitLab CI, that is /certs/client, which the job must share with the Docker service.',
    );
  }
  return { ...files, verify };
}

function readContext(folder: string, name: string, namedBy: string): EngineChoice {
  const store = join(folder, 'contexts');
  const id = createHash('sha256').update(name).digest('hex');
  const file = join(store, 'meta', id, 'meta.json');
  const docker = readJson(file, contextSchema)?.Endpoints.docker;
  if (docker === undefined) {
    const others = contextNames(store);
    throw new AssayError(
      'no-engine',
      `There is no Docker context ${name}, which ${namedBy} asks for (${file} is missing or names no engine)`,
      `Choose another context with DOCKER_CONTEXT or \`docker context use\`: ${[DEFAULT_CONTEXT, ...others].join(', ')}. ` +
        'Or name the engine itself with DOCKER_HOST.',
    );
  }
  const files = readTlsFiles(join(store, 'tls', id, 'docker'));
  const hasTls = Object.keys(files).length > 0 || docker.SkipTLSVerify === true;
  return {
    address: docker.Host || defaultAddress(process.env, homedir()),
    chosenBy: `the context ${name}, by ${namedBy}`,
    ...(hasTls && { tls: { ...files, verify: docker.SkipTLSVerify !== true } }),
  };
}

function contextNames(store: string): string[] {
  const meta = join(store, 'meta');
  if (!existsSync(meta)) return [];
  const names = readdirSync(meta).map((id) => readJson(join(meta, id, 'meta.json'), contextSchema)?.Name);
  return names.filter((name) => name !== undefined).sort();
}

function readTlsFiles(folder: string): Omit<TlsCertificates, 'verify'> {
  const read = (name: string) => {
    const path = join(folder, `${name}.pem`);
    return existsSync(path) ? { [name]: readOrExplain(path) } : {};
  };
  return { ...read('ca'), ...read('cert'), ...read('key') };
}

/** Reads and validates a JSON file; undefined if the file does not exist. */
function readJson<T>(path: string, schema: z.ZodType<T>): T | undefined {
  if (!existsSync(path)) return undefined;
  const text = readOrExplain(path);
  try {
    return schema.parse(JSON.parse(text));
  } catch (error) {
    const detail = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
    throw new AssayError('no-engine', `${path} does not have Docker's format: ${detail}`, wayOutOfFiles);
  }
}

const wayOutOfFiles = 'Correct that file, or name the engine with DOCKER_HOST.';

function readOrExplain(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new AssayError('no-engine', `${path} cannot be read: ${messageOf(error)}`, wayOutOfFiles, { cause: error });
  }
}

function defaultAddress(environment: NodeJS.ProcessEnv, home: string): string {
  if (process.platform === 'win32') return 'npipe:////./pipe/docker_engine';
  return `unix://${defaultSocket(environment, home)}`;
}

/** Docker's usual socket. If that does not exist, the first that does among those of other engines. */
export function defaultSocket(
  environment: NodeJS.ProcessEnv,
  home: string,
  exists: (path: string) => boolean = existsSync,
): string {
  const { XDG_RUNTIME_DIR: runtime, TMPDIR: temporary } = environment;
  const usual = '/var/run/docker.sock';
  const sockets = [
    usual,
    join(home, '.docker/run/docker.sock'),
    join(home, '.colima/default/docker.sock'),
    ...(runtime ? [join(runtime, 'docker.sock'), join(runtime, 'podman/podman.sock')] : []),
    // Podman's machine on macOS, from version 5 and before it.
    ...(temporary ? [join(temporary, 'podman/podman-machine-default-api.sock')] : []),
    join(home, '.local/share/containers/podman/machine/podman.sock'),
    '/run/podman/podman.sock',
  ];
  return sockets.find(exists) ?? usual;
}
