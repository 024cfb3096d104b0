import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Cluster } from '../../../../src/backends/cluster.js';
import type { AfterStartContext } from '../../../../src/core/contracts/system-groups.js';
import { start, withCluster } from '../../../support/machines.js';
import { lacksSupervisor } from '../../../support/native.js';
import { temporaryFolder } from '../../../support/program.js';

const LISTEN = `socket(S, 2, 1, 0); bind(S, pack('Snx12', 2, 8080)); listen(S, 9);`;
const onLoopback = (port: number) => `pack('SnC4x8', 2, ${port}, 127, 0, 0, 1)`;

async function outputOf(cluster: Cluster, machine: string, ...args: string[]): Promise<string> {
  const { stdout, stderr } = await start(cluster, machine, args).result();
  return (stdout + stderr).trim();
}

const split = ({ faults }: Cluster, against: string[]) =>
  faults.inject({ kind: 'byzantine', nodes: ['n1'], behaviour: 'twin', against });

describe.skipIf(await lacksSupervisor())('the twin of a Linux program', () => {
  it("starts from an image's disk as it is, and `afterStart` executes its command there", () => {
    // Without an engine, this machine's files stand in for the image.
    vi.stubEnv('DOCKER_HOST', `unix://${join(temporaryFolder(), 'none')}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const system = {
      leaderless: true,
      node: {
        image: { files: { '/assay/data/of-twins': 'first' } },
        command: () => ({ command: ['perl', '-e', `${LISTEN} sleep`], files: { '/assay/data/once': 'first' } }),
        clientPort: 8080,
      },
      async afterStart({ node, execute }: AfterStartContext<never>) {
        await execute(node, ['bash', '-c', `echo ${node} >> /assay/data/starts`]);
      },
    };
    return withCluster(system, async (cluster) => {
      await outputOf(cluster, 'n1', 'perl', '-e', `unlink '/assay/data/once', '/assay/data/of-twins'`);
      await split(cluster, ['n2']);
      const seen = (machine: string) => outputOf(cluster, machine, 'bash', '-c', 'cd /assay/data; echo * $(<starts)');
      expect([await seen('n1'), await seen('n1′')]).toEqual(['starts n1', 'starts n1 n1']);
    });
  });

  it("gets the datagrams of its side, also over the loopback, and all those of a client's socket", () => {
    const server = (port: number) =>
      `socket(U, 2, 2, 0); bind(U, ${onLoopback(port)}); ${LISTEN}
      while ($from = recv(U, $_, 9, 0)) { send(U, -e 'mark' ? 'twin ' : 'original ', 0, $from) }`;
    const ask = `socket(U, 2, 2, 0); for (1, 2) { send(U, '?', 0, ${onLoopback(7001)}); recv(U, $answer, 9, 0); print $answer }`;
    const system = {
      node: {
        program: 'perl',
        command: ({ id }: { id: string }) => ({ command: ['perl', '-e', server(7000 + Number(id.slice(1)))] }),
        clientPort: 8080,
      },
      companions: { client: { program: 'perl' } },
    };
    const main = async (cluster: Cluster) => {
      const fault = await split(cluster, ['n3']);
      await outputOf(cluster, 'n1′', 'bash', '-c', ': > mark');
      const answers: string[] = [];
      for (const machine of ['n1', 'n1′', 'n2', 'n3', 'client', 'client'])
        answers.push(await outputOf(cluster, machine, 'perl', '-e', ask));
      const [original, twin] = ['original original', 'twin twin'];
      expect(answers).toEqual([original, twin, original, twin, twin, original]);
      expect((await fault.undo()).hits).toHaveLength(1);
    };
    return withCluster(system, main, { nodes: ['n1', 'n2', 'n3'] });
  });
});
