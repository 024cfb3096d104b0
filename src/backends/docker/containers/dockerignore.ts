import { posix } from 'node:path';
import { AssayError } from '../../../core/kernel/errors.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';

interface Rule {
  /** Whether the line begins with `!`. */
  readonly isException: boolean;
  readonly pattern: string;
  readonly expression: RegExp;
}

/**
 * The rules of a `.dockerignore`, with the meaning that moby/patternmatcher gives them. Paths are relative to the context.
 * `@balena/dockerignore` would send files that Docker leaves out, for patterns such as `**.log` and `a(1).env`.
 */
export class Dockerignore {
  private readonly rules: Rule[] = [];

  /** @throws AssayError `image-build` for a malformed pattern */
  constructor(file: string, text: string) {
    for (const [index, line] of text
      .replace(/^\uFEFF/, '')
      .split('\n')
      .entries()) {
      if (line.startsWith('#') || line.trim() === '') continue;
      const isException = line.trim().startsWith('!');
      const written = line.trim().replace(/^!\s*/, '');
      const pattern = posix.normalize(written).replace(/^\/(?=.)|(?<=.)\/$/g, '');
      const expression = written === '' ? undefined : expressionOf(pattern);
      if (expression === undefined) {
        throw new AssayError(
          'image-build',
          `${file}:${index + 1}: "${line.trim()}" is not a valid pattern`,
          'Correct it.',
        );
      }
      this.rules.push({ isException, pattern, expression });
    }
  }

  /**
   * Whether the path is excluded. The last applicable rule wins. A rule applies if it matches the path, or if it took
   * effect on a parent folder. So `!b` undoes `b`, but it does not undo `b/*`, because `b` itself was never excluded.
   */
  excludes(path: string): boolean {
    const names = path.split('/');
    const inEffect = new Set<Rule>();
    let isExcluded = false;
    for (let depth = 1; depth <= names.length; depth++) {
      const part = names.slice(0, depth).join('/');
      isExcluded = false;
      for (const rule of this.rules) {
        if (rule.isException === isExcluded && rule.expression.test(part)) inEffect.add(rule);
        if (inEffect.has(rule)) isExcluded = !rule.isException;
      }
    }
    return isExcluded;
  }

  /** Whether an exception may match something in this folder. If not, an excluded folder need not be read. */
  mayExceptBelow(folder: string): boolean {
    return this.rules.some(({ isException, pattern }) => {
      const [fixed = ''] = pattern.split(/[*?[\\]/);
      const mayBeDeep = pattern.includes('/') || pattern.includes('**');
      return isException && mayBeDeep && (fixed.startsWith(`${folder}/`) || `${folder}/`.startsWith(fixed));
    });
  }
}

/** Translates a pattern into a regular expression; undefined if the pattern is malformed. */
function expressionOf(pattern: string): RegExp | undefined {
  const literal = (character: string) => `\\u{${character.codePointAt(0)?.toString(16)}}`;
  let isMalformed = false;
  const source = pattern.replace(/\*\*\/?|\[(?:\\.|[^\]\\])+\]|\\.|./gsu, (part: string, at: number) => {
    const rest = pattern.slice(at + part.length);
    if (part.startsWith('**')) {
      // A leading `**` followed by plain text also matches part of a name, as in `**.log`.
      const isAnything = rest === '' || (at === 0 && part === '**' && !/[*?[\]\\]/.test(rest));
      return isAnything ? '.*' : '(?:.*/)?';
    }
    if (part === '*') return '[^/]*';
    if (part === '?') return '[^/]';
    isMalformed ||= part === '[' || part === '\\';
    if (part.startsWith('[')) return part.replace(/\\(.)/gsu, (_, character: string) => literal(character));
    return literal(part.replace(/^\\(?=.)/s, ''));
  });
  return tryOrUndefined(() => (isMalformed ? undefined : new RegExp(`^${source}$`, 'su')));
}
