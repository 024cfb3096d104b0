import { count } from '../../../src/core/kernel/count.js';
import { flagName } from '../../../src/run/record/replay-command.js';
import type { Entry, Journal, ServerEntry } from './journal.js';
import { DIFFICULTIES, type Row, type Server } from './rows.js';

type Cells = readonly (string | number)[];

/**
 * Renders Markdown tables: totals for each difficulty, the correct systems, one line for each bug, and one for each bug
 * of a server.
 */
export function tablesOf(rows: readonly Row[], journal: Journal): string {
  const groups = DIFFICULTIES.map((name) =>
    sums(
      name,
      rows.filter(({ difficulty }) => difficulty === name),
      journal,
    ),
  );
  return [
    table(
      [
        'difficulty',
        'bugs',
        'expressible',
        'killed, of those hunted',
        'median CPU s',
        'killed without traces',
        'median CPU s',
        'stories',
        'median events',
        'median CPU s',
      ],
      [...groups, sums('all', rows, journal)],
    ),
    table(['`none`', 'runs', 'CPU s', 'false alarms'], correctSystems(journal)),
    table(
      [
        'bug',
        'difficulty',
        'for clients',
        'expressed as',
        'killed',
        'first check',
        'runs',
        'CPU s',
        'length of the story',
        'same run without traces',
        'hunt without traces',
      ],
      rows
        .filter(({ expression }) => expression.kind !== 'server')
        .map((row) => [`\`${row.id}\``, row.difficulty, row.clients, expressed(row), ...measured(row, journal)]),
    ),
    table(
      ['bug of a server', 'difficulty', 'run in Docker', 'killed', 'check', 'runs', 'wall s', 'control'],
      rows.flatMap((row) =>
        row.expression.kind === 'server'
          ? [
              [
                `\`${row.id}\``,
                row.difficulty,
                expressed(row),
                ...measuredServer(row.expression, journal.ofServer(row.id)),
              ],
            ]
          : [],
      ),
    ),
  ].join('\n\n');
}

export function isKill({ kill }: Entry | ServerEntry): boolean {
  return kill !== undefined && !kill.isFalseAlarm;
}

/**
 * The search with the median time. Searches that found nothing sort last. With an even count, the slower of the middle
 * two is taken.
 */
function median<Each extends Entry | ServerEntry>(entries: readonly Each[]): Each | undefined {
  const timeS = (entry: Entry | ServerEntry) => ('row' in entry ? entry.wallS : entry.cpuS);
  const sorted = entries.toSorted(
    (left, right) => Number(isKill(right)) - Number(isKill(left)) || timeS(left) - timeS(right),
  );
  return sorted[Math.floor(sorted.length / 2)];
}

/** The kill to show for a row: that of the median seed, or the first kill if that seed found nothing. */
export function typicalKill(entries: readonly Entry[]): Entry | undefined {
  const middle = median(entries);
  return middle && isKill(middle) ? middle : entries.find(isKill);
}

function storyOf(row: Row, journal: Journal): Entry['story'] {
  return entriesOf(row, journal, true).find(({ story }) => story)?.story;
}

/**
 * Cells for the number of stories, their median length and their median CPU time. A kill without a story counts as the
 * longest.
 */
function storySums(rows: readonly Row[], journal: Journal): Cells {
  const stories = rows.flatMap((row) => storyOf(row, journal) ?? []);
  if (stories.length === 0) return ['', '', ''];
  const middle = (numbers: number[]) => numbers.toSorted((left, right) => left - right)[Math.floor(stories.length / 2)];
  const lengths = stories.flatMap(({ events }) => events ?? []);
  return [
    `${lengths.length} of ${stories.length}`,
    middle(lengths) ?? 'no story',
    middle(stories.map(({ cpuS }) => cpuS))?.toFixed(1) ?? '',
  ];
}

export function storyLength({ events, cpuS }: NonNullable<Entry['story']>): string {
  return `${events === undefined ? 'no story' : count(events, 'event')}, ${cpuS.toFixed(1)} s`;
}

function entriesOf({ expression }: Row, journal: Journal, traces: boolean): Entry[] {
  return expression.kind === 'simulated' ? journal.of(expression, traces) : [];
}

