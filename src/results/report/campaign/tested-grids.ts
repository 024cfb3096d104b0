import { type CampaignRecord, storedRunsOf } from '../../store/campaign-record.js';
import { type GridEntry, NO_FAULT, RUN_OUTCOMES, sumOfGrids } from '../../store/fault-grid.js';
import { workloadNamesOf } from '../../store/workload-choice.js';
import { nameOf, sameFailure } from '../../verdict/failure.js';
import { gridEntriesOf, workloadNameOf } from '../../verdict/grid-entries.js';
import { tallyOfLists } from '../../verdict/tally.js';
import { inShownOrder } from '../../words/fault-names.js';

/** What one workload has met of one kind of fault. */
export interface TestedCell {
  /** The worst. Undefined if a record of an older version does not tell it. */
  readonly outcome: GridEntry['outcome'] | undefined;
  /** The confirmed faults, or for {@link NO_FAULT} the runs. Inconclusive runs count only if there is no other. */
  readonly amount: number;
  /** The worst first. */
  readonly entries: readonly GridEntry[];
  /** A stored run. `failure` is present if it is another run, which shows the failure that occurred here. */
  readonly link?: { readonly runId: string; readonly failure?: string } | undefined;
}

/** What was tested on one backend. */
export interface TestedGrid {
  readonly backend: string;
  readonly workloads: readonly string[];
  /** A cell for each workload, undefined if it is untested. */
  readonly rows: readonly { readonly fault: string; readonly cells: readonly (TestedCell | undefined)[] }[];
}

/** A grid for each backend on which something was tested. It also has the faults and workloads that no run got to. */
export function testedGridsOf(campaign: CampaignRecord): TestedGrid[] {
  const stored = new Set(storedRunsOf(campaign));
  const backends = new Set([...campaign.backends, ...campaign.runs.map(({ backend }) => backend)]);
  return [...backends].flatMap((backend): TestedGrid[] => {
    const entries = campaign.search ? (campaign.search.grid ?? []) : listedEntries(campaign, backend);
    const earlier = faultsOutsideGrid(campaign);
    if (entries.length + earlier.size === 0) return [];
    const intended = intendedOn(campaign, backend);
    const tested = entries.map((each) => each.workload);
    // A hunt may have been given several workloads under one name.
    const meant = intended.workloads.flatMap((workload) =>
      tested.includes(workload) ? [workload] : workloadNamesOf({ workload }),
    );
    const workloads = [...new Set([...(entries.length > 0 ? meant : []), ...tested])];
    const faults = new Set([...intended.faults, ...entries.map(({ fault }) => fault), ...earlier.keys()]);
    const rows = inShownOrder(faults).map((fault) => {
      const own = entries.filter((entry) => entry.fault === fault);
      const cells = workloads.map((workload) =>
        cellOf(
          own.filter((entry) => entry.workload === workload),
          campaign,
          stored,
        ),
      );
      const amount = earlier.get(fault);
      const outcome = campaign.verdict === 'valid' ? ('valid' as const) : undefined;
      return {
        fault,
        cells: earlier.size > 0 ? [...cells, amount ? { outcome, amount, entries: [] } : undefined] : cells,
      };
    });
    const ofEarlier = entries.length > 0 ? 'earlier runs' : (campaign.search?.workload?.name ?? 'all workloads');
    return [{ backend, workloads: earlier.size > 0 ? [...workloads, ofEarlier] : workloads, rows }];
  });
}

/** The entries of a certification or a proof. A run that another has replaced does not count. */
function listedEntries(campaign: CampaignRecord, backend: string): GridEntry[] {
  const { runs, varied = [] } = campaign;
  const none = { ...campaign, runs: [], replaced: [], varied: [] };
  const listed = runs
    .filter((run) => run.backend === backend)
    .flatMap((run) => tallyOfLists({ ...none, runs: [run] }).map((row) => gridEntriesOf(run, row)))
    // A cell opens its first run. That should be the one with the fewest other faults and workloads.
    .sort((left, right) => left.length - right.length);
  const randomized = varied.flatMap((run) => {
    const { options, counts } = run;
    if (options.backend !== backend || !counts) return [];
    return tallyOfLists({ ...none, varied: [run] }).map((row) =>
      gridEntriesOf({ workload: options.workload, workloads: workloadNamesOf(options), counts }, row),
    );
  });
  return sumOfGrids([...listed, ...randomized]);
}

/** The confirmed faults, by kind, of the runs that an older version made in a search. It did not record their workloads. */
function faultsOutsideGrid({ search }: CampaignRecord): Map<string, number> {
  const faults = new Map(Object.entries(search?.faultKinds ?? {}));
  for (const entry of search?.grid ?? [])
    faults.set(entry.fault, (faults.get(entry.fault) ?? 0) - entry.faults + (entry.shared ?? 0));
  return new Map([...faults].filter(([, left]) => left > 0));
}

/** The workloads and the kinds of fault that the campaign may have had on this backend. */
function intendedOn(
  { search, plan, sources }: CampaignRecord,
  backend: string,
): Record<'workloads' | 'faults', string[]> {
  if (search) return search.possible ?? { workloads: [], faults: Object.keys(sources?.faults ?? {}) };
  const planned = plan?.runs.filter((run) => run.backend === backend && !run.varied) ?? [];
  return {
    workloads: [
      ...planned.map(({ workload }) => workloadNameOf(workload)),
      ...(plan?.needs?.backend === backend ? plan.needs.workloads : []),
    ],
    faults: plan?.faults.flatMap((each) => (each.backend === backend ? each.kinds : [])) ?? [],
  };
}

function cellOf(
  own: readonly GridEntry[],
  { failures = [] }: CampaignRecord,
  stored: ReadonlySet<string>,
): TestedCell | undefined {
  const entries = RUN_OUTCOMES.flatMap((outcome) => own.filter((entry) => entry.outcome === outcome));
  const [worst] = entries;
  if (!worst) return undefined;
  const counted = entries.filter(({ outcome }) => outcome !== 'inconclusive' || outcome === worst.outcome);
  const amount = counted.reduce((sum, { fault, faults, runs }) => sum + (fault === NO_FAULT ? runs : faults), 0);
  // Link only to a run with the cell's outcome: a valid report behind a red cell would mislead.
  const runId = worst.runIds?.find((id) => stored.has(id));
  const found = failures.find((each) => sameFailure(each, worst.failure));
  const shownId = (found?.story ?? found?.smallest)?.runId;
  const link = runId ? { runId } : found && shownId ? { runId: shownId, failure: nameOf(found) } : undefined;
  return { outcome: worst.outcome, amount, entries, link };
}
