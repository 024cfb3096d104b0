/** Two lines of a page 1,280 pixels wide, or of a terminal. */
const LONGEST = 170;

/** The end of a sentence, or a quotation, which may have several. */
const SENTENCE_END = /“[^”]*”|"[^"]*"|(?<end>[.!?]) (?=[A-Z\d]|\S+ served )/g;
const CLAUSE_END = /[,;:] | (?=\()/g;

/** The index of the last character of each sentence but the last. */
export function sentenceEndsIn(text: string): number[] {
  return [...text.matchAll(SENTENCE_END)].flatMap(({ groups, index }) => (groups?.end ? [index] : []));
}

/**
 * Splits what opens a report into a headline of at most two lines, and the rest. The headline is the first sentence. If
 * that is longer than `longest`, it is cut after a clause, and the rest goes on from there.
 */
export function splitHeadline(text: string, longest = LONGEST): { headline: string; rest: string } {
  const [end = text.length - 1] = sentenceEndsIn(text);
  if (end < longest) return { headline: text.slice(0, end + 1), rest: text.slice(end + 2) };
  const start = text.slice(0, longest - 1);
  const clause = [...start.matchAll(CLAUSE_END)].at(-1)?.index ?? 0;
  const cut = [clause, start.lastIndexOf(' ')].find((index) => index > longest / 2) ?? start.length - 1;
  return { headline: `${text.slice(0, cut)} …`, rest: `… ${text.slice(cut).replace(/^[,;:]? /, '')}` };
}
