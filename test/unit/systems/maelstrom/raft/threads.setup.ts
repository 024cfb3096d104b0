import { raftObserver } from '../../../../../src/systems/messages/raft/observer.js';
import { DIALECTS } from './dialects.js';
import { runThreaded, type Trial } from './threaded-raft.js';
import { FIVE, THREE } from './wire.js';

export const observe = (nodes: readonly string[]) =>
  raftObserver({ nodes, mapping: 'auto', durable: true, save: () => {} });

export function judge(seed: number, quirk?: Trial['quirk'], dialect: Trial['dialect'] = DIALECTS.tutorial) {
  const nodes = seed % 2 === 0 ? FIVE : THREE;
  const observer = observe(nodes);
  runThreaded({ seed, nodes, steps: 6000, quirk, dialect }, observer);
  return observer.conclude?.();
}
