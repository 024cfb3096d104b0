import { createHash } from 'node:crypto';
import { currentTurn, TURNS } from '../../.tooling/turn.mjs';

const TURN = currentTurn();
let turnOfFile = TURN;

/** Announces the next test file. A file that has changed runs the tests of all turns. */
export function beginFile({ hasChanged }: { readonly hasChanged: boolean }): void {
  turnOfFile = hasChanged ? 'all' : TURN;
}

type Define = (title: string, ...rest: never[]) => void;

/** Vitest's two ways to define a test for each case. */
type Table = 'each' | 'for';
type Tables = Record<Table, (cases: readonly never[]) => Define>;

interface Definer extends Define, Tables {
  readonly skip: Define & Tables;
}

/**
 * Makes a costly test or suite run at one commit in ten: `inTurn(it)('title', body)`. The title decides which, and ends
 * with `[turn N]`. The cases of `inTurn(it).each(cases)` take consecutive turns. At other commits it is skipped.
 */
export function inTurn<Given extends Definer>(define: Given, now = turnOfFile): Given {
  const at = (turn: number) => (now === 'all' || now === String(turn) ? define : define.skip);
  const one: Define = (title, ...rest) => at(turnOf(title))(`${title} [turn ${turnOf(title)}]`, ...rest);
  const table =
    (method: Table) =>
    (cases: readonly never[]): Define =>
    (title, ...rest) => {
      for (const [index, given] of cases.entries()) {
        const turn = (turnOf(title) + index) % TURNS;
        at(turn)[method]([given])(`${title} [turn ${turn}]`, ...rest);
      }
    };
  return Object.assign(one, { each: table('each'), for: table('for') }) as unknown as Given;
}

/** For variants of one test: `restInTurn(it).each(cases)` runs the first `always` cases at every commit, and the rest in turn. */
export function restInTurn<Given extends Definer>(define: Given, always = 1, now = turnOfFile): Pick<Given, Table> {
  const table =
    (method: Table) =>
    (cases: readonly never[]): Define =>
    (...given) => {
      define[method](cases.slice(0, always))(...given);
      inTurn(define, now)[method](cases.slice(always))(...given);
    };
  return { each: table('each'), for: table('for') } as Pick<Given, Table>;
}

function turnOf(title: string): number {
  return createHash('sha1').update(title).digest().readUInt32BE() % TURNS;
}
