import { dirname } from 'node:path';

/** The usual ways in which a script finds its own folder, innermost first. */
const OWN_PATH = /\$\((?:readlink -f|realpath) ([^()]*)\)|\$\(\s*cd ([^()&;>]*?)\s*(?:[&;>][^()]*)?pwd[^()]*\)/g;
const PARENT = /\$\(\s*dirname (?:-- )?([^()]*?)\s*\)|`dirname ([^`]*)`/g;

/**
 * The words of each command of a shell script, which is read and not run. Its own folder and the variables that it sets
 * are filled in. Any other variable stays.
 */
export function commandsIn(text: string, script: string, env: Readonly<Record<string, string>>): string[][] {
  const variables = new Map(Object.entries({ ...env, 0: script, BASH_SOURCE: script }));
  const lines = text
    .replace(/(^|\s)#.*/gm, '')
    .replaceAll('\\\n', ' ')
    .split('\n');
  return lines.flatMap((line) =>
    expanded(line, variables)
      .split(/[;&|()`]+/)
      .map((command) => {
        const words = (expanded(command, variables).match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? []).map(unquoted);
        for (const word of words) {
          const [, name, value = ''] = /^(\w+)=(.{1,8192})$/.exec(word) ?? [];
          if (name) variables.set(name, value);
        }
        return words;
      }),
  );
}

function expanded(line: string, variables: ReadonlyMap<string, string>): string {
  let text = line.replace(
    /\$(\w+)|\$\{(\w+)(?:\[0\])?(?::?[-=]([^}]*)|(%\/\*))?\}/g,
    (whole, bare, name, fallback, parent) => {
      const value = variables.get(bare ?? name) ?? fallback;
      return value === undefined ? whole : parent ? dirname(value) : value;
    },
  );
  for (let before = ''; before !== text; ) {
    before = text;
    text = text
      .replace(OWN_PATH, (_, one, other) => unquoted(one ?? other))
      .replace(PARENT, (_, one, other) => dirname(unquoted(one ?? other)));
  }
  return text;
}

function unquoted(word: string): string {
  return word.replace(/["']/g, '');
}
