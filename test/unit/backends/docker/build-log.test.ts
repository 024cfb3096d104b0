import { expect, it } from 'vitest';
import { BuildLog } from '../../../../src/backends/docker/containers/build-log.js';

/** A Protobuf field of fewer than 128 bytes. */
const field = (number: number, text: string): string => String.fromCharCode(8 * number + 2, text.length) + text;

it("finds the failed step and its output in BuildKit's status", () => {
  const vertex = (id: string, error: string) => field(1, field(1, id) + field(3, `[2/3] RUN ${id}`) + field(7, error));
  const output = (id: string) => field(3, `${field(1, id)}\x18\x01${field(4, `from ${id}\n`)}`);
  const status = vertex('a', 'exit code 1') + vertex('b', 'context canceled') + output('a') + output('b');
  const log = new BuildLog();
  log.add({ id: 'moby.buildkit.trace', aux: btoa(status) });
  expect([log.step, log.lines]).toEqual([{ instruction: 'RUN a' }, ['from a']]);
});
