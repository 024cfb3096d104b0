import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkQuintTrace } from '../../src/conformance/quint/check-quint-trace.js';
import { grouped } from '../../src/core/kernel/count.js';
import { cpuSeconds } from './cpu-seconds.js';

/**
 * A specification that is costly to check: its set of messages grows with the trace, and `answer` makes a
 * nondeterministic choice that only the next event reveals.
 */
const SPECIFICATION = `module echo {
  type Message = Request(int) | Answer({ id: int, ok: bool })
  var sent: Set[Message]
  var done: int
  action init = all { sent' = Set(), done' = 0 }
  action ask(id: int): bool = all { id == done, sent' = sent.union(Set(Request(id))), done' = done }
  action answer(id: int): bool = {
    nondet ok = Bool.oneOf()
    all { sent.contains(Request(id)), sent' = sent.union(Set(Answer({ id: id, ok: ok }))), done' = done }
  }
  action hear(id: int): bool = all { sent.contains(Answer({ id: id, ok: true })), sent' = sent, done' = done + 1 }
  val Asked = done == 0 or sent.contains(Request(done - 1))
}`;

/**
 * Measures the steps a second at which traces of two lengths are checked against a Quint specification, including the
 * reading of all files.
 *
 * `npm run bench -- quint`
 */
export default async function bench(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-quint-'));
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  try {
    const spec = write('echo.qnt', SPECIFICATION);
    for (const nodes of [[['ask', 'answer', 'hear']], [['ask', 'hear'], ['answer']]]) {
      // The first length is only a warm-up.
      for (const [index, rounds] of [1000, 4000, 40_000].entries()) {
        const files = nodes.map((actions, node) => {
          const lines = (id: number) => actions.map((action) => `${JSON.stringify({ action, args: [id] })}\n`).join('');
          return write(`${node}.ndjson`, Array.from({ length: rounds }, (_, id) => lines(id)).join(''));
        });
        const start = cpuSeconds();
        const { verdict, events } = await checkQuintTrace(files, { spec, invariants: ['Asked'] });
        const rate = grouped(Math.round(events / (cpuSeconds() - start)));
        if (index > 0)
          console.log(`${files.length} file(s), ${grouped(events)} steps: ${verdict}, ${rate} steps a CPU second`);
      }
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}
