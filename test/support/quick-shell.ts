import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { type Ended, temporaryFolder } from './program.js';
import { quickAssay } from './quick-assay.js';

/** Sends its folder and its arguments to the test, and ends as the test answers. */
const RELAY = `#!/bin/sh
{ printf '%s\\t' "$PWD" "$@"; echo; } >&3
read -r code <&4
cat "$0.stdout"
cat "$0.stderr" >&2
exit "$code"
`;

/** Runs a script, in which {@link quickAssay} performs each `npx --no assay`. Assay does not get the script's variables. */
export async function quickShell(
  folder: string,
  script: string,
  env: Readonly<Record<string, string>> = {},
  shell = 'sh',
): Promise<Ended & { readonly all: string }> {
  const relay = join(temporaryFolder(), 'assay');
  writeFileSync(relay, RELAY, { mode: 0o755 });
  const running = execa(shell, ['-c', `exec 4<&0 </dev/null\n${script.replaceAll('npx --no assay', relay)}`], {
    cwd: folder,
    env,
    reject: false,
    all: true,
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  for await (const line of running.iterable({ from: 'fd3' })) {
    const [cwd = folder, ...args] = line.split('\t').slice(0, -1);
    const ended = await quickAssay(cwd, args);
    for (const stream of ['stdout', 'stderr'] as const) writeFileSync(`${relay}.${stream}`, `${ended[stream]}\n`);
    running.stdin.write(`${ended.exitCode}\n`);
  }
  return await running;
}
