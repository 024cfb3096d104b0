import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { chooseEngine, defaultSocket } from '../../../../../src/backends/docker/engine/choice.js';
import { dockerClientAt, endpointOf } from '../../../../../src/backends/docker/engine/endpoint.js';

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'assay-test-'));
});
afterEach(() => rmSync(home, { recursive: true }));

/** Writes a context like `docker context create`. */
function makeContext(name: string, endpoint: object, certificates: Readonly<Record<string, string>> = {}): void {
  const id = createHash('sha256').update(name).digest('hex');
  const store = join(home, '.docker', 'contexts');
  mkdirSync(join(store, 'meta', id), { recursive: true });
  writeFileSync(
    join(store, 'meta', id, 'meta.json'),
    JSON.stringify({ Name: name, Metadata: {}, Endpoints: { docker: endpoint } }),
  );
  for (const [file, content] of Object.entries(certificates)) {
    mkdirSync(join(store, 'tls', id, 'docker'), { recursive: true });
    writeFileSync(join(store, 'tls', id, 'docker', file), content);
  }
}

function configure(text: string): void {
  mkdirSync(join(home, '.docker'), { recursive: true });
  writeFileSync(join(home, '.docker', 'config.json'), text);
}

it.each([
  '/me/.docker/run/docker.sock',
  '/me/.colima/default/docker.sock',
  '/run/user/7/podman/podman.sock',
  '/var/folders/T/podman/podman-machine-default-api.sock',
])("without Docker's usual socket, the default is %s if it exists", (socket) => {
  const environment = { XDG_RUNTIME_DIR: '/run/user/7', TMPDIR: '/var/folders/T/' };
  const among = (...existing: string[]) => defaultSocket(environment, '/me', (path) => existing.includes(path));
  expect([among(socket), among(socket, '/var/run/docker.sock')]).toEqual([socket, '/var/run/docker.sock']);
});

