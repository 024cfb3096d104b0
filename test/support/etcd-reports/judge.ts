import { linearizability } from '../../../src/checkers/history/linearizability/checker.js';
import { EtcdImporter } from '../../../src/checkers/importers/etcd-operations.js';
import { type CheckResult, type Verdict, worstVerdict } from '../../../src/core/contracts/checker.js';
import { linesOf } from './records.js';

/** Reads and judges records of operations and watches, as `assay check` does. */
export async function judge(
  records: readonly object[],
  budgetMs = 60_000,
): Promise<{ readonly verdict: Verdict; readonly operations: CheckResult; readonly watches?: CheckResult }> {
  const reader = new EtcdImporter('report.json');
  reader.push(linesOf(records));
  const checker = linearizability({ model: 'etcd' });
  for (const event of reader.finish()) checker.observe(event);
  const operations = await checker.conclude(budgetMs);
  const [watches] = checker.further?.() ?? [];
  return {
    verdict: worstVerdict([operations.verdict, watches?.verdict ?? 'valid']),
    operations,
    ...(watches && { watches }),
  };
}
