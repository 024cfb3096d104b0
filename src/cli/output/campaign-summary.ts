import type { CampaignInProgress, StoredCampaign } from '../../campaign/runs/environment.js';
import { verdictForCi } from '../../results/verdict/known.js';
import type { Session } from '../session.js';

/** How long the summary waits after Ctrl-C for the campaign to end. Removing containers takes longer. */
const PATIENCE_MS = 1500;

const POLL_MS = 100;

/** Prints a campaign's summary once, at its end. After Ctrl-C it does so earlier, if the last runs are slow to end. */
export class CampaignSummary {
  private printed: string | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly session: Pick<Session, 'signal' | 'noteBesideProgress'>,
    private readonly write: Readonly<Record<'summary' | 'amendment', (campaign: StoredCampaign) => void>>,
  ) {}

  /** Watches for Ctrl-C until {@link stop} is called. */
  follow(campaign: CampaignInProgress): void {
    const { session } = this;
    let dueMs: number | undefined;
    this.timer = setInterval(() => {
      if (session.signal.aborted) dueMs ??= performance.now() + PATIENCE_MS;
      // Wait for a violation that is being stored: a summary without it would be false.
      if (dueMs === undefined || performance.now() < dueMs || campaign.hasUncountedViolation()) return;
      this.stop();
      session.noteBesideProgress('The last runs are still cleaning up. This is the result so far.');
      this.print(campaign.soFar());
    }, POLL_MS);
  }

  stop(): void {
    clearInterval(this.timer);
  }

  /** After an earlier summary, it prints only an amendment, and only if the verdict or the runs with violations differ. */
  print(campaign: StoredCampaign): void {
    const { runs, failures = [] } = campaign.record;
    const gist = JSON.stringify([
      verdictForCi(campaign.record),
      campaign.record.bugs?.news.map(({ name, state }) => [name, state]),
      runs.filter(({ verdict }) => verdict === 'invalid').map(({ runId }) => runId),
      failures.map(({ smallest, story, unstored }) => [smallest?.runId, story?.runId, unstored]),
    ]);
    if (gist === this.printed) return;
    this.write[this.printed === undefined ? 'summary' : 'amendment'](campaign);
    this.printed = gist;
  }
}
