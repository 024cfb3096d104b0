import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../src/backends/cluster.js';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { ContainerNode } from '../../src/core/contracts/system.js';
import type { CrashEvent } from '../../src/core/history/events.js';
import { Random } from '../../src/core/kernel/random.js';
import { sleep } from '../../src/core/ports/clock.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../src/run/execution/execute-run.js';
import { runOptions } from '../../src/run/plan/defaults.js';
import fragileServer from '../scenarios/plugins/fragile-server.js';
import { containerOf } from '../support/docker.js';
import { until } from '../support/net.js';
import { nightly, sized } from '../support/nightly.js';
import { temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

const SECOND_US = 1_000_000;

/** Starts a cluster whose n2 fails in this way, and collects the reported crashes. */
async function start(
  systemOptions: object,
  system = fragileServer,
): Promise<{ cluster: Cluster; crashes: CrashEvent[] }> {
  const crashes: CrashEvent[] = [];
  const cluster = await dockerBackend.start({
    system,
    systemOptions: fragileServer.options.parse(systemOptions),
    nodes: ['n1', 'n2'],
    random: new Random(1),
    onCrash: (crash) => crashes.push(crash),
    onNote: () => {},
    onProgress: () => {},
    signal: new AbortController().signal,
  });
  return { cluster, crashes };
}

describe.skipIf(await lacksDocker())('a server in a container that ends by itself', () => {
  it("makes the run invalid, although no client noticed, and the report quotes the server's log", async () => {
    const store = new ResultsStore(join(temporaryFolder(), 'results'));
    const ours = await loadCatalogue('test');
    const options = runOptions({
      system: fragileServer.name,
      systemOptions: { failure: 'throw', after: '4s' },
      backend: 'docker',
      nodes: 2,
      timeLimitMs: 8000,
    });
    const record = await executeRun(options, {
      catalogue: { ...ours, systems: new Map([[fragileServer.name, fragileServer]]) },
      store,
      signal: new AbortController().signal,
      onProgress: () => {},
    });
    expect(record.verdict).toBe('invalid');
    expect(record.checks.map(({ checker, verdict }) => [checker, verdict])).toEqual([
      ['crashes', 'invalid'],
      ['linearizability', 'valid'],
      ['reported-status', 'valid'],
      ['availability', 'valid'],
      ['at-rest', 'valid'],
      ['evidence', 'valid'],
    ]);
    const said = 'RangeError: commit index 7 is beyond 5';
    expect(record.narrative[0]).toMatch(new RegExp(`^n2 exited by itself with code 1 at \\S+ s: ${said}\\.$`));
    expect(record.checks[0]?.anomalies[0]?.story[1]).toMatch(new RegExp(`^Log of n2:\\n${said}\\n    at fail `));
    expect(readFileSync(join(store.open('latest').path, 'report.html'), 'utf8')).toContain(
      `<pre class="quoted">${said}`,
    );
  });

  nightly(it)('is reported if it ends between the load and the end of the cluster', async () => {
    const { cluster, crashes } = await start({ failure: 'exit', after: '3s' });
    await cluster.run(() => sleep(cluster.clock, SECOND_US));
    await new Promise((resolve) => setTimeout(resolve, 4000));
    await cluster[Symbol.asyncDispose]();
    expect(crashes).toMatchObject([{ node: 'n2', cause: 'exit', exitCode: 3 }]);
  });

  it("is reported if one of the adapter's log files has a sanitizer's report", async () => {
    const reason = 'log.c:7:9: runtime error: division by zero';
    const usual = fragileServer.node as ContainerNode;
    const files = { '/tmp/logs/server.log': `ready\n${reason}\n` };
    const node: ContainerNode = { ...usual, command: (context) => ({ ...usual.command(context), files }) };
    const { cluster, crashes } = await start(
      { failure: 'exit', after: '1h' },
      { ...fragileServer, node, logFiles: ['/tmp/logs/*.log'] },
    );
    await cluster[Symbol.asyncDispose]();
    expect(crashes).toMatchObject([
      { node: 'n1', reason },
      { node: 'n2', reason },
    ]);
  });

  it.each([
    [30, { crashes: ['n1'], checks: [] }],
    [230, { crashes: [], checks: ['unknown'] }],
  ])('does not pass if %i MB of log follow the report of a sanitizer', async (megabytes, expected) => {
    const usual = fragileServer.node as ContainerNode;
    // It opens the output anew, because the server has made the inherited one non-blocking.
    const flood = `yes $(printf %010000d 0) | head -n ${100 * megabytes} >/dev/stdout`;
    const script = `echo 'log.c:7:9: runtime error: division by zero'; until [ -e /tmp/go ]; do sleep 0.1; done; ${flood}; touch /tmp/done`;
    const node: ContainerNode = {
      ...usual,
      command(context) {
        const { command, ...rest } = usual.command(context);
        return {
          ...rest,
          command: context.id === 'n1' ? ['sh', '-c', `(${script}) & exec "$@"`, 'sh', ...command] : command,
        };
      },
    };
    const { cluster, crashes } = await start({ failure: 'exit', after: '1h' }, { ...fragileServer, node });
    const args = ['sh', '-c', 'touch /tmp/go; until [ -e /tmp/done ]; do sleep 0.1; done'];
    await new Promise((onEnd) => cluster.programs?.start('n1', { args, onOutput() {}, onEnd }));
    await cluster[Symbol.asyncDispose]();
    expect({
      crashes: crashes.map(({ node }) => node),
      checks: cluster.checks?.().map(({ verdict }) => verdict),
    }).toEqual(expected);
  });

  it('is reported if it panics when it is asked to stop', async () => {
    const { cluster, crashes } = await start({ failure: 'last-words' });
    await cluster[Symbol.asyncDispose]();
    expect(crashes).toMatchObject([{ node: 'n2', cause: 'panic', reason: 'RangeError: commit index 7 is beyond 5' }]);
  });

  it('is reported if it cannot start again after a kill', async () => {
    const { cluster, crashes } = await start({ failure: 'stillborn' });
    await cluster.run(async () => {
      const kill = await cluster.faults.inject({ kind: 'kill', nodes: ['n2'] });
      expect(await kill.undo()).toMatchObject({ confirmed: false });
    });
    await cluster[Symbol.asyncDispose]();
    expect(crashes).toMatchObject([{ node: 'n2', cause: 'exit', exitCode: 4 }]);
  });

  it('is not reported if it returns empty and refuses to join', async () => {
    // The server takes this file for the sign of a second start.
    const changeMembership = async () => ({ confirmed: true, detail: 'agreed', files: { '/assay/data/started': '' } });
    const { cluster, crashes } = await start({ failure: 'stillborn' }, { ...fragileServer, changeMembership });
    await cluster.run(async () => {
      const removal = await cluster.faults.inject({ kind: 'remove-member', nodes: ['n2'], wipe: true });
      expect(await removal.undo()).toEqual({ confirmed: false, detail: 'n2 has ended instead of joining' });
    });
    await cluster[Symbol.asyncDispose]();
    expect(crashes).toEqual([]);
  });

  // Nightly only, because `docker.test.ts` covers the simple case.
  nightly(
    it.each([
      ['kills', [137], (n2: Docker.Container) => n2.kill()],
      // If the pause comes first, the server cannot handle SIGTERM, and Docker kills it.
      ['stops', [0, 137], (n2: Docker.Container) => n2.stop()],
    ]),
  )(
    'is distinguished from one that another program %s, even during the injection of a pause',
    async (_, exitCodes, end) => {
      const { cluster, crashes } = await start({});
      const n2 = await containerOf(new Engine().docker, 'n2');
      await cluster.run(async () => {
        const [pause] = await Promise.all([cluster.faults.inject({ kind: 'pause', nodes: ['n2'] }), end(n2)]);
        await pause.undo();
        await until(() => crashes.length > 0);
      });
      await cluster[Symbol.asyncDispose]();
      expect(crashes).toMatchObject([{ node: 'n2', cause: 'killed', exitCode: expect.toBeOneOf(exitCodes) }]);
    },
  );

  it('is distinguished from one that the kernel killed because memory ran out', async () => {
    const { cluster, crashes } = await start({ failure: 'hungry' });
    const bytes = 100_000_000;
    await (await containerOf(new Engine().docker, 'n2')).update({ Memory: bytes, MemorySwap: bytes });
    await cluster.run(() => until(() => crashes.length > 0, 60_000));
    await cluster[Symbol.asyncDispose]();
    expect(crashes).toMatchObject([{ node: 'n2', cause: 'no-memory', exitCode: 137 }]);
  });

  it('is not reported if faults ended the server, even repeated and overlapping ones', async () => {
    const { cluster, crashes } = await start({});
    await cluster.run(async () => {
      for (let round = 0; round < sized(1, 12); round++) {
        const kinds = (['kill', 'pause', 'kill'] as const).slice(round % 3);
        const faults = await Promise.all(kinds.map((kind) => cluster.faults.inject({ kind, nodes: ['n1', 'n2'] })));
        const undone = await Promise.all(faults.map((fault) => fault.undo()));
        expect(undone.filter(({ confirmed }) => !confirmed)).toEqual([]);
      }
    });
    await cluster[Symbol.asyncDispose]();
    expect(crashes).toEqual([]);
  });
});
