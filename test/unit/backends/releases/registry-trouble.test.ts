import { expect, it } from 'vitest';
import { findRegistryTrouble } from '../../../../src/backends/releases/registry-trouble.js';

it.each([
  ['cargo', '12 |         tls: None,'],
  ['cargo', '   |         ^^^ expected `u16`, found status: 500'],
  ['go', './main.go:7:9: cannot use "dial tcp" (untyped string constant) as int value'],
])("source that %s quotes in an error is not its registry's trouble: %s", (command, line) => {
  expect(findRegistryTrouble(command, [line])).toBeUndefined();
});

it("Go's failed download is its registry's trouble, also at the place of an import", () => {
  const line = 'main.go:3:8: example.com/lib@v1.0.0: Get "https://mirror.test/lib.zip": tls: bad certificate';
  expect(findRegistryTrouble('go', [line])?.why).toContain('TLS');
});
