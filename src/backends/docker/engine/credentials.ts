import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';

/** The name under which the `docker` command stores the credentials of Docker Hub. */
const HUB_KEY = 'https://index.docker.io/v1/';
const HUB_HOSTS: readonly string[] = ['docker.io', 'index.docker.io'];
/** Long, because a credential helper may ask the user to unlock a keychain. */
const HELPER_TIMEOUT_MS = 120_000;

/** What the engine takes as `X-Registry-Auth`. */
interface RegistryAuth {
  readonly serveraddress: string;
  readonly username?: string;
  readonly password?: string;
  readonly identitytoken?: string;
  readonly registrytoken?: string;
}

export interface Credentials {
  /** The registry's host, with its port. */
  readonly registry: string;
  /** Undefined if there are none. */
  readonly auth: RegistryAuth | undefined;
  /** Where the credentials come from, or why there are none: "the credentials in /home/me/.docker/config.json". */
  readonly source: string;
}

const text = z.string().nullish();
const entrySchema = z.object({ auth: text, username: text, password: text, identitytoken: text, registrytoken: text });
const configSchema = z.object({
  auths: z.record(z.string(), entrySchema).nullish(),
  credsStore: text,
  credHelpers: z.record(z.string(), z.string()).nullish(),
});
type Config = z.output<typeof configSchema>;
const helperSchema = z.object({ Username: z.string(), Secret: z.string() });

/**
 * The credentials with which the `docker` command would pull an image: those in `DOCKER_AUTH_CONFIG`, else those of the
 * registry's helper in `credHelpers`, else of `credsStore`, else those in `auths`. If a helper fails, the pull uses no
 * credentials, because the image may be public.
 *
 * @throws AssayError `image-build` if the configuration is malformed
 */
export async function credentialsFor(
  image: string,
  environment: NodeJS.ProcessEnv = process.env,
  home = homedir(),
): Promise<Credentials> {
  const registry = registryOf(image);
  const variable = environment.DOCKER_AUTH_CONFIG?.trim();
  const given = variable ? storedIn(parseConfig('DOCKER_AUTH_CONFIG', variable), registry) : undefined;
  if (given) return { registry, auth: given, source: 'the credentials in DOCKER_AUTH_CONFIG' };
  const file = join(environment.DOCKER_CONFIG?.trim() || join(home, '.docker'), 'config.json');
  const config = existsSync(file) ? parseConfig(file, readFileSync(file, 'utf8')) : {};
  const helper = entryOf(config.credHelpers, registry) ?? config.credsStore;
  if (helper) return { registry, ...(await askHelper(`docker-credential-${helper}`, registry, environment)) };
  const auth = storedIn(config, registry);
  return { registry, auth, source: auth ? `the credentials in ${file}` : `no credentials: ${file} has none` };
}

/** The registry of an image: the first part of its name if that looks like a host, otherwise Docker Hub. */
function registryOf(image: string): string {
  const [first = '', ...rest] = image.split('/');
  return rest.length > 0 && /[.:A-Z]|^localhost$/.test(first) ? hostOf(first) : 'docker.io';
}

/**
 * The host in a key of Docker's configuration. The key may be a whole URL, as old versions of `docker login` stored it.
 */
function hostOf(key: string): string {
  const [host = ''] = key.replace(/^https?:\/\//, '').split('/');
  return HUB_HOSTS.includes(host) ? 'docker.io' : host;
}

function keyOf(registry: string): string {
  return registry === 'docker.io' ? HUB_KEY : registry;
}

/**
 * Finds a registry's entry. Other keys that start with {@link HUB_KEY} are skipped: under them, `docker login` stores
 * tokens for other Docker Hub services.
 */
function entryOf<Entry>(entries: Record<string, Entry> | null | undefined, registry: string): Entry | undefined {
  const isOfRegistry = (key: string) => hostOf(key) === registry && !key.startsWith(HUB_KEY);
  return entries?.[keyOf(registry)] ?? Object.entries(entries ?? {}).find(([key]) => isOfRegistry(key))?.[1];
}

function storedIn({ auths }: Config, registry: string): RegistryAuth | undefined {
  const { auth, ...entry } = entryOf(auths, registry) ?? {};
  const [, username = entry.username, password = entry.password] =
    /^([^:]*):(.*)$/s.exec(Buffer.from(auth ?? '', 'base64').toString()) ?? [];
  const fields = Object.entries({ ...entry, username, password }).filter(([, value]) => value);
  return fields.length === 0 ? undefined : { serveraddress: keyOf(registry), ...Object.fromEntries(fields) };
}

/** Asks a credential helper for a registry's credentials, with the protocol of docker/docker-credential-helpers. */
async function askHelper(
  helper: string,
  registry: string,
  environment: NodeJS.ProcessEnv,
): Promise<Omit<Credentials, 'registry'>> {
  const serveraddress = keyOf(registry);
  const none = (reason: string) => ({ auth: undefined, source: `no credentials: ${helper} ${reason}` });
  const options = { input: serveraddress, env: environment, extendEnv: false, timeout: HELPER_TIMEOUT_MS };
  const { failed, code, timedOut, stdout, stderr } = await execa(helper, ['get'], { ...options, reject: false });
  if (code === 'ENOENT') return none('is not on the PATH');
  if (timedOut) return none('does not answer');
  if (failed) return none(`says "${`${stdout} ${stderr}`.trim()}"`);
  const answer = helperSchema.safeParse(jsonIn(stdout));
  if (!answer.success) return none('does not answer with `Username` and `Secret`');
  const { Username: username, Secret: secret } = answer.data;
  if (secret === '') return none('has none');
  const auth = username === '<token>' ? { identitytoken: secret } : { username, password: secret };
  return { auth: { serveraddress, ...auth }, source: `the credentials from ${helper}` };
}

function parseConfig(where: string, content: string): Config {
  try {
    return configSchema.parse(content.trim() === '' ? {} : jsonIn(content));
  } catch (error) {
    const detail = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
    throw new AssayError('image-build', `${where} does not have Docker's format: ${detail}`, 'Correct its JSON.');
  }
}

/** Parses JSON; undefined if it is invalid. The parser's message is dropped, because it could quote secrets. */
function jsonIn(content: string): unknown {
  return tryOrUndefined(() => JSON.parse(content.trim()));
}