describe('the chosen engine is that of the docker command', () => {
  beforeEach(() => {
    makeContext('colima', { Host: 'unix:///colima/docker.sock' });
    makeContext('rootless', { Host: 'unix:///run/user/1000/docker.sock' });
    configure('{"auths": {}, "currentContext": "colima"}');
  });

  it('DOCKER_HOST takes precedence over DOCKER_CONTEXT, and DOCKER_CONTEXT over the current context', () => {
    const environment = { DOCKER_HOST: 'tcp://docker:2375', DOCKER_CONTEXT: 'rootless' };
    expect(chooseEngine(environment, home)).toEqual({ address: 'tcp://docker:2375', chosenBy: 'DOCKER_HOST' });
    expect(chooseEngine({ ...environment, DOCKER_HOST: '' }, home)).toEqual({
      address: 'unix:///run/user/1000/docker.sock',
      chosenBy: 'the context rootless, by DOCKER_CONTEXT',
    });
    expect(chooseEngine({}, home)).toEqual({
      address: 'unix:///colima/docker.sock',
      chosenBy: `the context colima, by currentContext in ${join(home, '.docker', 'config.json')}`,
    });
  });

  it('the context "default" or a missing configuration selects the default socket', () => {
    const usual = { address: 'unix:///var/run/docker.sock', chosenBy: 'the default' };
    expect(chooseEngine({ DOCKER_CONTEXT: 'default' }, home)).toEqual(usual);
    expect(chooseEngine({ DOCKER_CONFIG: join(home, 'nowhere') }, home)).toEqual(usual);
  });

  it('contexts are read from DOCKER_CONFIG if it is set', () => {
    const moved = { DOCKER_CONFIG: join(home, '.docker') };
    expect(chooseEngine(moved, '/nobody')).toMatchObject({ address: 'unix:///colima/docker.sock' });
  });

  it('the error for a missing context names it and the existing ones', () => {
    expect(() => chooseEngine({ DOCKER_CONTEXT: 'colma' }, home)).toThrow(
      expect.objectContaining({
        code: 'no-engine',
        message: expect.stringContaining('no Docker context colma, which DOCKER_CONTEXT asks for'),
        wayOut: expect.stringContaining('default, colima, rootless'),
      }),
    );
  });

  it('the error for an unreadable configuration names the file', () => {
    configure('{"currentContext": ');
    expect(() => chooseEngine({}, home)).toThrow(/config\.json does not have Docker's format/);
    expect(chooseEngine({ DOCKER_HOST: 'tcp://docker:2375' }, home)).toMatchObject({ chosenBy: 'DOCKER_HOST' });
  });
});

describe('certificates', () => {
  it('come from DOCKER_CERT_PATH if TLS is requested or the port is the one for TLS', () => {
    writeFileSync(join(home, 'ca.pem'), 'authority');
    const environment = { DOCKER_HOST: 'tcp://docker:2376', DOCKER_CERT_PATH: home };
    const tls = { ca: 'authority', verify: true };
    expect(chooseEngine(environment, home)).toMatchObject({ tls });
    expect(chooseEngine({ ...environment, DOCKER_HOST: 'docker:1', DOCKER_TLS_VERIFY: '1' }, home)).toMatchObject({
      address: 'tcp://docker:1',
      tls,
    });
    expect(chooseEngine({ ...environment, DOCKER_TLS: '1' }, home)).toMatchObject({ tls: { verify: false } });
    expect(chooseEngine({ ...environment, DOCKER_HOST: 'tcp://docker:2375' }, home)).not.toHaveProperty('tls');
  });

  it('cause an error that names the folder if they are missing', () => {
    const environment = { DOCKER_HOST: 'tcp://docker:2376', DOCKER_CERT_PATH: '/certs/client' };
    expect(() => chooseEngine(environment, home)).toThrow(/DOCKER_CERT_PATH names \/certs\/client/);
  });

  it('of a context are stored with it', () => {
    const files = { 'ca.pem': 'authority', 'cert.pem': 'me', 'key.pem': 'secret' };
    makeContext('far', { Host: 'tcp://far:2376', SkipTLSVerify: false }, files);
    expect(chooseEngine({ DOCKER_CONTEXT: 'far' }, home).tls).toEqual({
      ca: 'authority',
      cert: 'me',
      key: 'secret',
      verify: true,
    });
    makeContext('trusting', { Host: 'tcp://far:2376', SkipTLSVerify: true });
    expect(chooseEngine({ DOCKER_CONTEXT: 'trusting' }, home).tls).toEqual({ verify: false });
  });
});

describe('the address of an engine', () => {
  const endpoint = (address: string, tls?: { verify: boolean }) =>
    endpointOf({ address, chosenBy: 'DOCKER_HOST', ...(tls && { tls }) });

  it('is a socket, or a host with an optional port', () => {
    expect(endpoint('unix:///run/docker.sock')).toEqual({ socketPath: '/run/docker.sock' });
    expect(endpoint('tcp://docker')).toEqual({ protocol: 'http:', host: 'docker', port: 2375 });
    expect(endpoint('tcp://docker:80')).toMatchObject({ port: 80 });
    expect(endpoint('tcp://[::1]:5')).toEqual({ protocol: 'http:', host: '::1', port: 5 });
    expect(endpoint('tcp://docker', { verify: false })).toEqual({
      protocol: 'https:',
      host: 'docker',
      port: 2376,
      rejectUnauthorized: false,
    });
  });

  it('is refused with examples if it is malformed', () => {
    for (const address of ['unix://', 'tcp://', 'tcp://a b', 'fd://3', 'tcp://docker:99999']) {
      expect(() => endpoint(address), address).toThrow(/is not the address of a Docker engine \(DOCKER_HOST\)/);
    }
  });

  it('is used by dockerode, whatever the environment contains', () => {
    const { DOCKER_HOST, DOCKER_CERT_PATH } = process.env;
    Object.assign(process.env, { DOCKER_HOST: 'tcp://other:2376', DOCKER_CERT_PATH: '/nowhere' });
    try {
      expect(dockerClientAt(endpoint('unix:///a.sock')).modem).toMatchObject({
        socketPath: '/a.sock',
        host: undefined,
      });
      expect(dockerClientAt(endpoint('tcp://docker')).modem).toMatchObject({
        host: 'docker',
        port: 2375,
        protocol: 'http',
      });
      expect(process.env.DOCKER_HOST).toBe('tcp://other:2376');
    } finally {
      for (const [name, value] of Object.entries({ DOCKER_HOST, DOCKER_CERT_PATH })) {
        if (value === undefined) delete process.env[name];
        else process.env[name] = value;
      }
    }
  });
});
