import type { TwinMachine } from '../../backends/sim/twins/twins.js';
import { describeCrash } from '../../core/history/crash-words.js';
import type { CrashEvent } from '../../core/history/events.js';
import { twinOf } from '../../core/ports/traitors.js';
import { GuestNode } from './guest-node.js';
import { type GuestWorld, hiddenFromObservers } from './guest-world.js';

/** A second machine with a node's name, address and program. It is a traitor, so nothing that it reports is judged. */
export class Twin extends GuestNode implements TwinMachine {
  constructor(
    cluster: GuestWorld,
    private readonly original: GuestNode,
  ) {
    const id = twinOf(original.id);
    const { onNote, random } = cluster.options;
    const onCrash = (crash: CrashEvent) => onNote(`the twin ${describeCrash(crash)}`, 'traitor', crash);
    const host = cluster.tcp.twins.twinHost(original.host);
    super(hiddenFromObservers(cluster, { onCrash, onSdk: undefined }), id, random.fork(id), original.role, host);
  }

  get isReady(): boolean {
    return this.alive && this.role.isReady(this);
  }

  start(): void {
    this.changedOptions = this.original.changedOptions;
    this.restore(this.original.backUp());
    this.boot();
  }
}
