import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { companionsOf } from '../../../../src/core/contracts/adapter/companions.js';
import { defineSystem } from '../../../../src/systems/plugin/define-system.js';
import raft from '../../../../src/systems/raft.js';
import { REGISTERS } from '../../../support/short-adapters.js';

const node = { ...REGISTERS.node, perNode: { n1: { hostNames: ['primary'] } } };
const options = z.object({ drivers: z.number().default(1) });
const having = (companions: unknown) => defineSystem({ ...REGISTERS, node, options, companions } as never);
const image = 'debian';

describe("an adapter's companions", () => {
  it('may depend on the options, and write a command and an image as nodes do', () => {
    const system = having(({ drivers }: { drivers: number }) => ({ driver: { image, command: `drive ${drivers}` } }));
    const { driver } = companionsOf(system, { drivers: 4 });
    expect(driver?.image).toEqual({ name: 'debian' });
    expect(driver?.command?.({ id: 'driver', nodes: [], options: {} })).toEqual({ command: ['drive', '4'] });
    expect(companionsOf(having({ idle: { program: 'sh' } }), {})).toEqual({ idle: { program: 'sh' } });
  });

  it.each([
    [{ n2: { image } }, 'the name n2, which Assay uses'],
    [{ primary: { image } }, 'the name primary, which n1 uses'],
    [{ a: { image }, b: { image, hostNames: ['a'] } }, 'the name a, which a uses'],
    [{ '../a': { image } }, 'has an auxiliary machine with the invalid name "../a"'],
    [{ a: { image }, b: {} }, 'no `program` or `image` in `companions.b`'],
    [{ a: { imgae: image } }, 'unknown field `companions.a.imgae`'],
    [{ a: 'debian' }, 'no `program` or `image` in `companions.a`'],
    [3, 'has 3 as `companions`'],
    [{ a: { image, comand: 'x' } }, 'unknown field `companions.a.comand`'],
    [{ a: { image, callUs: 0 } }, 'has 0 as `companions.a.callUs`'],
  ])('are refused when it loads: %j', (companions, message) => {
    expect(() => having(companions)).toThrow(message);
  });

  it('need nodes that are servers', () => {
    expect(() => defineSystem({ ...raft, companions: { a: { image } } })).toThrow('its nodes are not servers');
  });
});
