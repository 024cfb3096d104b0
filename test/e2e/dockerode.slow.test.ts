import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { assay, temporaryFolder } from '../support/program.js';

const SPY = `process.on('exit', () => {
  const isLoaded = (name) => Object.keys(require.cache).some((file) => file.includes('/node_modules/' + name + '/'));
  console.error('loaded: [' + ['dockerode', 'ssh2', '@grpc'].filter(isLoaded) + ']');
});`;

it('dockerode is loaded only by a command that finds an engine, and without its packages for SSH and gRPC', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'spy.cjs'), SPY);
  const env = { NODE_OPTIONS: '--require ./spy.cjs', DOCKER_HOST: `unix://${folder}/socket` };
  const { stderr } = await assay(folder, ['clean'], env);
  expect(stderr).toMatch(/no Docker engine answers.*loaded: \[\]/s);

  const engine = createServer(({ url }, reply) => reply.end(url === '/version' ? '{"ApiVersion":"1.44"}' : '[]'));
  onTestFinished(() => void engine.close());
  await once(engine.listen(join(folder, 'socket')), 'listening');
  expect((await assay(folder, ['clean'], env)).all).toMatch(/nothing to remove.*loaded: \[dockerode\]/s);
});
