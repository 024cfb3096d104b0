import { expect, it, vi } from 'vitest';
import type { ClientContext } from '../../../../src/core/contracts/system.js';
import { opensConnections } from '../../../../src/guests/clients/opens-connections.js';
import { connectedClient } from '../../../../src/systems/clients/connected-client.js';
import { lineClient } from '../../../../src/systems/clients/line-client.js';
import { outcomes } from '../../../../src/systems/clients/outcomes.js';
import { tcpConnection } from '../../../../src/systems/clients/tcp-connection.js';
import { defineSystem, type SystemDefinition } from '../../../../src/systems/plugin/define-system.js';

const outcome = () => outcomes.ok();
const pinging = (context: ClientContext<unknown>) => lineClient(context, { request: () => 'ping', outcome });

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
  expect(await opens((context) => pinging(context))).toBe(false);
  expect(
    await opens((context) =>
      connectedClient(context, {
        connect: (node) => tcpConnection(context.requests, node),
        invoke: async () => outcome(),
      }),
    ),
  ).toBe(false);
});

it('it gets one if it also asks for an address, even in a promise that nobody awaits', async () => {
  expect(
    await opens((context) => {
      void (async () => context.address('n1'))();
      return pinging(context);
    }),
  ).toBe(true);
});

it.each([true, false])('an adapter that declares `usesOnlyRequests: %s` is not tried', async (usesOnlyRequests) => {
  const client = vi.fn(pinging);
  expect(await opens(client, { usesOnlyRequests })).toBe(!usesOnlyRequests);
  expect(client).not.toHaveBeenCalled();
});
