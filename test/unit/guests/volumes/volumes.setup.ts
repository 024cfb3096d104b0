import type { Cluster, ClusterOptions } from '../../../../src/backends/cluster.js';
import type { OwnOfNode } from '../../../../src/core/contracts/system.js';
import { start, withCluster } from '../../../support/machines.js';
import { lacksSupervisor } from '../../../support/native.js';

export const bash = (script: string) => ['bash', '-c', script];
export const perl = (script: string) => ['perl', '-e', script];
export const at = (path: string, isReadOnly = false) => ({ volumes: [{ name: 'v', path, isReadOnly }] });
export const machine = (startAndVolumes: object, script?: string) => ({
  program: 'bash',
  callUs: 1,
  command: script && bash(script),
  ...startAndVolumes,
});

/** Listens 100 ms after its start. */
const SERVER = perl(
  `select(undef, undef, undef, 0.1); socket(S, 2, 1, 0); bind(S, pack('Snx12', 2, 8080)); listen(S, 9); sleep`,
);

export interface Machines {
  readonly n1: OwnOfNode;
  readonly n2?: OwnOfNode;
  readonly [companion: string]: object | undefined;
}

export function among<T>(
  { n1, n2, ...companions }: Machines,
  main: (cluster: Cluster) => Promise<T>,
  more?: Partial<ClusterOptions>,
): Promise<T> {
  const node = { program: 'perl', command: SERVER, clientPort: 8080, perNode: { n1, n2: n2 ?? {} } };
  return withCluster({ node, companions }, main, { nodes: n2 ? ['n1', 'n2'] : ['n1'], ...more });
}

export async function outputOf(cluster: Cluster, id: string, script: string | string[]): Promise<string> {
  const { stdout, stderr } = await start(cluster, id, typeof script === 'string' ? bash(script) : script).result();
  return stdout + stderr;
}

export async function strike(cluster: Cluster, kind: 'kill' | 'power', id: string): Promise<void> {
  await (await cluster.faults.inject({ kind, nodes: [id], damage: ['names', 'unsynced'] })).undo();
}

export const isLacking = await lacksSupervisor();

export const owned = { n1: at('/var/data'), reader: machine(at('/theirs')) };

export const lock = (path: string) => perl(`open F, -e '${path}' ? '<${path}' : '>${path}'; flock F, 2; sleep 1`);
