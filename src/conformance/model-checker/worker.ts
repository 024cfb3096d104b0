import { parentPort, workerData } from 'node:worker_threads';
import { Explorer } from '../../../spec/search/explorer.js';
import type { PortableStates } from '../../../spec/search/portable-states.js';
import { VisitedStates } from '../../../spec/search/visited-states.js';
import { messageOf } from '../../core/kernel/errors.js';
import { specificationOf } from './model.js';
import { loadProtocol } from './protocol-file.js';
import { COUNTER_SLOTS, type WorkerReply, type WorkerRequest, type WorkerSettings } from './worker-messages.js';

/** Number of states to expand between two checks of `stop`. */
const SLICE = 1000;

const settings = workerData as WorkerSettings;
if (settings.model.file !== undefined) await loadProtocol(settings.model.file);
const stop = new Int32Array(settings.stop);
const counters = new Float64Array(settings.counters, settings.index * COUNTER_SLOTS.count * 8, COUNTER_SLOTS.count);
const nothingYet = VisitedStates.for(1, (bytes) => new ArrayBuffer(bytes));
const explorer = new Explorer(specificationOf(settings.model), settings, nothingYet);

parentPort?.on('message', (request: WorkerRequest) => {
  try {
    sendAnswer(handle(request));
  } catch (error) {
    sendAnswer(undefined, { message: messageOf(error), name: error instanceof Error ? error.name : '' });
  }
});

function handle(request: WorkerRequest): PortableStates | undefined {
  switch (request.kind) {
    case 'begin':
      explorer.visited = new VisitedStates(request.visited);
      explorer.begin();
      return undefined;
    case 'work':
      work(request);
      return undefined;
    case 'grow':
      new VisitedStates(request.to).addAll(new VisitedStates(request.from), request.part, request.parts);
      return undefined;
    case 'next-level':
      explorer.nextLevel();
      return undefined;
    case 'give':
      return explorer.give(request.count);
    case 'receive':
      explorer.receive(request.states);
      return undefined;
  }
}

function work({ visited, room }: WorkerRequest & { readonly kind: 'work' }): void {
  if (explorer.visited.memory !== visited) explorer.visited = new VisitedStates(visited);
  const enough = explorer.distinct + room;
  while (explorer.open > 0 && explorer.distinct < enough && Atomics.load(stop, 0) === 0) {
    explorer.expand(SLICE, enough - explorer.distinct);
    counters[COUNTER_SLOTS.distinct] = explorer.distinct;
    counters[COUNTER_SLOTS.generated] = explorer.generated;
    counters[COUNTER_SLOTS.open] = explorer.open;
    counters[COUNTER_SLOTS.found] = explorer.found;
    // On a violation, stop all workers. The rest of this level cannot contain a shorter counterexample.
    if (explorer.violated) Atomics.store(stop, 0, 1);
  }
}

function sendAnswer(given: PortableStates | undefined, error?: WorkerReply['error']): void {
  const { open, found, distinct, generated, violated } = explorer;
  const answer: WorkerReply = {
    open,
    found,
    distinct,
    generated,
    coverage: explorer.coverage.byAction(),
    ...(violated && { violated }),
    ...(given && { given }),
    ...(error && { error }),
  };
  parentPort?.postMessage(answer);
}
