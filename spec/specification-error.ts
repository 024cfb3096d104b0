/** A mistake in a specification or its mapping, as opposed to a bug in the system that it describes. */
export class SpecificationError extends Error {
  override readonly name = 'SpecificationError';

  /** Whether the error came from a user's code and not from Assay's. */
  static isOfUser(thrown: unknown): boolean {
    return thrown instanceof SpecificationError || sourceOf(thrown) !== '';
  }

  /**
   * Wraps an error that a part of a specification threw, and names that part and its source line.
   *
   * @param part the part that threw: "the guard HasQuorum"
   */
  static from(part: string, thrown: unknown): SpecificationError {
    if (thrown instanceof SpecificationError) return thrown;
    const text = thrown instanceof Error ? thrown.message : String(thrown);
    const what =
      thrown instanceof TypeError && FROZEN.test(text)
        ? 'changes a value in place, but other states share that value. Assign a new value: node.votes = [...node.votes, vote]'
        : `threw: ${text}`;
    return new SpecificationError(`${part}${sourceOf(thrown)} ${what}`, { cause: thrown });
  }
}

/** Matches JavaScript's error messages for mutating a frozen value. */
const FROZEN = /read only property|not extensible|Cannot delete property/;

/** Describes a thrown value for an error message: "the guard HasQuorum (paxos.ts:31) threw: …". */
export function thrownInWords(thrown: unknown): string {
  return SpecificationError.from('it', thrown).message;
}

/** The innermost stack frame outside Node and Assay, such as " (paxos.ts:31)". */
function sourceOf(thrown: unknown): string {
  const own = new URL('..', import.meta.url).pathname;
  const isOwn = (frame: string): boolean =>
    [`${own}spec/`, `${own}src/`, 'node:', `${own}node_modules/`].some((part) => frame.includes(part));
  const frames = (thrown instanceof Error ? (thrown.stack ?? '') : '')
    .split('\n')
    .filter((line) => /^ +at .*:\d+\)?$/.test(line));
  const [, source] = /([^/\\]+:\d+):\d+\)?$/.exec(frames.find((frame) => !isOwn(frame)) ?? '') ?? [];
  return source === undefined ? '' : ` (${source})`;
}
