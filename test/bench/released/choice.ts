import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { didYouMean } from '../../../src/core/kernel/did-you-mean.js';
import { WORKING_TREE } from '../measure-program.js';
import type { Bug } from './bug.js';

export const USAGE = `usage: npm run bench -- released [hunt | certify | show] [--systems NAME,…] [--bugs NAME,…] [--with-set-aside] [--until-found]
                                 [--seeds 1,2,3] [--minutes 4] [--without SOURCE] [--assay CHECKOUT] [--results FOLDER] [--kept]`;

const MODES = ['hunt', 'certify', 'show'] as const;
const IN_JAVA = ['zookeeper', 'ratis'];

export interface Choice {
  readonly mode: (typeof MODES)[number];
  readonly bugs: readonly Bug[];
  readonly seeds: readonly number[];
  /** A source of episodes that the hunts leave out. */
  readonly without: string | undefined;
  /** Whether a campaign ends once it has reported all chosen bugs of its release. */
  readonly untilFound: boolean;
  /** Whether `show` plays nothing, and judges the runs of the bad releases that it has kept. */
  readonly isKept: boolean;
  /** The built checkout whose CLI is measured. */
  readonly checkout: string;
  readonly results: string | undefined;
  /** The CPU time at which a campaign is interrupted. */
  limitS(system: string): number;
}

/** @throws Error that says what is wrong with the arguments */
export function choose(args: readonly string[], all: readonly Bug[], setAside: readonly string[]): Choice {
  const text = { type: 'string' } as const;
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      systems: text,
      bugs: text,
      seeds: text,
      minutes: text,
      without: text,
      assay: text,
      results: text,
      'with-set-aside': { type: 'boolean' },
      kept: { type: 'boolean' },
      'until-found': { type: 'boolean' },
    },
  });
  const named = positionals.join(' ') || 'hunt';
  const mode = MODES.find((each) => each === named);
  if (!mode) throw new Error(`There is no mode "${named}". ${didYouMean(named, MODES)}`);
  if (values.without !== undefined && mode !== 'hunt') throw new Error('--without is only for hunts.');
  if (values.kept && mode !== 'show') throw new Error('--kept is only for show.');

  const seeds = values.seeds ?? (mode === 'hunt' ? '1,2,3' : '1');
  if (!/^\d+(,\d+)*$/.test(seeds)) throw new Error(`--seeds takes whole numbers such as 1,2,3, not "${seeds}".`);
  const minutes = values.minutes === undefined ? undefined : Number(values.minutes);
  if (minutes !== undefined && !(Number.isFinite(minutes) && minutes > 0))
    throw new Error(`--minutes takes a positive number, not "${values.minutes}".`);

  const matching = narrowed(narrowed(all, 'system', values.systems), 'name', values.bugs);
  const bugs = matching.filter(({ name }) => values['with-set-aside'] || !setAside.includes(name));
  if (bugs.length < (values.bugs ? matching.length : 1))
    throw new Error('That choice needs bugs that are set aside. For a final measurement, add --with-set-aside.');

  const usualMinutes = mode === 'hunt' ? 4 : Number.POSITIVE_INFINITY;
  return {
    mode,
    bugs,
    seeds: [...new Set(seeds.split(',').map(Number))],
    without: values.without,
    untilFound: values['until-found'] ?? false,
    isKept: values.kept ?? false,
    checkout: resolve(values.assay ?? WORKING_TREE),
    results: values.results && resolve(values.results),
    limitS: (system) => 60 * (minutes ?? usualMinutes) * (IN_JAVA.includes(system) ? 2 : 1),
  };
}

function narrowed(bugs: readonly Bug[], field: 'system' | 'name', list: string | undefined): readonly Bug[] {
  if (list === undefined) return bugs;
  const wanted = list.split(',');
  const known = [...new Set(bugs.map((bug) => bug[field]))];
  const unknown = wanted.find((each) => !known.includes(each));
  if (unknown !== undefined) throw new Error(`No bug has the ${field} "${unknown}". ${didYouMean(unknown, known)}`);
  return bugs.filter((bug) => wanted.includes(bug[field]));
}
