import { execFileSync, spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { V8_FLAGS } from '../../../../src/core/modules/v8-flags.js';
import { PACKAGE_ROOT } from '../../../support/program.js';

/** Keeps the optimizer busy with functions that it can inline, and meanwhile switches the flags of its arguments. */
const SWITCHING = `
const { setFlagsFromString } = require('node:v8');
const pairs = JSON.parse(process.argv[1]);
const body = 'x = (x * 7 + y) | 0;'.repeat(12);
const names = ['a', 'b', 'c', 'd', 'e', 'f'];
const helpers = names.map((name) => 'function ' + name + '(x, y) {' + body + 'return x; }').join('');
const sum = names.map((name) => name + '(x, y)').join('+');
for (let round = 0; round < 40; round++) {
  const hot = new Function('/*' + round + '*/' + helpers + 'return (y) => { let x = 0; for (let i = 0; i < 5; i++) x = ' + sum + ' | 0; return x; }')();
  for (let call = 0; call < 3000; call++) {
    hot(call);
    if (call % 20 === 0) for (const pair of pairs) setFlagsFromString(pair[(call / 20) % 2]);
  }
}`;

/** The flag, and its opposite or a much larger value. The budget is smaller, so that functions are optimized at all. */
function withOpposite(flag: string): string[] {
  if (flag.includes('=')) return [flag, flag.replace(/\d+$/, flag.includes('budget') ? '60000' : '900')];
  return [flag, flag.startsWith('--no-') ? flag.replace('no-', '') : flag.replace('--', '--no-')];
}

it.runIf(process.versions.v8.startsWith('11.3.'))('Node survives a change of each flag while it compiles', () => {
  const pairs = Object.values(V8_FLAGS).flat().map(withOpposite);
  const { status, stderr } = spawnSync(process.execPath, ['-e', SWITCHING, JSON.stringify(pairs)], {
    encoding: 'utf8',
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});

it('no other source changes a flag', () => {
  const files = execFileSync('grep', ['-rl', 'setFlagsFromString', 'src'], { cwd: PACKAGE_ROOT, encoding: 'utf8' });
  expect(files).toBe('src/core/modules/v8-flags.ts\n');
});
