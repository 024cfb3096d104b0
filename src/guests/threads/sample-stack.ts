/**
 * The most attempts to sample a stack. A worker that spins in promises is often between two callbacks, where it has no
 * stack frame.
 */
const TRIES = 30;

const QUESTION = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression: 'new Error().stack' } });

/**
 * Samples the stack of a busy worker, in the format of an error's `stack`. Only the inspector can interrupt a worker,
 * and only the main thread's inspector knows the workers. No port is opened. Call this from a worker.
 */
export async function sampleStack(threadId: number): Promise<string> {
  // Imported lazily, because Node may have been built without the inspector.
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connectToMainThread();
  try {
    return await new Promise((resolve, reject) => {
      let tries = 0;
      const ask = (sessionId: string) =>
        session.post('NodeWorker.sendMessageToWorker', { sessionId, message: QUESTION }).catch(reject);
      session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
        // Find the worker by its title, such as "[worker 2]", which contains the thread id. `workerId` is a different
        // number.
        if (/\d+/.exec(workerInfo.title)?.[0] === String(threadId)) void ask(sessionId);
      });
      session.on('NodeWorker.receivedMessageFromWorker', ({ params: { sessionId, message } }) => {
        const stack = String(JSON.parse(message).result?.result?.value);
        if (stack.includes('\n') || ++tries === TRIES) resolve(stack);
        else void ask(sessionId);
      });
      session.post('NodeWorker.enable', { waitForDebuggerOnStart: false }).catch(reject);
    });
  } finally {
    session.disconnect();
  }
}
