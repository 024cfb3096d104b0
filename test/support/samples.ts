import { currentTurn } from '../../.tooling/turn.mjs';
import { inTurn } from './turns.js';

/** A sample has one case in this many. */
const SHARE = 5;
const TAKES_TURNS = currentTurn() !== 'all';

let isSample = false;
class SampleEnds extends Error {}

/** The seeds of a test's random cases. In a sample, the test ends and passes after the first fifth of them. */
export function* seeds(last: number, first = 1): Generator<number> {
  for (let seed = first; seed <= last; seed++) {
    yield seed;
    if (isSample && seed - first + 1 >= (last - first + 1) / SHARE) throw new SampleEnds();
  }
}

/**
 * Like `inTurn`, for a test that judges one case for each of its {@link seeds}. At every commit, a second test runs a sample
 * of them. It leaves out what follows the loop, such as counts over all cases.
 */
export function sampled<Given extends Parameters<typeof inTurn>[0]>(define: Given, takesTurns = TAKES_TURNS): Given {
  type Define = (title: string, ...rest: never[]) => void;
  const both =
    (whole: Define, sample: Define): Define =>
    (title, ...rest) => {
      whole(title, ...rest);
      if (takesTurns) sample(`${title} [a sample]`, ...rest.map(asSample));
    };
  const each = (cases: readonly never[]) => both(inTurn(define).each(cases), define.each(cases));
  return Object.assign(both(inTurn(define), define), { each }) as unknown as Given;
}

function asSample(body: unknown): never {
  const sample = async (...given: unknown[]) => {
    isSample = true;
    try {
      await (body as (...given: unknown[]) => unknown)(...given);
    } catch (error) {
      if (!(error instanceof SampleEnds)) throw error;
    } finally {
      isSample = false;
    }
  };
  return (typeof body === 'function' ? sample : body) as never;
}
