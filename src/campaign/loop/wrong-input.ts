import { AssayError, type ErrorCode, isWrongInput } from '../../core/kernel/errors.js';
import { isInterrupted, type RunSummary } from '../runs/run-summary.js';

/** A campaign ends after this many runs if wrong input has ended each. One alone may have drawn an unlucky option. */
const MOST_RUNS = 3;

/** Notices a wrong option or file that shows only in a campaign's runs. */
export class WrongInputDetector {
  private first: RunSummary['error'];
  private runs = 0;
  private hasJudged = false;
  private hasOtherError = false;

  count(run: RunSummary): void {
    if (isInterrupted(run)) return;
    if (run.verdict === 'invalid' || !run.stoppedBy) this.hasJudged = true;
    else if (!isWrongInput(run.error)) this.hasOtherError = true;
    else {
      this.first ??= run.error;
      this.runs++;
    }
  }

  /** Whether further runs would only repeat the error. */
  isHopeless(): boolean {
    return this.runs >= MOST_RUNS && !this.hasJudged && !this.hasOtherError;
  }

  /**
   * The error with which the campaign ends, if nothing else has ended a run.
   *
   * @param drawsRuns whether the campaign chose its runs' options. It then blames the input only if no run was judged.
   */
  error(drawsRuns: boolean): AssayError | undefined {
    const { first } = this;
    if (!first || this.hasOtherError || (drawsRuns && this.hasJudged)) return undefined;
    return new AssayError(first.code as ErrorCode, first.message, first.wayOut);
  }
}
