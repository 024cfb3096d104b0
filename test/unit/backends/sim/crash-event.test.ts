import { expect, it } from 'vitest';
import { crashEvent } from '../../../../src/backends/sim/crash-event.js';

it("a crash's stack has no folders of this machine, and keeps the names of Node's modules", () => {
  const frames = ['    at async open (node:internal/fs/promises:637:25)', '    at load (file:///home/me/mine.mjs:3:9)'];
  const error = Object.assign(new Error('boom'), { stack: ['Error: boom', ...frames].join('\n') });
  expect(crashEvent(0, 'n1', error).log).toEqual(['Error: boom', frames[0], '    at load (mine.mjs:3:9)']);
});
