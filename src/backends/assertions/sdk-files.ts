import type { MachineId } from '../../core/ports/programs.js';
import type { SdkListener } from './messages.js';

/** Where a container or a simulated machine has {@link SDK_FILES}. */
export const SDK_FOLDER = '/assay/sdk';

/** An SDK truncates `local`, and keeps its own offset in it. Programs without an SDK append to `appended`. */
export const SDK_FILES = { local: 'local.jsonl', appended: 'sdk.jsonl' } as const;

/** It names the file `local`. */
export const LOCAL_OUTPUT_VARIABLE = 'ANTITHESIS_SDK_LOCAL_OUTPUT';
export const OUTPUT_DIR_VARIABLE = 'ANTITHESIS_OUTPUT_DIR';

/** If this file exists, an SDK gives its lines to it. Put docker/voidstar.c there, or report `has-library`. */
export const SDK_LIBRARY = '/usr/lib/libvoidstar.so';

/** Where a machine has docker/stop-faults.c. */
export const STOP_FAULTS_PATH = '/assay/borrowed/stop-faults';

/**
 * The command that ends the wait of that program. During the set-up a backend runs it at once: nothing needs healing, and
 * the start may wait for the caller.
 */
export function notifyHealedCommand(pid: number): string[] {
  return [STOP_FAULTS_PATH, '--healed', String(pid)];
}

/** The variable that names the program, for all programs in a run of test commands: a machine's own may be the workload. */
export function stopFaultsVariable({ runsCommands }: { readonly runsCommands: boolean }): Record<string, string> {
  return runsCommands ? { ANTITHESIS_STOP_FAULTS: STOP_FAULTS_PATH } : {};
}

/** Whether a file below {@link OUTPUT_DIR_VARIABLE} is read, whoever has named it. docker/collect-files has the same rule. */
export function mayHaveSdkLines(path: string): boolean {
  return /\.jsonl?$/.test(path);
}

/** A listener for a file that a program has named, which may be about other things than assertions. */
export function tolerantSdkListener(listener: SdkListener): SdkListener {
  return (timeUs, machine, message) => {
    if (message.kind !== 'unreadable' || message.line.includes('"antithesis_')) listener(timeUs, machine, message);
  };
}

/**
 * The variables to add to a machine's environment. None if the run does not listen.
 *
 * @param own the adapter's variables. They win, and the listener learns of that.
 */
export function sdkVariables(
  listener: SdkListener | undefined,
  machine: MachineId,
  own: Readonly<Record<string, string | undefined>> = {},
  folder = SDK_FOLDER,
): Record<string, string> {
  if (!listener) return {};
  const all = { [LOCAL_OUTPUT_VARIABLE]: `${folder}/${SDK_FILES.local}`, [OUTPUT_DIR_VARIABLE]: folder };
  const added: Record<string, string> = {};
  for (const [variable, value] of Object.entries(all)) {
    if (own[variable] === undefined) added[variable] = value;
    else listener(0, machine, { kind: 'redirected', variable });
  }
  return added;
}

/** Whether Python's SDK has printed this line. It does so on stdout, once it has the variable, and adds an empty line. */
export function isSdkNotice(line: string): boolean {
  return line.startsWith('Assertion output will be sent to: "');
}
