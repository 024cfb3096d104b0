import type { FaultEvent, RunEvent } from '../../core/history/events.js';
import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { affectsOnlyNodes } from '../../core/ports/faults.js';

/** What the twins and amnesias of one nemesis have shown. */
interface Rounds {
  hits: number;
  /** The behaviours of those that were healed without a hit. */
  readonly idle: Set<string>;
}

/** Tracks whether twins and amnesia have bitten. Only the probe of a heal tells that, and one hit is enough. */
export class ByzantineEffects {
  private readonly rounds = new Map<string, Rounds>();
  /** The traitors on which a probe has failed. */
  readonly lost = new Set<NodeId>();

  /** @param traitors the nodes that have had a twin or amnesia so far */
  constructor(private readonly traitors: ReadonlySet<NodeId>) {}

  observe(event: RunEvent): void {
    if (event.kind !== 'fault') return;
    const { fault, phase, probe, nemesis } = event;
    if (this.isExcused(event) && 'nodes' in fault) for (const node of fault.nodes) this.lost.add(node);
    if (fault.kind !== 'byzantine' || !affectsOnlyNodes(this.traitors, fault)) return;
    const rounds = getOrAdd(this.rounds, nemesis, () => ({ hits: 0, idle: new Set<string>() }));
    if (phase === 'heal' && probe.hits?.length) rounds.hits++;
    else if (phase === 'heal') rounds.idle.add(fault.behaviour);
  }

  /** Whether a probe has failed only on traitors, which may be down for good. A twin that does not start is no such case. */
  isExcused({ probe, fault }: FaultEvent): boolean {
    return !probe.confirmed && fault.kind !== 'byzantine' && affectsOnlyNodes(this.traitors, fault);
  }

  /** How many twins and amnesias have bitten. Undefined if there were none at all. */
  get hits(): number | undefined {
    return this.rounds.size === 0 ? undefined : [...this.rounds.values()].reduce((sum, { hits }) => sum + hits, 0);
  }

  /** For each nemesis whose traitors never bit: why that is no evidence. */
  idle(): Map<string, string> {
    const idle = [...this.rounds].filter(([, { hits }]) => hits === 0);
    return new Map(idle.map(([nemesis, rounds]) => [nemesis, whyIdle(rounds)]));
  }
}

function whyIdle({ idle }: Rounds): string {
  const reasons = [
    ...(idle.has('twin')
      ? ['the twins (two copies of a traitor) were not seen to send different messages to different nodes']
      : []),
    ...(idle.has('amnesia') ? ['amnesia erased nothing, because the disk had not changed'] : []),
  ];
  return reasons.length > 0
    ? enumerated(reasons)
    : 'no traitor was ever healed, and Assay confirms what a traitor did only when it is healed';
}
