import type { NodeId } from '../../core/kernel/ids.js';
import { StateMachine } from '../kv/state-machine.js';
import type { FetchState, StateChunk } from './messages.js';
import type { Pbft } from './pbft.js';
import type { StateCheckpoint } from './records.js';
import { type Fetch, StateTransfer } from './state-transfer.js';

/** A replica that has fallen behind a stable checkpoint fetches its state from another one (thesis §5.3). */
export class StateFetching {
  private readonly transfer: StateTransfer;

  constructor(private readonly node: Pbft) {
    this.transfer = new StateTransfer(node.peers);
  }

  /** Starts or retries the state transfer. Called when the replica has executed nothing since its last STATUS. */
  poll(): void {
    this.fetchState(this.transfer.poll(this.node.executed));
  }

  private fetchState(fetch: Fetch | undefined): void {
    const { node } = this;
    if (fetch === undefined) return;
    const { from, sequence, offset } = fetch;
    node.send(from, node.statement<FetchState>({ type: 'FetchState', sequence, offset }));
  }

  /** Sends a chunk of the latest stable state. If the request was for an earlier state, starts from the beginning. */
  handleFetchState({ replica, sequence, offset }: FetchState): void {
    const { node } = this;
    const { sequence: latest, digest, data: whole, proof } = node.stable;
    const from = sequence === latest ? offset : 0;
    if (latest < sequence || from > whole.length) return;
    const data = whole.slice(from, from + node.options.stateChunkCharacters);
    const done = from + data.length === whole.length;
    node.send(replica, { type: 'StateChunk', sequence: latest, digest, proof, offset: from, data, done });
  }

  handleStateChunk(from: NodeId, chunk: StateChunk): void {
    const { node } = this;
    const { sequence, digest, proof, done } = chunk;
    if (node.target === undefined || sequence <= node.executed) return;
    if (!node.certificates.isStable(sequence, digest, proof)) {
      node.reject();
      return;
    }
    if (!this.transfer.addChunk(from, chunk)) return;
    if (!done) {
      this.fetchState(this.transfer.nextChunk());
      return;
    }
    const data = this.transfer.takeData();
    if (node.keys.digest(data) !== digest) {
      node.reject();
      return;
    }
    this.installState({ sequence, digest, data, proof });
  }

  installState(checkpoint: StateCheckpoint): void {
    const { node } = this;
    const { sequence, digest, data } = checkpoint;
    node.machine = StateMachine.decode(data, node.machineOptions);
    node.executed = sequence;
    node.counters.statesInstalled++;
    node.trace({ name: 'InstallState', sequence, digest, stateHash: node.machine.hash });
    node.clients.refuseExpired();
    for (const { client } of [...node.requests.all()]) {
      const latest = node.machine.latestOf(client);
      if (latest === undefined) continue;
      node.requests.markExecuted(client, latest.serial);
      const ids = node.requests.takeWaiting(client, latest.serial);
      for (const id of ids) node.clients.reply(id, { client, timestamp: latest.serial }, latest.outcome);
    }
    node.checkpointing.makeStable(checkpoint);
    node.normalCase.executeCommitted();
  }
}
