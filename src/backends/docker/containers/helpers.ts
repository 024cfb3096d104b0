import type { LogLine } from '../../crashes/log-line.js';

/** What the script writes when a helper has ended. */
const ENDED = 'assay: ended by itself with exit code';
const END_LINE = new RegExp(`^(.+?): ${ENDED} (\\d+)$`);

/**
 * If this file exists, the server starts with the command line and environment given in it instead of the original
 * ones.
 */
export const COMMAND_OVERRIDE_FILE = 'assay-command';

/** The text of {@link COMMAND_OVERRIDE_FILE}: a part of a shell script. */
export function commandScript(command: readonly string[], env: Readonly<Record<string, string>>): string {
  const variables = Object.entries(env).map(([name, value]) => `export ${name}=${shellQuoted(value)}`);
  return [...variables, `set -- ${command.map(shellQuoted).join(' ')}`, ''].join('\n');
}

/**
 * A shell script that starts helpers and then replaces itself by the server, whose command line it gets as arguments.
 * So the server receives signals directly, and the container has the server's exit code. When the server ends, the
 * container and its helpers end too.
 *
 * Each helper is started in a shell that ends at once. Otherwise the helpers would be children of the server, and a
 * server that waits for its children would find unknown ones.
 *
 * @param mayChange whether {@link COMMAND_OVERRIDE_FILE} applies
 */
export function startScript(
  helpers: Readonly<Record<string, readonly string[]>>,
  envFile?: string,
  mayChange = true,
): string {
  return [
    ...(envFile === undefined ? [] : [`set -a; . ${shellQuoted(envFile)} || exit; set +a`]),
    'beside() {',
    '  name=$1',
    '  shift',
    `  { "$@"; echo "${ENDED} $?"; } 2>&1 </dev/null |`,
    `    while IFS= read -r line || [ -n "$line" ]; do printf '%s: %s\\n' "$name" "$line"; done`,
    '}',
    ...Object.entries(helpers).map(([name, command]) => `(beside ${[name, ...command].map(shellQuoted).join(' ')} &)`),
    ...(mayChange ? [`if [ -f /${COMMAND_OVERRIDE_FILE} ]; then . /${COMMAND_OVERRIDE_FILE}; fi`] : []),
    'exec "$@"',
  ].join('\n');
}

/** Quotes text so that a shell reads it as one word. */
export function shellQuoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/**
 * Remarks on the helpers that ended by themselves, from a node's log: "sentinel ended by itself with exit code 1".
 *
 * @param untilMs when the run began to stop its servers, in the log's time
 */
export function describeEndedHelpers(log: readonly LogLine[], untilMs: number): string[] {
  const ends = new Map<string, { times: number; code: string }>();
  for (const { text, wallMs } of log) {
    const [, name, code] = END_LINE.exec(text) ?? [];
    if (name === undefined || code === undefined || wallMs >= untilMs) continue;
    ends.set(name, { times: (ends.get(name)?.times ?? 0) + 1, code });
  }
  return [...ends].map(([name, { times, code }]) => {
    return `${name} ended by itself ${times === 1 ? 'with' : `${times} times, at last with`} exit code ${code}`;
  });
}
