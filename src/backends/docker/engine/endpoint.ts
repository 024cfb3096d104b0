import { get, type IncomingMessage } from 'node:http';
import { Agent, get as getSecurely } from 'node:https';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { AssayError } from '../../../core/kernel/errors.js';
import type { EngineChoice } from './choice.js';
import { loadDockerode } from './load-dockerode.js';

const PING_TIMEOUT_MS = 5000;

/** The endpoint of an engine's API, in the options of Node's `http.request` and `https.request`. */
export type EngineEndpoint = { readonly socketPath: string } | TcpPlace;

interface TcpPlace {
  readonly protocol: 'http:' | 'https:';
  readonly host: string;
  readonly port: number;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly rejectUnauthorized?: boolean;
}

/** @throws AssayError `no-engine` if this is not the address of an engine */
export function endpointOf({ address, chosenBy, tls }: EngineChoice): EngineEndpoint {
  const [scheme = '', rest = ''] = address.split('://');
  if ((scheme === 'unix' || scheme === 'npipe') && rest !== '') return { socketPath: rest };
  const url = ['tcp', 'http', 'https'].includes(scheme) && URL.canParse(`http://${rest}`) && new URL(`http://${rest}`);
  if (!url) {
    throw new AssayError(
      'no-engine',
      `${address} is not the address of a Docker engine (${chosenBy})`,
      'An address looks like unix:///var/run/docker.sock, tcp://docker:2375 or ssh://user@host.',
    );
  }
  // Strip the brackets that a URL puts around an IPv6 address: sockets do not accept them.
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const hasTls = tls !== undefined || scheme === 'https';
  // Look for port 80 in the text, because `URL` drops it as HTTP's default.
  const isPort80 = /:80(\/|$)/.test(rest);
  const port = Number(url.port) || (isPort80 ? 80 : hasTls ? 2376 : 2375);
  if (!hasTls) return { protocol: 'http:', host, port };
  const { verify = true, ...files } = tls ?? {};
  return { protocol: 'https:', host, port, ...files, rejectUnauthorized: verify };
}

/** Throws unless an engine answers. It does without dockerode, because many commands only look for an engine. */
export async function ping(endpoint: EngineEndpoint): Promise<void> {
  const send = 'protocol' in endpoint && endpoint.protocol === 'https:' ? getSecurely : get;
  const request = send({ ...endpoint, path: '/_ping', timeout: PING_TIMEOUT_MS });
  request.on('timeout', () => request.destroy(new Error(`no answer within ${PING_TIMEOUT_MS} ms`)));
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    request.on('response', resolve).on('error', reject),
  );
  const said = await text(response);
  if (response.statusCode !== 200) throw new Error(`(HTTP code ${response.statusCode}) ${said}`);
}

export function dockerClientAt(endpoint: EngineEndpoint): Docker {
  if ('socketPath' in endpoint) return createWithoutEnvironment({ socketPath: endpoint.socketPath });
  const { protocol, rejectUnauthorized, ...rest } = endpoint;
  if (protocol === 'http:') return createWithoutEnvironment({ ...rest, protocol: 'http' });
  const agent = new Agent({ keepAlive: true, rejectUnauthorized: rejectUnauthorized !== false });
  return createWithoutEnvironment({ ...rest, protocol: 'https', agent });
}

/**
 * Creates a dockerode client while `DOCKER_HOST` is temporarily unset. Otherwise dockerode would merge `DOCKER_HOST`
 * and `DOCKER_CERT_PATH` into the explicit options, and throw if it cannot read the certificates, even unused ones.
 * Without `DOCKER_HOST` it ignores both variables.
 */
function createWithoutEnvironment(options: Docker.DockerOptions & { readonly agent?: Agent }): Docker {
  const Client = loadDockerode();
  const { DOCKER_HOST } = process.env;
  delete process.env.DOCKER_HOST;
  try {
    return new Client(options);
  } finally {
    if (DOCKER_HOST !== undefined) process.env.DOCKER_HOST = DOCKER_HOST;
  }
}
