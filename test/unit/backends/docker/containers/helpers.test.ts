import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { describeEndedHelpers, startScript } from '../../../../../src/backends/docker/containers/helpers.js';

describe.skipIf(process.platform === 'win32')('helpers beside a server', () => {
  it('write their names before their lines, and leave the server its exit code', () => {
    const script = startScript({
      "it's": ['printf', '%s\\n', 'a  b', "$HOME 'c'"],
      other: ['sh', '-c', 'echo no >&2; exit 3'],
    });
    const { status, stdout } = spawnSync('sh', ['-c', script, 'sh', 'sh', '-c', 'sleep 0.5; echo served; exit 7'], {
      encoding: 'utf8',
    });
    expect(status).toBe(7);
    expect(stdout.trimEnd().split('\n').sort()).toEqual([
      "it's: $HOME 'c'",
      "it's: a  b",
      "it's: assay: ended by itself with exit code 0",
      'other: assay: ended by itself with exit code 3',
      'other: no',
      'served',
    ]);
  });

  it('are found in the log when they ended before the run stopped the server', () => {
    const end = (wallMs: number, name: string, code: number) => {
      return { wallMs, text: `${name}: assay: ended by itself with exit code ${code}` };
    };
    const log = [end(1, 'a', 1), { wallMs: 2, text: 'a: ready' }, end(3, 'a', 2), end(4, 'b', 0), end(9, 'c', 0)];
    expect(describeEndedHelpers(log, 9)).toEqual([
      'a ended by itself 2 times, at last with exit code 2',
      'b ended by itself with exit code 0',
    ]);
  });
});