function seconds(entry: Entry | undefined): string {
  if (entry === undefined) return '';
  return isKill(entry) ? entry.cpuS.toFixed(1) : `> ${Math.floor(Math.min(entry.cpuS, entry.budgetS))}`;
}

function share(entries: readonly (Entry | ServerEntry)[]): string {
  return entries.length === 0 ? 'not hunted' : `${entries.filter(isKill).length} of ${entries.length}`;
}

function sums(name: string, rows: readonly Row[], journal: Journal): Cells {
  // Servers count towards the share of kills, but not towards the medians, because their times are real time and not
  // CPU time.
  const servers = rows.flatMap(({ id }) => median(journal.ofServer(id).filter(({ runs }) => runs > 0)) ?? []);
  const hunts = [true, false].flatMap((traces) => {
    const medians = rows.flatMap((row) => median(entriesOf(row, journal, traces)) ?? []);
    return [share(traces ? [...medians, ...servers] : medians), seconds(median(medians))];
  });
  return [
    name,
    rows.length,
    rows.filter(({ expression }) => expression.kind !== 'impossible').length,
    ...hunts,
    ...storySums(rows, journal),
  ];
}

function correctSystems(journal: Journal): Cells[] {
  return [...new Set(journal.all().map(({ system }) => system))].map((system) => {
    const entries = journal.of({ system, options: {} }, true);
    const sum = (field: 'runs' | 'cpuS') => Math.round(entries.reduce((all, entry) => all + entry[field], 0));
    const alarms = journal.all().filter((entry) => entry.system === system && entry.kill?.isFalseAlarm);
    return [system, sum('runs'), sum('cpuS'), alarms.length];
  });
}

function expressed({ id, expression }: Row): string {
  if (expression.kind === 'impossible') return `not expressible: ${expression.reason}`;
  const { system, options } = expression;
  if (options.mutant === id) return `mutant of ${system}`;
  const run = expression.kind === 'server' && {
    nodes: expression.nodes,
    workload: expression.workload,
    nemesis: expression.nemesis,
    timeLimit: `${expression.timeLimitS}s`,
  };
  return `\`${system} ${flagsOf({ ...options, ...run })}\``;
}

function flagsOf(options: object): string {
  return Object.entries(options)
    .map(([name, value]) => `--${flagName(name)} ${value}`)
    .join(' ');
}

function measuredServer({ safe }: Server, all: readonly ServerEntry[]): Cells {
  const entries = all.filter(({ runs }) => runs > 0);
  const middle = median(entries);
  if (middle === undefined)
    return [`not run: ${all[0]?.error?.replace(/[\s|]+/g, ' ') ?? 'not chosen'}`, '', '', '', ''];
  const kill = entries.find(isKill)?.kill;
  const atLeast = isKill(middle) ? '' : '> ';
  const verdicts = entries.flatMap(({ control }) => control?.verdict ?? []);
  const counted = [...new Set(verdicts)].map(
    (verdict) => `${verdicts.filter((each) => each === verdict).length} ${verdict}`,
  );
  const { options, ...run } = safe ?? {};
  return [
    share(entries),
    kill ? `${kill.checker}: ${kill.rule}` : '',
    `${atLeast}${middle.runs}`,
    `${atLeast}${middle.wallS.toFixed(0)}`,
    safe ? `\`${flagsOf({ ...options, ...run })}\`: ${counted.join(', ') || 'not run'}` : 'none',
  ];
}

function measured(row: Row, journal: Journal): Cells {
  const traced = entriesOf(row, journal, true);
  const middle = median(traced);
  const kills = traced.filter(isKill);
  const kill = typicalKill(traced)?.kill;
  const story = storyOf(row, journal);
  const untraced = median(entriesOf(row, journal, false));
  return [
    share(traced),
    kill ? `${kill.checker}: ${kill.rule}` : '',
    middle ? `${isKill(middle) ? '' : '> '}${middle.runs}` : '',
    seconds(middle),
    story ? storyLength(story) : '',
    kill ? `${kills.filter((each) => each.kill?.showsWithoutTraces).length} of ${kills.length}` : '',
    untraced ? `${seconds(untraced)} s${isKill(untraced) ? `, ${untraced.kill?.checker}` : ''}` : '',
  ];
}

export function table(head: Cells, lines: readonly Cells[]): string {
  return [head, head.map(() => '---'), ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
