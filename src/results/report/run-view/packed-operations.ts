import { type PackedTraffic, packTraffic } from '../messages/packed-traffic.js';
import type { OperationColumns, RunView } from './run-view.js';

/** The operations as the page stores them: with delta-encoded times, which takes half the space. */
export interface PackedOperations extends Omit<OperationColumns, 'invokeUs' | 'dueUs' | 'endUs'> {
  /** The time since the previous operation's invocation. */
  readonly afterUs: readonly number[];
  /** How long each operation waited for a free process. */
  readonly waitUs: readonly number[];
  readonly lastedUs: readonly number[];
}

function packOperations({ invokeUs, dueUs, endUs, ...others }: OperationColumns): PackedOperations {
  return {
    ...others,
    afterUs: invokeUs.map((timeUs, row) => timeUs - (invokeUs[row - 1] ?? 0)),
    waitUs: invokeUs.map((timeUs, row) => timeUs - (dueUs[row] ?? timeUs)),
    lastedUs: invokeUs.map((timeUs, row) => (endUs[row] ?? timeUs) - timeUs),
  };
}

export function unpackOperations({ afterUs, waitUs, lastedUs, ...others }: PackedOperations): OperationColumns {
  let timeUs = 0;
  const invokeUs = afterUs.map((us) => {
    timeUs += us;
    return timeUs;
  });
  return {
    ...others,
    invokeUs,
    dueUs: invokeUs.map((us, row) => us - (waitUs[row] ?? 0)),
    endUs: invokeUs.map((us, row) => us + (lastedUs[row] ?? 0)),
  };
}

/**
 * The part of a run's view that the page embeds for the timeline. It omits the phases of batches and the cause, which the timeline
 * does not draw.
 */
export type StoredView = Omit<RunView, 'operations' | 'batchPhases' | 'causePictures' | 'traffic'> & {
  readonly operations: PackedOperations;
  readonly traffic: PackedTraffic;
};

export function storedView({ batchPhases: _, causePictures: __, operations, traffic, ...view }: RunView): StoredView {
  return { ...view, operations: packOperations(operations), traffic: packTraffic(traffic) };
}
