import { describeBrokenAssertion, isBroken } from '../../../core/history/assertions.js';
import { describeCrash } from '../../../core/history/crash-words.js';
import type { Phase, RunEvent } from '../../../core/history/events.js';
import { TraitorTracker } from '../../../core/history/traitors.js';
import { unreachable } from '../../../core/kernel/errors.js';
import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import { FaultWindows } from './fault-windows.js';
import { LoadSummary } from './load-summary.js';
import type { NodeTracks } from './node-tracks.js';
import type { HarnessNote, PhaseSpan } from './run-view.js';

const EXCUSED = {
  'bad-disk': ' (not counted as a violation, because Assay had injected a disk fault)',
  traitor: ' (not counted as a violation, because the node was a traitor)',
} as const;

/** Notes beyond this number are only counted. */
const MAX_NOTES = 300;

/** The first pass over a run's history: collects everything that the page shows, except the individual operations. */
export class HistorySummary {
  readonly faults = new FaultWindows();
  readonly load = new LoadSummary();
  readonly traitors = new TraitorTracker();
  readonly notes: HarnessNote[] = [];
  /** Time of the last event. */
  lastUs = 0;
  private notesDropped = 0;
  private readonly phases: { phase: Phase; fromUs: number }[] = [];

  constructor(private readonly tracks: NodeTracks) {}

  observe(event: RunEvent): void {
    this.lastUs = Math.max(this.lastUs, event.timeUs);
    switch (event.kind) {
      case 'invoke':
        this.load.invoke(event, this.faults.isUnderFault);
        return;
      case 'ok':
      case 'fail':
      case 'info':
        this.load.complete(event, this.faults.isUnderFault);
        if (event.kind === 'ok') this.faults.acknowledge(event.timeUs);
        return;
      case 'fault':
        this.faults.observe(event);
        this.tracks.observe(event);
        this.traitors.observe(event);
        return;
      case 'status':
        this.tracks.observe(event);
        this.traitors.observe(event);
        return;
      case 'phase':
        this.phases.push({ phase: event.phase, fromUs: event.timeUs });
        return;
      case 'crash':
        this.tracks.observe(event);
        this.note(event.timeUs, describeCrash(event));
        return;
      case 'assertion':
        if (isBroken(event))
          this.note(event.timeUs, `${describeBrokenAssertion(event)}${event.excuse ? EXCUSED[event.excuse] : ''}`);
        return;
      case 'note':
        this.faults.observe(event);
        this.traitors.observe(event);
        this.note(event.timeUs, rewordForUsers(event.text));
        return;
      case 'digest':
      case 'trace':
        return;
      default:
        unreachable(event);
    }
  }

  phaseSpans(endUs: number): PhaseSpan[] {
    return this.phases
      .map(({ phase, fromUs }, index) => ({ phase, fromUs, toUs: this.phases[index + 1]?.fromUs ?? endUs }))
      .filter(({ phase }) => phase !== 'end');
  }

  omissions(): string[] {
    return [
      ...this.faults.omissions(),
      ...(this.traitors.dropped > 0 ? [`${this.traitors.dropped} later periods in which a node was a traitor`] : []),
      ...(this.notesDropped > 0 ? [`${this.notesDropped} notes after the first ${MAX_NOTES}`] : []),
    ];
  }

  private note(timeUs: number, text: string): void {
    if (this.notes.length < MAX_NOTES) this.notes.push({ timeUs, text });
    else this.notesDropped++;
  }
}
