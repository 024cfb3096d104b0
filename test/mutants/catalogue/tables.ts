import { flagName } from '../../../src/runner/replay-command.js';
import type { Entry, Journal } from './journal.js';
import { DIFFICULTIES, type Row } from './rows.js';

type Cells = readonly (string | number)[];

/** Markdown: sums for each difficulty, the correct systems, and one line for each bug. */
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
        'same run without traces',
        'hunt without traces',
      ],
      rows.map((row) => [`\`${row.id}\``, row.difficulty, row.clients, expressed(row), ...measured(row, journal)]),
    ),
  ].join('\n\n');
}

function isKill({ kill }: Entry): boolean {
  return kill !== undefined && !kill.isFalseAlarm;
}

/** A search that found nothing is slower than all that did. Of two in the middle, the slower one counts. */
function median(entries: readonly Entry[]): Entry | undefined {
  const sorted = entries.toSorted(
    (left, right) => Number(isKill(right)) - Number(isKill(left)) || left.cpuS - right.cpuS,
  );
  return sorted[Math.floor(sorted.length / 2)];
}

function entriesOf({ expression }: Row, journal: Journal, traces: boolean): Entry[] {
  return expression.kind === 'simulated' ? journal.of(expression, traces) : [];
}

function seconds(entry: Entry | undefined): string {
  if (entry === undefined) return '';
  return isKill(entry) ? entry.cpuS.toFixed(1) : `> ${Math.floor(Math.min(entry.cpuS, entry.budgetS))}`;
}

function share(entries: readonly Entry[]): string {
  return entries.length === 0 ? 'not hunted' : `${entries.filter(isKill).length} of ${entries.length}`;
}

function sums(name: string, rows: readonly Row[], journal: Journal): Cells {
  const hunts = [true, false].flatMap((traces) => {
    const medians = rows.flatMap((row) => median(entriesOf(row, journal, traces)) ?? []);
    return [share(medians), seconds(median(medians))];
  });
  return [name, rows.length, rows.filter(({ expression }) => expression.kind !== 'impossible').length, ...hunts];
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
    backend: 'docker',
    workload: expression.workload,
    nemesis: expression.nemesis,
  };
  const flags = Object.entries({ ...options, ...run }).map(([name, value]) => `--${flagName(name)} ${value}`);
  return `\`${system} ${flags.join(' ')}\``;
}

function measured(row: Row, journal: Journal): Cells {
  const traced = entriesOf(row, journal, true);
  const middle = median(traced);
  const kills = traced.filter(isKill);
  const kill = (middle && isKill(middle) ? middle : kills[0])?.kill;
  const untraced = median(entriesOf(row, journal, false));
  return [
    share(traced),
    kill ? `${kill.checker}: ${kill.rule}` : '',
    middle ? `${isKill(middle) ? '' : '> '}${middle.runs}` : '',
    seconds(middle),
    kill ? `${kills.filter((each) => each.kill?.showsWithoutTraces).length} of ${kills.length}` : '',
    untraced ? `${seconds(untraced)} s${isKill(untraced) ? `, ${untraced.kill?.checker}` : ''}` : '',
  ];
}

function table(head: Cells, lines: readonly Cells[]): string {
  return [head, head.map(() => '---'), ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
