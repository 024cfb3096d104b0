import { posix } from 'node:path';

const MOST_LINKS = 40;

/**
 * Resolves the symbolic links in an absolute path.
 *
 * @param targetOf undefined for a path that is no link
 */
export function followLinks(path: string, targetOf: (path: string) => string | undefined): string {
  let real = '/';
  const left = path.split('/');
  for (let links = 0; left.length > 0; ) {
    const next = posix.join(real, left.shift() as string);
    const target = links < MOST_LINKS ? targetOf(next) : undefined;
    if (target === undefined) {
      real = next;
      continue;
    }
    if (target.startsWith('/')) real = '/';
    left.unshift(...target.split('/'));
    links++;
  }
  return real;
}
