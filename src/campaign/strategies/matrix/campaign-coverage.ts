import type { CampaignReach } from '../../../store/campaign-record.js';
import type { RunRecord } from '../../../store/run-record.js';

/** Adds up which actions, outcomes of guards and cluster states the runs of a campaign reached. */
export class CampaignCoverage {
  private runs = 0;
  private readonly classes = new Map<string, CampaignReach['classes'][number]>();

  /**
   * @param run without an id if it has no folder
   * @param isVaried whether its options were drawn. What they make possible is then not required of the campaign.
   */
  add({ id, checks }: Pick<RunRecord, 'checks'> & { readonly id?: string }, isVaried = false): void {
    const reached = checks.flatMap(({ coverage }) => coverage ?? []);
    if (reached.length > 0) this.runs++;
    for (const { rarity, ...coverageClass } of reached) {
      this.addClass({
        ...coverageClass,
        ...(rarity !== undefined && !isVaried && { rarity }),
        runs: coverageClass.times > 0 ? 1 : 0,
        ...(coverageClass.times > 0 && id !== undefined && { example: id }),
      });
    }
  }

  /** Adds what other runs of the campaign reached: those before an interruption, or those of another shard. */
  addAll({ runs, classes }: CampaignReach): void {
    this.runs += runs;
    for (const each of classes) this.addClass(each);
  }

  /** Undefined if no run had coverage: the system records no trace, or no run finished. */
  summary(): CampaignReach | undefined {
    return this.runs === 0 ? undefined : { runs: this.runs, classes: [...this.classes.values()] };
  }

  private addClass(added: CampaignReach['classes'][number]): void {
    const key = `${added.kind} ${added.name}`;
    const before = this.classes.get(key);
    if (before === undefined) {
      this.classes.set(key, { ...added });
      return;
    }
    before.times += added.times;
    before.runs += added.runs;
    if (added.rarity !== undefined) before.rarity ??= added.rarity;
    const example = before.example ?? added.example;
    if (example !== undefined) before.example = example;
  }
}
