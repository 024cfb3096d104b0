import type { Entry } from '../catalogue/journal.js';
import { isKill, table } from '../catalogue/tables.js';
import type { Label } from './labels.js';
import type { Generated } from './mutants.js';

export interface Hunted {
  readonly mutant: Generated;
  /** Undefined if it was not hunted, because it is labelled harmless. */
  readonly entry: Entry | undefined;
  readonly label: Label | undefined;
}

type Fate = 'killed' | 'harmless' | 'miss' | 'no label';

/** Classifies a mutant. A run that never ends is not a kill, because a hunt would only call it inconclusive. */
function fateOf({ entry, label }: Hunted): Fate {
  if (entry && isKill(entry) && entry.cpuS <= entry.budgetS) return 'killed';
  if (label === undefined) return entry?.cutOff ? 'miss' : 'no label';
  return 'harmless' in label ? 'harmless' : 'miss';
}

/** Describes the result of a hunt in a few words. */
export function outcomeOf({ kill, cutOff, error, runs, cpuS, budgetS }: Entry): string {
  if (kill) {
    const caveat = kill.isFalseAlarm ? 'FALSE ALARM, ' : cpuS > budgetS ? 'too late, ' : '';
    return `${caveat}${kill.checker}: ${kill.rule} (run ${runs}, ${cpuS.toFixed(1)} s)`;
  }
  return `${cutOff ?? `survives ${runs} runs`}${error ? `; not judged: ${error}` : ''}`;
}

/** One line for each system. A survivor without a label counts as harmful. */
export function totalsOf(all: readonly Hunted[]): string {
  const systems = [...new Set(all.map(({ mutant }) => mutant.system))];
  const line = (name: string, some: readonly Hunted[]) => {
    const having = (fate: Fate) => some.filter((each) => fateOf(each) === fate);
    const times = having('killed').flatMap(({ entry }) => entry?.cpuS ?? []);
    const harmful = some.length - having('harmless').length;
    return [
      name,
      some.length,
      ...(['killed', 'harmless', 'miss', 'no label'] as const).map((fate) => having(fate).length),
      some.filter(({ entry }) => entry === undefined).length,
      harmful === 0 ? '' : `${times.length} of ${harmful}, ${Math.floor((100 * times.length) / harmful)} %`,
      times.sort((left, right) => left - right)[Math.floor(times.length / 2)]?.toFixed(1) ?? '',
    ];
  };
  return table(
    [
      'system',
      'mutants',
      'killed',
      'harmless',
      'misses',
      'without a label',
      'harmless, and not hunted',
      'killed, of the harmful',
      'median CPU s',
    ],
    [
      ...systems.map((system) =>
        line(
          system,
          all.filter(({ mutant }) => mutant.system === system),
        ),
      ),
      line('all', all),
    ],
  );
}

/** Markdown: the totals, and a line for each mutant. */
export function tablesOf(all: readonly Hunted[]): string {
  const lines = all.map((hunted) => {
    const { mutant, entry, label } = hunted;
    const fate = fateOf(hunted);
    const reason = label && fate !== 'killed' ? `: ${Object.values(label).join()}` : '';
    const cells = [
      `\`${mutant.id}\``,
      `${mutant.line}`,
      `\`${mutant.change}\``,
      entry ? outcomeOf(entry) : 'not hunted',
      fate + reason,
    ];
    return cells.map((cell) => cell.replaceAll('|', '\\|').replace(/\s+/g, ' '));
  });
  return `${totalsOf(all)}\n\n${table(['mutant', 'line', 'change', 'hunt', 'result (reasons are model-labelled)'], lines)}`;
}
