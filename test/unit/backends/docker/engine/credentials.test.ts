import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { credentialsFor } from '../../../../../src/backends/docker/engine/credentials.js';
import { temporaryFolder } from '../../../../support/program.js';

const HUB = 'https://index.docker.io/v1/';
const login = (username: string) => ({ auth: btoa(`${username}:a:b`) });

/** Each helper answers with its own name and with the key that it was asked for. */
const HELPERS = {
  store: 'echo "{\\"Username\\": \\"store\\", \\"Secret\\": \\"$1 $(cat)\\"}"',
  token: 'echo \'{"Username": "<token>", "Secret": "t"}\'',
  empty: 'echo credentials not found in native keychain; exit 1',
};

function lookUp(image: string, config: object | string, more: NodeJS.ProcessEnv = {}) {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'config.json'), typeof config === 'string' ? config : JSON.stringify(config));
  for (const [name, script] of Object.entries(HELPERS)) {
    writeFileSync(join(folder, `docker-credential-${name}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  return credentialsFor(image, { DOCKER_CONFIG: folder, PATH: `${folder}:/usr/bin:/bin`, ...more });
}

describe('the credentials for an image', () => {
  const auths = {
    [`${HUB}access-token`]: login('other service'),
    [HUB]: login('hub'),
    'https://old.example/v2/': login('old'),
    'own.example:5000': login('port'),
    localhost: login('local'),
  };

  it.each([
    ['redis:7', 'hub'],
    ['team/server', 'hub'],
    ['docker.io/library/redis@sha256:12', 'hub'],
    ['old.example/a/b', 'old'],
    ['own.example:5000/a:1', 'port'],
    ['localhost/a', 'local'],
    ['own.example/a', undefined],
  ])('are those of its registry and of no other: %s', async (image, username) => {
    const { auth } = await lookUp(image, { auths });
    expect(auth && [auth.username, auth.password]).toEqual(username && [username, 'a:b']);
  });

  it('come from DOCKER_AUTH_CONFIG, else from the helper of the registry, else from the store', async () => {
    const config = { auths, credsStore: 'store', credHelpers: { 'old.example': 'token' } };
    expect((await lookUp('redis', config)).auth).toEqual({
      serveraddress: HUB,
      username: 'store',
      password: `get ${HUB}`,
    });
    expect((await lookUp('old.example/a', config)).auth).toEqual({ serveraddress: 'old.example', identitytoken: 't' });
    const variable = { DOCKER_AUTH_CONFIG: JSON.stringify({ auths: { 'old.example': login('job') } }) };
    expect((await lookUp('old.example/a', config, variable)).auth).toMatchObject({ username: 'job' });
  });

  it('may be an identity token in a file with a byte order mark', async () => {
    const config = `\uFEFF${JSON.stringify({ auths: { 'a.example': { auth: btoa('id:'), identitytoken: 't' } } })}\r\n`;
    expect((await lookUp('a.example/a', config)).auth).toMatchObject({ username: 'id', identitytoken: 't' });
  });

  it.each([
    ['empty', 'says "credentials not found in native keychain"'],
    ['absent', 'is not on the PATH'],
  ])('are none if the helper is %s, so that public images can be pulled', async (credsStore, reason) => {
    const source = `no credentials: docker-credential-${credsStore} ${reason}`;
    expect(await lookUp('redis', { credsStore })).toEqual({ registry: 'docker.io', auth: undefined, source });
  });

  it('are not quoted if their file is malformed', async () => {
    const attempt = lookUp('redis', '{"auths": hunter2}');
    await expect(attempt).rejects.toThrow(/^(?!.*hunter2).*config.json does not have Docker's format/s);
  });
});
