/** Two lines of a page 1,280 pixels wide, or of a terminal. */
const LONGEST = 170;

/** The end of a sentence, or a quotation, which may have several. */
const SENTENCE_END = /“[^”]*”|"[^"]*"|(?<end>[.!?]) (?=[A-Z\d]|\S+ served )/g;
const CLAUSE_END = /[,;:] | (?=\()/g;

/**
 * Splits what opens a report into a headline of at most two lines, and the rest. The headline is the first sentence. If
 * that is too long, it is cut after a clause, and the rest goes on from there.
 */
export function splitHeadline(text: string): { headline: string; rest: string } {
  const end = [...text.matchAll(SENTENCE_END)].find(({ groups }) => groups?.end)?.index ?? text.length - 1;
  if (end < LONGEST) return { headline: text.slice(0, end + 1), rest: text.slice(end + 2) };
  const start = text.slice(0, LONGEST - 1);
  const clause = [...start.matchAll(CLAUSE_END)].at(-1)?.index ?? 0;
  const cut = [clause, start.lastIndexOf(' ')].find((index) => index > LONGEST / 2) ?? start.length - 1;
  return { headline: `${text.slice(0, cut)} …`, rest: `… ${text.slice(cut).replace(/^[,;:]? /, '')}` };
}
