import { describe, expect, it } from 'vitest';
import type { NodeSpec } from '../../../../../src/backends/docker/containers/container-spec.js';
import { NodeContainer } from '../../../../../src/backends/docker/containers/node-container.js';
import { ProcessFaults, type ProcessFaultsOptions } from '../../../../../src/backends/docker/faults/process-faults.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import { sleep } from '../../../../../src/core/ports/clock.js';
import { HurriedClock } from '../../hurried-clock.js';
import { OneContainer } from '../containers/one-container.js';

async function started(
  more: Partial<ProcessFaultsOptions> = {},
  spec: Partial<NodeSpec> = {},
): Promise<{ container: OneContainer; node: NodeContainer; faults: ProcessFaults }> {
  const container = new OneContainer();
  const node = new NodeContainer(
    container.engine,
    { id: 'n1', prefix: 'run', ...spec } as NodeSpec,
    async () => undefined,
  );
  await node.process.start();
  const answers = async () => container.state.Running && !container.state.Paused;
  const faults = new ProcessFaults({
    nodes: new Map([['n1', node]]),
    dataDir: '/data',
    random: new Random(1),
    onDown: () => undefined,
    untilServing: answers,
    answers,
    isAnyFaultInForce: () => true,
    clock: new HurriedClock(),
    calmFromUs: () => 0,
    ...more,
  });
  return { container, node, faults };
}

describe('faults of processes in Docker', () => {
  it('confirms a heal while another fault is still killing the node', async () => {
    const { container, node, faults } = await started();
    const pause = await faults.inject({ kind: 'pause', nodes: ['n1'] });
    container.before = async (request) => {
      // A second fault begins while the node is being resumed, and the engine is slow to kill the node.
      if (request === 'unpause') void node.hold('down');
      else for (let turns = 0; turns < 5; turns++) await nextTurn();
    };
    expect(await pause.undo()).toEqual({ confirmed: true, detail: 'n1 is stopped: another fault still holds it' });
  });

  it('confirms a heal although another fault restarts the node while the probe waits for it', async () => {
    const { container, node } = await started();
    const answers = async () => container.state.Running;
    let restart: symbol | undefined;
    const probing = new ProcessFaults({
      nodes: new Map([['n1', node]]),
      dataDir: '/data',
      random: new Random(1),
      onDown: () => undefined,
      clock: new HurriedClock(),
      calmFromUs: () => 0,
      answers,
      isAnyFaultInForce: () => true,
      async untilServing() {
        if (restart) return answers();
        const hold = await node.hold('down');
        restart = hold;
        // The second fault releases the node at the very moment when the engine reports it as stopped.
        container.onInspect = () => {
          container.onInspect = () => undefined;
          void node.release(hold);
        };
        return false;
      },
    });
    expect(await probing.probeReleased('n1')).toMatchObject({ confirmed: true });
  });

  it('confirms a pause once another fault has restarted the node', async () => {
    const { node, faults } = await started();
    const restart = await node.hold('down');
    const paused = faults.inject({ kind: 'pause', nodes: ['n1'] });
    await nextTurn();
    await node.release(restart);
    expect((await paused).probe).toEqual({ confirmed: true, detail: 'n1 is paused and does not answer' });
  });

  it.each([
    ['waits for a restarted node that answers only after a cut of two minutes', 120e6, true],
    ['gives up a restarted node that does not answer for a minute after the last fault', 0, false],
  ])('%s', async (_, calmFromUs, confirmed) => {
    const clock = new HurriedClock();
    const untilServing = () => sleep(clock, 15e6).then(() => clock.nowUs() > 120e6);
    const { faults } = await started({ clock, calmFromUs: () => calmFromUs, untilServing });
    const kill = await faults.inject({ kind: 'kill', nodes: ['n1'] });
    expect(await kill.undo()).toMatchObject({ confirmed });
  });

  it('lets another fault kill a node only when its power is cut', async () => {
    const { container, node, faults } = await started({}, { ownDisk: '/data' });
    container.engine.execute = async () => {
      void node.hold('down');
      for (let turns = 0; turns < 5; turns++) await nextTurn();
      return { exitCode: container.state.Running ? 0 : 137, output: '' };
    };
    expect((await faults.inject({ kind: 'power', nodes: ['n1'] })).probe).toEqual({
      confirmed: true,
      detail: 'n1 is stopped (exit code 137); its disk lost what was not synced',
    });
  });
});

function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
