// Why a campaign has stored a run: as one of the runs that it counts, or beside those.
import { count } from '../../core/kernel/count.js';
import { BUG_REPLAY_PROFILE } from '../store/bugs.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { describeReported, reportedRunsOf } from '../verdict/reported-runs.js';
import type { ListEntry } from './list-results.js';

const COPIES = { shrunk: ['shrunk copy', 'shrunk copies'], replay: ['replay of a bug', 'replays of bugs'] } as const;

/** Undefined for a run that its campaign counts, and for one of its own that was not shrunk. */
function copyKindOf(entry: ListEntry, campaign: CampaignRecord | undefined): keyof typeof COPIES | undefined {
  if (entry.kind !== 'run' || campaign?.proof || campaign?.profile === BUG_REPLAY_PROFILE) return undefined;
  if (campaign?.bugs?.replays.some(({ runId }) => runId === entry.id)) return 'replay';
  // Older records, and those of `assay shrink`, tell it only by their schedule.
  return entry.run.isShrunk || entry.run.options.schedule?.shows ? 'shrunk' : undefined;
}

/** "shrunk copy" */
export function describeCopy(entry: ListEntry, campaign: CampaignRecord | undefined): string | undefined {
  const kind = copyKindOf(entry, campaign);
  return kind && COPIES[kind][0];
}

/** "6 with a report, and 3 shrunk copies" */
export function describeStoredRuns(runs: readonly ListEntry[], campaign: CampaignRecord): string {
  // Count as the campaign's page does, if that lists runs.
  const listed = new Set(campaign.runs.length > 0 ? reportedRunsOf(campaign).map(({ runId }) => runId) : []);
  const kinds = runs.map((run) => (listed.has(run.id) ? undefined : copyKindOf(run, campaign)));
  const having = (wanted: string | undefined) => kinds.filter((kind) => kind === wanted).length;
  const copies = Object.entries(COPIES).flatMap(([kind, [one, many]]) =>
    having(kind) > 0 ? count(having(kind), one, many) : [],
  );
  return [describeReported(having(undefined)), ...copies].join(', and ');
}

/** The names of the campaign's bugs that this run shows. */
export function bugsShownBy(runId: string, { bugs }: CampaignRecord): string[] {
  if (!bugs) return [];
  const files = [
    ...bugs.replays.filter((each) => each.runId === runId).map(({ file }) => file),
    ...bugs.occurrences.filter((each) => each.runId === runId).map(({ examined }) => examined?.schedule.file),
  ];
  return bugs.news
    .filter((bug) => bug.runId === runId || bug.schedules.some(({ file }) => files.includes(file)))
    .map(({ name }) => name);
}
