/** A command as Compose reads it. */
export interface ShellWords {
  readonly words: readonly string[];
  /** What follows an unquoted `;`, `&`, `|`, `<` or `>`. Compose starts no shell, and drops it. */
  readonly dropped?: string;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t' };
const PART = /\s+|(\\.)|'([^']*)'|"((?:\\.|[^"\\])*)"|([^\s\\'";&|<>]+)/sy;

/** Splits a command that is given as one string. Undefined if a quote is never closed. */
export function shellWords(text: string): ShellWords | undefined {
  const words: string[] = [];
  let isOpen = false;
  for (let at = 0; at < text.length; at = PART.lastIndex) {
    PART.lastIndex = at;
    const [whole, escaped, single, double, plain] = PART.exec(text) ?? [];
    if (whole === undefined) {
      if (/^['"\\]/.test(text.slice(at))) return undefined;
      // A number directly before `>` belongs to the redirection, like the 2 of `2>&1`, so it is dropped too.
      const descriptor = isOpen && text[at] === '>' && /^\d+$/.test(words.at(-1) ?? '') ? words.pop() : '';
      return { words, dropped: `${descriptor}${text.slice(at).trim()}` };
    }
    const part = single ?? plain ?? (escaped ?? double)?.replace(/\\(.)/gs, (_, sign) => ESCAPES[sign] ?? sign);
    if (part !== undefined) words.push((isOpen ? words.pop() : '') + part);
    isOpen = part !== undefined;
  }
  return { words };
}
