import type { NodeContainer } from './containers/node-container.js';
import { DATAGRAM_PORT } from './containers/sidecar-contract.js';

/** An empty chain. The rules that jump to it come after those of the faults, so they count only what arrives. */
const CHAIN = 'ASSAY-ANSWERS';
const COUNTER = new RegExp(`^ *(\\d+) +\\d+ +${CHAIN} `, 'gm');

/** Packets with data, apart from those with which the sidecars confirm faults. */
const WITH_DATA = ['-p tcp --tcp-flags PSH PSH', `-p udp ! --dport ${DATAGRAM_PORT}`];

/** How many packets with data the nodes have sent to the companions since the first call. Undefined if iptables fails. */
export async function countAnswers(
  nodes: readonly NodeContainer[],
  companions: readonly NodeContainer[],
): Promise<number | undefined> {
  const sources = nodes.map(({ address }) => address).join();
  const rules = WITH_DATA.map((match) => `iptables -w -A INPUT ${match} -s ${sources} -j ${CHAIN}`);
  const script = `set -e; if iptables -w -N ${CHAIN}; then ${rules.join('; ')}; fi; iptables -w -nvxL INPUT`;
  const results = await Promise.all(companions.map((companion) => companion.executeInNetwork(['sh', '-c', script])));
  if (results.some(({ exitCode }) => exitCode !== 0)) return undefined;
  const counters = results.flatMap(({ output }) => [...output.matchAll(COUNTER)]);
  return counters.reduce((sum, [, packets]) => sum + Number(packets), 0);
}
