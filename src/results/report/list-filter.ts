// The filter of the list of results. It runs in the browser.

/** What the filter knows of a row. */
export interface Searchable {
  readonly verdict: string;
  /** The row's text, and the names of all that failed. */
  readonly text: string;
  /** The names of what did not fail: properties that held, and findings that are not counted as violations. */
  readonly harmless: string;
}

/** `harmless`: the row has every word, but one only among what did not fail. */
export type Match = 'direct' | 'harmless' | 'none';

const VERDICTS: readonly string[] = ['invalid', 'unknown', 'valid'];

/** Reports spell a name as `stale-read`, `StaleRead` or "Stale read". */
export function plainName(text: string): string {
  return text.toLowerCase().replace(/[-_ ]/g, '');
}

/** The words of a query, apart from its verdicts, and those. "seed 2" is one word. */
export function parseQuery(query: string): { words: string[]; verdicts: string[] } {
  const all: string[] = query.match(/(?:--)?seed[ =]*\d+(?!\S)|\S+/gi) ?? [];
  return {
    words: all.filter((word) => !VERDICTS.includes(word.toLowerCase())),
    verdicts: all.map((word) => word.toLowerCase()).filter((word) => VERDICTS.includes(word)),
  };
}

/**
 * How each row matches a query. A row needs every word. If the words together are a name, as in "election safety", it needs
 * that name, so that `ElectionTimer` beside `LeaderSafety` does not match.
 *
 * @param rows whose texts have gone through {@link plainName}
 */
export function matchRows(rows: readonly Searchable[], query: string): Match[] {
  const { words, verdicts } = parseQuery(query);
  const phrase = plainName(words.join(''));
  const isName = words.every((word) => /^[a-z-]+$/i.test(word)) && rows.some((row) => hasName(row, phrase));
  const wanted = isName ? [phrase] : words.map((word) => plainName(word).replace(/^seed=?(\d+)$/, '|seed$1|'));
  return rows.map(({ verdict, text, harmless }) => {
    if (verdicts.length > 0 && !verdicts.includes(verdict)) return 'none';
    const missing = wanted.filter((word) => !text.includes(word));
    if (missing.length === 0) return 'direct';
    return missing.every((word) => harmless.includes(word)) ? 'harmless' : 'none';
  });
}

function hasName({ text, harmless }: Searchable, name: string): boolean {
  return `${text}|${harmless}|`.includes(`|${name}|`);
}
