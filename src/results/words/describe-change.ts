import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { splitFunctionName } from '../../core/ports/function-names.js';
import { shortName } from '../../core/ports/functions.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { CHANGE_REACHES, type ChangedFunction } from '../store/change.js';
import { shortCommit } from './describe-bugs.js';

const TITLES: Readonly<Record<ChangedFunction['reach'], string>> = {
  faults: 'Ran under faults',
  calm: 'Ran only without faults',
  unsure: 'Perhaps inlined',
  never: 'Never ran',
};

const MOST_FILES = 3;

/** Nobody expects the nodes to run these. */
const OF_TESTS = /(^|\/)tests?\/|_tests?\.\w+$/;

export interface ChangeDescription {
  /** One or two sentences. */
  readonly summary: string;
  /** The functions by how they ran, from the worst. No group is empty. */
  readonly groups: readonly { readonly title: string; readonly functions: readonly ChangedFunction[] }[];
  /** Names the changed sources and lines that are in no function that Assay sees. */
  readonly unmatched?: string | undefined;
}

/** Undefined unless the campaign is a hunt with `--changed-since`. */
export function describeChange({ search, hunt }: CampaignRecord): ChangeDescription | undefined {
  if (!search?.change) return undefined;
  const { since, files } = search.change;
  const change = /^[\da-f]{40,64}$/.test(since) ? `The change since ${shortCommit(since)}` : `The change in ${since}`;
  const only = (summary: string) => ({ summary, groups: [] });
  if (!hunt?.changed)
    return only('Assay saw no functions of these nodes, so it cannot tell whether the changed code ran.');
  const { functions } = hunt.changed;
  const sources = files.filter(({ path }) => !OF_TESTS.test(path));
  const others: string[] = [];
  const unplaced = sources.flatMap(({ path, blocks }) => {
    const own = functions.filter(({ file }) => file === path);
    if (own.length + blocks.length === 0) return `${path} (the diff lacks its lines)`;
    if (own.length === 0) others.push(path);
    const isLeft = (line: number) => own.length > 0 && own.every((each) => each.blocks?.includes(line) === false);
    return [...new Set(blocks.map(({ from }) => from))].filter(isLeft).map((line) => `${path}:${line}`);
  });
  const sentences = [
    others.length > 0 && `Assay sees no changed function of the program in ${few(others, 'other file')}.`,
    unplaced.length > 0 && `Assay cannot tell which function has changed at ${few(unplaced, 'other place')}.`,
  ];
  const unmatched = sentences.filter(Boolean).join(' ') || undefined;
  if (functions.length === 0) return { ...only(`${change} touches no function that the nodes run.`), unmatched };
  const groups = CHANGE_REACHES.toReversed()
    .map((reach) => ({ title: TITLES[reach], functions: functions.filter((each) => each.reach === reach) }))
    .filter((group) => group.functions.length > 0);
  const tested = functions.filter(({ reach }) => reach === 'faults').length;
  const summary = `${change} touches ${count(functions.length, 'function')}, of which ${grouped(tested)} ran under faults.`;
  return { summary, groups, unmatched };
}

function few(names: readonly string[], rest: string): string {
  const more = names.length - MOST_FILES;
  return enumerated([...names.slice(0, MOST_FILES), ...(more > 0 ? [count(more, rest)] : [])]);
}

/** The same as lines of text, with up to `most` names in each. */
export function changeLines(record: CampaignRecord, most: number): string[] {
  const { summary, groups = [], unmatched } = describeChange(record) ?? {};
  const lists = groups.map(({ title, functions }) => {
    const names = functions.slice(0, most).map(({ name }) => briefName(name));
    const more = functions.length > most ? ` and ${grouped(functions.length - most)} more` : '';
    return `${title}: ${names.join(', ')}${more}.`;
  });
  return [summary, ...lists, unmatched].filter((line) => line !== undefined);
}

/** Rust and C++ have long paths and arguments of templates. The type and the function are enough in a list. */
function briefName(name: string): string {
  return name.includes('::') ? (splitFunctionName(name)[0]?.slice(-2).join('::') ?? name) : shortName(name);
}
