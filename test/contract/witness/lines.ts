import type { Exchange, LineProtocol, Wires } from '../../../src/core/contracts/program.js';
import type { Operation } from '../../../src/core/history/events.js';
import { usFromMs } from '../../../src/core/kernel/units.js';
import type { Requests } from '../../../src/core/ports/requests.js';
import type { Testimony } from './testimony.js';

type Line = { readonly to: string; readonly number: number } | Answer;
type Answer = Testimony & { readonly answers: number; readonly value: unknown };

/**
 * The line protocol of `program.mjs` and of its ports to other languages in test/guests/native/witness, for the nodes
 * n1 to n3. The nodes write JSON: numbers for other nodes, and answers. They read plain words, which any language can
 * parse: `hear SENDER NUMBER`, `ask NODE REQUEST` and `write NODE REQUEST VALUE`.
 */
export const witnessLines: LineProtocol = { connect };

function connect({ clock, write, carry }: Wires): Exchange {
  const open = new Map<number, (answer: Answer) => void>();
  let asked = 0;
  const requests: Requests = {
    request: (node, { body, timeoutMs }) =>
      new Promise((resolve) => {
        const asks = ++asked;
        const { operation } = (body ?? {}) as { operation?: Operation };
        const words =
          operation?.f === 'write' ? ['write', node, asks, JSON.stringify(operation.value)] : ['ask', node, asks];
        if (!write(node, words.join(' '))) {
          resolve({ kind: 'refused', error: 'no process' });
          return;
        }
        const timer = clock.setTimer(usFromMs(timeoutMs ?? 5000), () => resolve({ kind: 'lost', error: 'no answer' }));
        open.set(asks, (answer) => {
          clock.clearTimer(timer);
          resolve({ kind: 'answered', status: 200, body: bodyFor(node, operation, answer) });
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
        open.get(line.answers)?.(line);
        return;
      }
      const arrive = () => write(line.to, `hear ${from} ${line.number}`);
      carry({ from, to: line.to }, { content: line, size: text.length, latencyUs: 0, arrive });
    },
    conclude: () => [],
  };
}

/** A request without an operation is answered with the status, and a read without a key with the testimony. */
function bodyFor(node: string, operation: Operation | undefined, answer: Answer): unknown {
  if (!operation) return { up: true, role: node === 'n1' ? 'leader' : 'follower', leader: 'n1', term: 1 };
  return { type: 'ok', value: operation.key === undefined ? answer : answer.value };
}
