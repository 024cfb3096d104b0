import { groupBy } from '../../core/kernel/maps.js';
import { type CoveredFunction, type FunctionCoverage, hasRun } from '../store/function-coverage.js';

/**
 * The coverage in LCOV's format, which editors show at the first line of each function. It leaves out functions without
 * a source, and those of which it is not known whether they ran. Empty if none is left.
 */
export function renderLcov({ functions }: FunctionCoverage): string {
  const placed = functions.filter(({ file, line, reach }) => file && line && reach !== 'unsure');
  const records = [...groupBy(placed, ({ file }) => file)].flatMap(([file, own]) => {
    // Several functions on one line, such as the instances of a template, share its count.
    const lines = new Map(own.map(({ line }) => [line, own.some((each) => each.line === line && hasRun(each))]));
    const nameOf = ({ name }: CoveredFunction): string => name.replaceAll(',', ';');
    return [
      `SF:${file}`,
      ...own.map((each) => `FN:${each.line},${nameOf(each)}`),
      ...own.map((each) => `FNDA:${Number(hasRun(each))},${nameOf(each)}`),
      ...[`FNF:${own.length}`, `FNH:${own.filter(hasRun).length}`],
      ...[...lines].map(([line, isHit]) => `DA:${line},${Number(isHit)}`),
      ...[`LF:${lines.size}`, `LH:${[...lines.values()].filter(Boolean).length}`, 'end_of_record'],
    ];
  });
  return records.map((line) => `${line}\n`).join('');
}
