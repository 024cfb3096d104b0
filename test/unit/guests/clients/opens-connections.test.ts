import { expect, it, vi } from 'vitest';
import { opensConnections } from '../../../../src/guests/clients/opens-connections.js';
import { connectedClient } from '../../../../src/systems/clients/connected-client.js';
import { lineClient } from '../../../../src/systems/clients/line-client.js';
import { outcomes } from '../../../../src/systems/clients/outcomes.js';
import { tcpConnection } from '../../../../src/systems/clients/tcp-connection.js';
import { defineSystem, type SystemDefinition } from '../../../../src/systems/plugin/define-system.js';

function opens(client: NonNullable<SystemDefinition['client']>, limits = {}): Promise<boolean> {
  const node = { program: 'server', clientPort: 7000, ports: { admin: 9000 } };
  return opensConnections(defineSystem({ name: 'mine', offers: ['read', 'write'], node, client, limits }), {});
}

it('a client with `ports` and sockets of its own gets its process, and is not tried outside it', async () => {
  const invoke = vi.fn(async () => outcomes.ok());
  expect(await opens(() => ({ invoke }))).toBe(true);
  expect(invoke).not.toHaveBeenCalled();
});

it('one that uses only the connections of Assay needs no process', async () => {
  const outcome = () => outcomes.ok();
  expect(await opens((context) => lineClient(context, { request: () => 'ping', outcome }))).toBe(false);
  expect(
    await opens((context) =>
      connectedClient(context, {
        connect: (node) => tcpConnection(context.requests, node),
        invoke: async () => outcome(),
      }),
    ),
  ).toBe(false);
});

it('it gets one if it also asks for an address', async () => {
  expect(
    await opens((context) => {
      context.address('n1');
      return lineClient(context, { request: () => 'ping', outcome: () => outcomes.ok() });
    }),
  ).toBe(true);
});

it.each([true, false])('`usesOnlyRequests: %s` decides, without a trial', async (usesOnlyRequests) => {
  const request = vi.fn(() => 'ping');
  const hasProcess = await opens((context) => lineClient(context, { request, outcome: () => outcomes.ok() }), {
    usesOnlyRequests,
  });
  expect(hasProcess).toBe(!usesOnlyRequests);
  expect(request).not.toHaveBeenCalled();
});
