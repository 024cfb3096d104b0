import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Cluster } from '../../../src/backends/cluster.js';
import { dockerBackend } from '../../../src/backends/docker/backend.js';
import { NodeContainer } from '../../../src/backends/docker/containers/node-container.js';
import { SidecarClient } from '../../../src/backends/docker/faults/sidecars.js';
import { FAULT_TIMEOUTS_MS } from '../../../src/backends/patience.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import { EXAMPLES } from '../../contract/examples.js';
import { startWitnesses } from '../../contract/promises.js';
import { witnessServer } from '../../contract/witness/systems.js';
import { lacksDocker } from '../../support/requirements.js';

type Mutation = () => unknown;

/** Does not retry probes: one that can never confirm its fault would be retried for 10 s. */
const impatient = () => vi.spyOn(FAULT_TIMEOUTS_MS, 'probe', 'get').mockReturnValue(0);

const keepsRules: Mutation = () =>
  vi.spyOn(NodeContainer.prototype, 'executeInNetwork').mockResolvedValue({ exitCode: 0, output: '' });

const holdsNothing: Mutation = () => vi.spyOn(NodeContainer.prototype, 'hold').mockResolvedValue(Symbol());

const { setRoutes } = SidecarClient.prototype;
const relaysAtOnce: Mutation = () =>
  vi.spyOn(SidecarClient.prototype, 'setRoutes').mockImplementation(function (this: SidecarClient, node, routes) {
    const none = { meanMs: 0, jitterMs: 0 };
    return setRoutes.call(
      this,
      node,
      routes.map((route) => ({ ...route, out: none, back: none })),
    );
  });

/**
 * injectors.test.ts shows that an unconfirmed fault makes a run unknown. The relay that reorders a stream needs no container:
 * see test/unit/docker/relay.test.ts.
 */
describe.skipIf(await lacksDocker())('the probes in Docker notice', () => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await startWitnesses(dockerBackend, witnessServer);
  });
  afterEach(() => vi.restoreAllMocks());
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  it.each<[string, Fault, Mutation, RegExp]>([
    ['a partition that cuts nothing', EXAMPLES.cut, keepsRules, /[1-9]\d* of 20 datagrams arrived/],
    ['a loss that loses nothing', EXAMPLES.loss, keepsRules, /of 300 datagrams arrived, expected 150/],
    ['a relay that delays nothing', { ...EXAMPLES.delay, meanMs: 1000 }, relaysAtOnce, /round trip .* expected 1000/],
    ['a kill that kills nothing', EXAMPLES.kill, holdsNothing, /n1 is running/],
    ['a pause that pauses nothing', EXAMPLES.pause, holdsNothing, /n2 is running/],
  ])('%s', async (_, fault, mutate, detail) => {
    impatient();
    mutate();
    const injected = await cluster.faults.inject(fault);
    const healed = await injected.undo();
    expect(injected.probe).toMatchObject({ confirmed: false, detail: expect.stringMatching(detail) });
    expect(healed.confirmed, healed.detail).toBe(true);
  });

  it('a heal that does not heal', async () => {
    const injected = await cluster.faults.inject({ kind: 'cut', links: [{ from: 'n3', to: 'n1' }] });
    expect(injected.probe.confirmed).toBe(true);
    impatient();
    keepsRules();
    expect(await injected.undo()).toMatchObject({ confirmed: false, detail: expect.stringContaining(' 0 of 20') });
  });
});
