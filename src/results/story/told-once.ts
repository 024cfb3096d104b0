/** So many words in a row make two steps say the same thing. */
const SAME_WORDS = 6;

const TIME = /^\d+\.\d{3} s\b/;

/**
 * A checker's story without the steps that only anticipate its last one, which states the violation. Such a step has the
 * same time or none, and shares a phrase with the last.
 */
export function withViolationOnce(story: readonly string[]): string[] {
  const last = story.at(-1) ?? '';
  const wordsOf = (step: string): string[] => step.replace(TIME, '').match(/[\w-]+/g) ?? [];
  const words = wordsOf(last);
  const phrases = words.slice(SAME_WORDS - 1).map((_, at) => ` ${words.slice(at, at + SAME_WORDS).join(' ')} `);
  const repeats = (step: string): boolean => {
    const [time] = TIME.exec(step) ?? [];
    const text = ` ${wordsOf(step).join(' ')} `;
    return (time === undefined || last.startsWith(time)) && phrases.some((phrase) => text.includes(phrase));
  };
  // Only the latest such step goes. An earlier one may be a like event that is part of the proof.
  const repeated = story.slice(0, -1).findLastIndex(repeats);
  return story.filter((_, index) => index !== repeated);
}
