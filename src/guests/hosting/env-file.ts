import type { FileSystem } from '../../backends/sim/files/file-system.js';

const WORD = /(?:[^\s'"]|'[^']*'|"[^"]*")+/g;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;

/** Parses the variables that a file sets in shell syntax. Undefined if it takes a real shell to evaluate the file. */
export function plainVariables(text: string): Record<string, string> | undefined {
  const lines = text.replace(/^\s*(#.*|export\s)/gm, '');
  if (/[$`\\;&|<>()~]/.test(lines.replace(/'[^']*'/g, ''))) return undefined;
  if (/['"]/.test(lines.replace(WORD, ''))) return undefined;
  const variables: Record<string, string> = {};
  for (const word of lines.match(WORD) ?? []) {
    const [, name, value] = ASSIGNMENT.exec(word) ?? [];
    if (name === undefined || value === undefined) return undefined;
    variables[name] = value.replace(/'([^']*)'|"([^"]*)"/g, '$1$2');
  }
  return variables;
}

/** A command line that lets the image's shell read the file first. */
export function sourcingEnvFile(file: string, command: readonly string[]): string[] {
  return ['/bin/sh', '-c', 'set -a; . "$0" || exit; set +a; exec "$@"', file, ...command];
}

export function textOf(disk: FileSystem, path: string): string | undefined {
  const [, file] = disk.files().find(([each]) => each === path) ?? [];
  return file && Buffer.from(file.current.written).toString();
}
