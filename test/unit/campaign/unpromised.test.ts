import { expect, it } from 'vitest';
import { unpromisedChecks } from '../../../src/campaign/certificate/unpromised.js';
import type { System } from '../../../src/core/contracts/system.js';
import etcd from '../../../src/systems/etcd.js';

it.each([true, false])('a certificate lists the check that `mayStayDown: %s` turns off', (mayStayDown) => {
  const off = unpromisedChecks({ ...etcd, mayStayDown } as System, etcd.options.parse({}), {
    nodes: 3,
    virtualTime: true,
  });
  expect(off.some(({ promise }) => promise === 'mayStayDown')).toBe(mayStayDown);
});
