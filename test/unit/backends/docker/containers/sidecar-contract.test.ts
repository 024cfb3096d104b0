import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  CONTROL_PORT,
  DATAGRAM_PORT,
  ECHO_PORT,
  FIRST_RELAY_PORT,
  SERVER_UID,
  SIDECAR_UID,
} from '../../../../../src/backends/docker/containers/sidecar-contract.js';

const read = (name: string) => readFileSync(new URL(`../../../../../docker/${name}`, import.meta.url), 'utf8');

it('docker/sidecar.mjs listens on the ports that the Docker backend uses, and leaves those of the relay free', () => {
  const ports = Object.fromEntries(
    [...read('sidecar.mjs').matchAll(/^const (\w+_PORT) = (\d+);$/gm)].map(([, name, port]) => [name, Number(port)]),
  );
  expect(ports).toEqual({ CONTROL_PORT, DATAGRAM_PORT, ECHO_PORT });
  expect(Math.max(...Object.values<number>(ports))).toBeLessThan(FIRST_RELAY_PORT);
});

it('docker/Dockerfile runs servers as the user that owns their data, not as the user of the sidecars', () => {
  const dockerfile = read('Dockerfile');
  const servers = [...dockerfile.matchAll(/^USER (\d+):(\d+)$/gm)].flatMap(([, user, group]) => [user, group]);
  expect(new Set(servers)).toEqual(new Set([String(SERVER_UID)]));
  expect(dockerfile).toContain(`install -d -o ${SERVER_UID} -g ${SERVER_UID} /assay/data`);
  expect(SIDECAR_UID).not.toBe(SERVER_UID);
});
