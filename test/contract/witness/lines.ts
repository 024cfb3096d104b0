import type { Exchange, LineProtocol, Wires } from '../../../src/core/contracts/program.js';
import { usFromMs } from '../../../src/core/kernel/units.js';
import type { Reply, Requests } from '../../../src/core/ports/requests.js';

type Line = { readonly to: string; readonly number: number } | { readonly answers: number; readonly body: unknown };

/** The lines of `program.mjs`: numbers for other nodes, and answers to requests. */
export const witnessLines: LineProtocol = { connect };

function connect({ nodes, clock, write, carry }: Wires): Exchange {
  const open = new Map<number, (reply: Reply) => void>();
  let asked = 0;
  const requests: Requests = {
    request: (node, { body, timeoutMs }) =>
      new Promise((resolve) => {
        const asks = ++asked;
        if (!write(node, JSON.stringify({ asks, id: node, nodes, body }))) {
          resolve({ kind: 'refused', error: 'no process' });
          return;
        }
        const timer = clock.setTimer(usFromMs(timeoutMs ?? 5000), () => resolve({ kind: 'lost', error: 'no answer' }));
        open.set(asks, (reply) => {
          clock.clearTimer(timer);
          resolve(reply);
        });
      }),
  };
  return {
    requests,
    async started(node) {
      const { kind } = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 60_000 });
      return { confirmed: kind === 'answered', detail: kind };
    },
    ended() {},
    read(from, text) {
      const line = JSON.parse(text) as Line;
      if ('answers' in line) {
        open.get(line.answers)?.({ kind: 'answered', status: 200, body: line.body });
        return;
      }
      const arrive = () => write(line.to, JSON.stringify({ from, number: line.number }));
      carry({ from, to: line.to }, { content: line, size: text.length, latencyUs: 0, arrive });
    },
    conclude: () => [],
  };
}
