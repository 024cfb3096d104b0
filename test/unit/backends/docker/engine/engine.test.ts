import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../../../src/backends/docker/engine/engine.js';
import { temporaryFolder } from '../../../../support/program.js';

async function problemWith(answer?: RequestListener) {
  const path = join(temporaryFolder(), 'socket');
  if (answer) {
    const server = createServer(answer).listen(path);
    onTestFinished(() => server.close().closeAllConnections());
    await once(server, 'listening');
  }
  return await new Engine({ address: `unix://${path}`, chosenBy: 'DOCKER_HOST' }).problem();
}

describe('an engine', () => {
  it('has no problem if it answers the ping', async () => {
    expect(await problemWith(({ url }, reply) => reply.writeHead(url === '/_ping' ? 200 : 404).end())).toBeUndefined();
  });

  it('is reported with its own words if it refuses the ping', async () => {
    expect(await problemWith((_, reply) => reply.writeHead(400).end('This is an HTTPS server.\n'))).toEqual({
      reason: expect.stringMatching(/: \(HTTP code 400\) This is an HTTPS server\.$/),
      wayOut: expect.stringContaining('DOCKER_TLS_VERIFY=1'),
    });
  });

  it('is reported if its socket is missing', async () => {
    expect((await problemWith())?.reason).toMatch(/^no Docker engine answers at .*ENOENT/);
  });
});
