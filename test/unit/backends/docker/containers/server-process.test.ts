import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ServerProcess, type UnexpectedExit } from '../../../../../src/backends/docker/containers/server-process.js';
import { OneContainer } from './one-container.js';

async function started(): Promise<{ container: OneContainer; process: ServerProcess; ends: UnexpectedExit[] }> {
  const container = new OneContainer();
  const ends: UnexpectedExit[] = [];
  const process = new ServerProcess(container.engine, 'n1', async (end) => {
    ends.push(end);
  });
  await process.start();
  return { container, process, ends };
}

describe("a server's process", () => {
  it('is reported once if it crashes, even if the engine reports it repeatedly', async () => {
    const { container, process, ends } = await started();
    container.die(2);
    await Promise.all([process.examine(), process.examine()]);
    expect(ends).toMatchObject([{ exitCode: 2 }]);
  });

  it('is not reported if a fault killed it, even if the engine reports its end after the restart', async () => {
    const { process, ends } = await started();
    const token = await process.hold('down');
    const restarted = process.release(token);
    await process.examine();
    await restarted;
    await process.examine();
    expect(ends).toEqual([]);
    expect((await process.inspect()).state).toBe('running');
  });

  it('is reported if it crashed just before the kill, which its exit code shows', async () => {
    const { container, process, ends } = await started();
    // Crash the server after the harness has seen it running, but before the kill reaches it.
    container.diesAt.set(container.orders + 1, 2);
    const token = await process.hold('down');
    expect(ends).toMatchObject([{ exitCode: 2 }]);
    await process.release(token);
    expect((await process.inspect()).state).toBe('running');
  });

  it('stays down without an error if it crashed just before a pause', async () => {
    const { container, process, ends } = await started();
    container.diesAt.set(container.orders + 1, 2);
    const token = await process.hold('paused');
    expect(ends).toMatchObject([{ exitCode: 2 }]);
    await process.release(token);
    expect((await process.inspect()).state).toBe('stopped');
    expect(container.starts).toBe(1);
  });

  it('is reported if it cannot restart after a kill, and is not started again and again', async () => {
    const { container, process, ends } = await started();
    const token = await process.hold('down');
    container.diesAt.set(container.orders + 2, 4);
    await process.release(token);
    expect(ends).toMatchObject([{ exitCode: 4 }]);
    expect(container.starts).toBe(2);
  });

  it('is reported if it crashes after the last fault, but not if the end of the run stops it', async () => {
    const { container, process, ends } = await started();
    container.die(1);
    await process.stop(1);
    expect(ends).toMatchObject([{ exitCode: 1 }]);
    const other = await started();
    await other.process.stop(1);
    await other.process.examine();
    expect(other.ends).toEqual([]);
  });

  it('is reported for exactly its crashes, however faults overlap and whenever events arrive', async () => {
    const act = fc.oneof(
      fc.record({ kind: fc.constant('hold' as const), hold: fc.constantFrom('down' as const, 'paused' as const) }),
      fc.record({ kind: fc.constant('release' as const), which: fc.nat(3) }),
      fc.record({ kind: fc.constant('news' as const) }),
      fc.record({ kind: fc.constant('die' as const) }),
    );
    await fc.assert(
      fc.asyncProperty(fc.array(act, { maxLength: 20 }), async (acts) => {
        const { container, process, ends } = await started();
        const tokens: symbol[] = [];
        const news: Promise<unknown>[] = [];
        let died = 0;
        for (const each of acts) {
          if (each.kind === 'hold') tokens.push(await process.hold(each.hold));
          else if (each.kind === 'news') news.push(process.examine());
          else if (each.kind === 'die') {
            // Late events about earlier requests must not matter.
            if (container.state.Running) died++;
            container.die(2);
          } else {
            const [token] = tokens.splice(each.which, 1);
            if (token) await process.release(token);
          }
        }
        await process.stop(1);
        await Promise.all(news);
        expect(ends).toHaveLength(died);
      }),
    );
  });

  it('starts a removed server again after a fault, and leaves it down once it has ended by itself', async () => {
    const { container, process, ends } = await started();
    process.mayEnd = true;
    await process.release(await process.hold('down'));
    expect([container.state.Running, container.starts]).toEqual([true, 2]);
    container.die(0);
    await process.examine();
    expect([container.state.Running, ends]).toMatchObject([false, [{ exitCode: 0 }]]);
  });
});
