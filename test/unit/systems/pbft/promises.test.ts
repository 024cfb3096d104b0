import { expect, it } from 'vitest';
import { findPlugin, loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { parseOptions } from '../../../../src/run/catalogue/parse-options.js';
import { PbftWorld } from '../../consensus/pbft/world.js';

const catalogue = await loadCatalogue('.');
const pbft = findPlugin('system', 'pbft', catalogue.systems);

it.each([4, 5, 6, 7])(
  'a bare quorum of %i replicas needs the promised election time if the next primaries are down',
  (size) => {
    const options = parseOptions('pbft', pbft.options, { viewChangeTimeoutMs: '200ms' });
    const { quorum = size, electionMs = 0 } = pbft.steadiness?.(options, size) ?? {};
    const world = new PbftWorld({ size, options: { viewChangeTimeoutMs: 200 } });
    const up = world.ids.slice(size - quorum);
    for (const id of world.ids) if (!up.includes(id)) world.crash(id);
    const asked = world.ask(world.keys.create('c1'), 1, { f: 'append', key: 'x', value: 1 }, up);
    const isServed = () => world.accepted(asked) !== undefined;
    expect(world.run(electionMs - 10, isServed)).toBe(false);
    expect(world.run(150, isServed)).toBe(true);
  },
);
