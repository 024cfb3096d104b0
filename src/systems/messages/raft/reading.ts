import type { Micros, NodeId } from 'assay/plugin';
import { MessageCoverage } from '../../../conformance/raft/reach/message-coverage.js';
import type { Unread } from '../peer-reader.js';
import { FieldFinder, type Fields, UnreadableMessage } from './fields.js';
import { GroupKey } from './group-keys.js';
import { type GroupSettings, RaftGroup } from './raft-group.js';
import { isNamed, type Traffic, type Written } from './traffic.js';
import { UnexplainedTraffic } from './unseen-snapshots.js';

/** The most Raft groups that are checked. */
export const MOST_GROUPS = 500;

/** Thrown if a message is beyond what the check can remember. */
class LimitReached extends UnreadableMessage {}

/** The check of all traffic under one mapping. */
export class Reading {
  readonly groups = new Map<string | undefined, RaftGroup>();
  readonly coverage = new MessageCoverage();
  readonly names: FieldFinder;
  /** Set once it cannot go on: what it could not read. */
  stop: Unread | undefined;
  private readonly keys: readonly GroupKey[];
  private readonly shared = { starts: new Map<NodeId, Micros>(), unexplained: new UnexplainedTraffic() };

  /** @param number its place in {@link Written.readings}. Only the first saves its logs under the plain name. */
  constructor(
    readonly number: number,
    readonly settings: GroupSettings,
  ) {
    this.names = new FieldFinder(settings.mapping, settings.ofServers);
    this.keys = (settings.mapping.groups ?? []).map((field) => new GroupKey(field, this.names));
  }

  /** @param fields those of a written message, if the caller has them */
  observe(traffic: Traffic, fields?: Fields): void {
    if (this.stop) return;
    if (traffic.kind === 'written') this.written(traffic, fields);
    else if (traffic.kind === 'delivered') {
      const read = traffic.written.readings[this.number];
      if (read) this.groups.get(read.logged.facts.instance)?.delivered(traffic, read);
    } else if (traffic.kind === 'started') {
      this.shared.starts.set(traffic.node, traffic.timeUs);
      for (const group of this.groups.values()) group.started(traffic.timeUs, traffic.node, traffic.mayHaveForgotten);
    } else if (traffic.kind === 'noted') this.groupOf(undefined).noted(traffic.timeUs, traffic.node, traffic.facts);
    else this.shared.unexplained.note(traffic.link, `port ${traffic.port}`);
  }

  private written(written: Written, given: Fields | undefined): void {
    const fields = given ?? (written.body && this.names.unwrap(written.body));
    const parts = this.keys.map((key) => key.of(written, fields) || '0');
    const name = parts.length === 0 ? written.group : [written.group ?? [], parts].flat().join('-');
    let group: RaftGroup | undefined;
    try {
      group = this.groupOf(name);
      if (group.isFull && this.settings.ofServers) throw new LimitReached('the run has too many terms');
      written.readings[this.number] = group.sent(written, fields);
    } catch (error) {
      if (!(error instanceof UnreadableMessage)) throw error;
      // A server's stream may have lost its place, and a missed message could explain what follows.
      if (this.settings.ofServers || !group || !isNamed(written))
        this.stop = { why: error.message, isByAssay: error instanceof LimitReached };
      else group.tally.cannotRead(written, error.message);
    }
  }

  private groupOf(name: string | undefined): RaftGroup {
    const known = this.groups.get(name);
    if (known !== undefined) return known;
    if (this.groups.size >= MOST_GROUPS) throw new LimitReached(`the nodes have more than ${MOST_GROUPS} Raft groups`);
    const parts = [this.number > 0 && `reading-${this.number + 1}`, name?.replace(/[^\w-]/g, '_').slice(0, 100)];
    const file = ['raft-messages', ...parts.filter((part) => typeof part === 'string'), 'ndjson'].join('.');
    const coverage = this.settings.ofServers ? [this.coverage.ofGroup()] : [];
    const group = new RaftGroup(name, file, this.settings, this.shared, coverage);
    this.groups.set(name, group);
    return group;
  }
}
