// The thread that ends the wait for a client of the inspector. Node's own wait has no limit, and blocks its thread.
import { Session } from 'node:inspector';
import { workerData } from 'node:worker_threads';
import { type DeadlineWorkerData, WAIT_STATE } from './deadline.js';

const GO_ON = 'Runtime.runIfWaitingForDebugger';

const { state, patienceMs } = workerData as DeadlineWorkerData;
Atomics.wait(state, 0, WAIT_STATE.waiting, patienceMs);
if (Atomics.compareExchange(state, 0, WAIT_STATE.waiting, WAIT_STATE.late) === WAIT_STATE.waiting) {
  const session = new Session();
  session.connectToMainThread();
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId } }) =>
    session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify({ id: 1, method: GO_ON }) }),
  );
  // Again and again, until this thread is ended: the wait may not have begun yet.
  setInterval(() => {
    session.post(GO_ON);
    session.post('NodeWorker.disable');
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }, 100);
}
