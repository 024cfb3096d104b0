import type { Worker } from 'node:worker_threads';
import { SpecificationError } from '../../../spec/specification-error.js';
import { startWorker } from '../../core/modules/start-worker.js';
import { boundsTooWideError } from './run-with-limits.js';
import type { WorkerReply, WorkerRequest, WorkerSettings } from './worker-messages.js';

/** A worker thread, which handles one request at a time. */
export class WorkerHandle {
  /** The latest answer. */
  latest: WorkerReply = { open: 0, found: 0, distinct: 0, generated: 0, coverage: [] };
  private readonly worker: Worker;
  private resolve: (answer: WorkerReply) => void = () => {};
  private reject: (error: Error) => void = () => {};
  private broken: Error | undefined;

  constructor(settings: WorkerSettings) {
    this.worker = startWorker(new URL('./worker.js', import.meta.url), { workerData: settings });
    this.worker.on('message', (answer: WorkerReply) => this.receive(answer));
    this.worker.on('error', (error: Error) => this.fail(error));
    this.worker.on('exit', (code) => this.fail(new Error(`a worker thread exited unexpectedly, with code ${code}`)));
  }

  /** @throws AssayError `bad-argument` for bounds that are too wide */
  request(request: WorkerRequest): Promise<WorkerReply> {
    return new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
      if (this.broken) reject(this.broken);
      else this.worker.postMessage(request);
    });
  }

  async terminate(): Promise<void> {
    this.worker.removeAllListeners('exit');
    await this.worker.terminate();
  }

  private receive(answer: WorkerReply): void {
    const { error } = answer;
    if (error) {
      const { name, message } = error;
      if (name === 'RangeError') this.fail(boundsTooWideError(new RangeError(message)));
      else this.fail(name === 'SpecificationError' ? new SpecificationError(message) : new Error(message));
      return;
    }
    this.latest = answer;
    this.resolve(answer);
  }

  private fail(error: Error): void {
    this.broken ??= error;
    this.reject(this.broken);
  }
}
