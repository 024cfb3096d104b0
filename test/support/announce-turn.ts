import { currentTurn } from '../../.tooling/turn.mjs';

/** Says which turn runs, before the first test and after the last. */
export default function announceTurn(): (() => void) | undefined {
  const turn = currentTurn();
  if (turn === 'all') return undefined;
  const say = () =>
    console.log(`This is turn ${turn} of 0 to 9: tests of other turns are skipped. ASSAY_TURN=all runs them too.`);
  say();
  return say;
}
