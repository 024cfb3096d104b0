import { expect, it } from 'vitest';
import { FILE, project } from './own-spec.setup.js';

it('a mistake in the file or its options is named, with exit code 254', async () => {
  const { write, spec, source } = await project();
  write('broken.ts', '\nexport default {a:');
  write('other.js', "import 'assay/spec';\nexport default {};");
  write('throws.ts', source.replace('!node.leads', 'node.x.y'));
  for (const [message, ...args] of [
    [/there is no file gone.ts/, 'gone.ts'],
    [/broken.ts does not load: .*line 2/, 'broken.ts'],
    [/other.js has no default export created with defineProtocol/, 'other.js'],
    [/the guard IsNoLeader \(throws.ts:\d+\) threw/, 'throws.ts', '--workers', '2'],
    [/vote has no bound "term"/, FILE, '--bound', 'term=2'],
  ] as const) {
    const { exitCode, stderr } = await spec('check', ...args);
    expect([exitCode, stderr]).toEqual([254, expect.stringMatching(message)]);
  }
});
