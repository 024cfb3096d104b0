/** A worker that spins in promises is often between two of them, and has no frame then. */
const TRIES = 30;

const QUESTION = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression: 'new Error().stack' } });

/**
 * Where a worker is while it computes, as the `stack` of an error. Only the inspector can interrupt it, and only that of the main
 * thread knows the workers. It opens no port. Call it on a worker.
 */
export async function sampleStack(threadId: number): Promise<string> {
  // Node may have been built without it.
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connectToMainThread();
  try {
    return await new Promise((resolve, reject) => {
      let tries = 0;
      const ask = (sessionId: string) =>
        session.post('NodeWorker.sendMessageToWorker', { sessionId, message: QUESTION }).catch(reject);
      session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
        // "[worker 2]". Its `workerId` is another number.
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
