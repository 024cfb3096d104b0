import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { didYouMean } from '../../../src/core/kernel/did-you-mean.js';
import { IN_JAVA } from './planted/java.js';
import { IN_RUST } from './planted/rust.js';
import type { Race } from './race.js';

export const USAGE =
  'usage: npm run bench -- races [--show] [--races NAME,…] [--seeds 1,2] [--seconds 300] [--results FOLDER]';

const RACES: readonly Race[] = [...IN_RUST, ...IN_JAVA];

export interface Choice {
  readonly shows: boolean;
  readonly races: readonly Race[];
  readonly seeds: readonly string[];
  readonly limitS: number;
  readonly results: string | undefined;
}

/** @throws Error that says what is wrong with the arguments */
export function choose(args: readonly string[]): Choice {
  const text = { type: 'string' } as const;
  const options = { show: { type: 'boolean' }, races: text, seeds: text, seconds: text, results: text } as const;
  const { show = false, races, seeds = '1', seconds = '300', results } = parseArgs({ args: [...args], options }).values;
  if (!/^\d+(,\d+)*$/.test(seeds)) throw new Error(`--seeds takes whole numbers such as 1,2,3, not "${seeds}".`);
  if (!/^[1-9]\d*$/.test(seconds)) throw new Error(`--seconds takes a whole number above 0, not "${seconds}".`);
  return {
    shows: show,
    races: [...new Set(races?.split(',').flatMap(racesNamed) ?? RACES)],
    seeds: [...new Set(seeds.split(','))],
    limitS: Number(seconds),
    results: results && resolve(results),
  };
}

/** A language stands for all its races. */
function racesNamed(wanted: string): Race[] {
  const races = RACES.filter(({ name }) => name === wanted || name.startsWith(`${wanted}-`));
  if (races.length > 0) return races;
  const names = RACES.map(({ name }) => name);
  throw new Error(`There is no race "${wanted}". ${didYouMean(wanted, names)}`);
}
