import { AssayError } from '../../core/kernel/errors.js';
import { isObject } from '../../core/kernel/is-object.js';
import { type ActionEvent, eventsOf, type TraceRecord } from './events.js';

/** Returns the list of states if the file is in Quint's Informal Trace Format (ITF), and otherwise undefined. */
export function itfStatesOf(records: readonly TraceRecord[]): readonly unknown[] | undefined {
  const json = records.length === 1 ? records[0]?.json : undefined;
  return isObject(json) && !('action' in json) && Array.isArray(json.states) ? json.states : undefined;
}

/**
 * Converts the states of an ITF trace to events. The first state is a result of the action `init`, and each later one a
 * result of `step`.
 *
 * @throws AssayError `bad-file`
 */
export function eventsOfItf(file: string, states: readonly unknown[], init: string, step: string): ActionEvent[] {
  return states.map((json, index) => {
    const place = `${file}, state ${index}`;
    if (!isObject(json)) throw new AssayError('bad-file', `${place} is not an object`, 'Write the trace again.');
    const { 'mbt::actionTaken': taken, 'mbt::nondetPicks': options } = json;
    const picks = Object.entries(isObject(options) ? options : {}).flatMap(([name, option]) =>
      isObject(option) && option.tag === 'Some' ? [[name, option.value]] : [],
    );
    return {
      place,
      isItf: true,
      action: index === 0 ? init : step,
      label: index > 0 && typeof taken === 'string' && taken !== '' && !taken.startsWith('q::') ? taken : undefined,
      picks: Object.fromEntries(picks),
      state: Object.fromEntries(Object.entries(json).filter(([name]) => !/^(#|mbt::)/.test(name))),
    };
  });
}

/** The events of each file, which has either events or a whole trace in ITF. */
export function eventsOfFiles(
  files: readonly { readonly name: string; readonly records: readonly TraceRecord[] }[],
  { init, step }: { readonly init: string; readonly step: string },
  notes: string[],
): ActionEvent[][] {
  return files.map(({ name, records }) => {
    const states = itfStatesOf(records);
    if (states === undefined) return eventsOf(name, records, notes);
    if (files.length === 1) return eventsOfItf(name, states, init, step);
    throw new AssayError(
      'bad-argument',
      `${name} is a whole trace in ITF format, so it cannot be combined with other files`,
      'Check each ITF file separately.',
    );
  });
}
