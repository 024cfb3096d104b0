import { execa } from 'execa';
import { findInPath } from '../../src/backends/process/command.js';
import { lack } from './requirements.js';

export function lacksTshark(): boolean {
  return lack('tshark', findInPath('tshark') ? undefined : 'there is no command `tshark`');
}

const FIELDS = {
  seconds: 'frame.time_relative',
  from: '_ws.col.Source',
  to: '_ws.col.Destination',
  protocol: '_ws.col.Protocol',
  info: '_ws.col.Info',
  comment: 'frame.comment',
  /** What Wireshark's analysis says, also of checksums and of comments. */
  remarks: '_ws.expert.message',
  severities: '_ws.expert.severity',
  data: 'tcp.payload',
  sequence: 'tcp.seq',
  body: 'http.file_data',
  keys: 'json.key',
} as const;

export type Frame = Record<keyof typeof FIELDS, string>;

const WARNING = 0x600000;

/** The frames of a capture as tshark decodes them, with the names that the file has. */
export async function framesOf(file: string): Promise<Frame[]> {
  const fields = Object.values(FIELDS).flatMap((field) => ['-e', field]);
  const checks = ['ip', 'tcp', 'udp'].flatMap((protocol) => ['-o', `${protocol}.check_checksum:TRUE`]);
  const { stdout } = await execa('tshark', ['-r', file, '-N', 'n', ...checks, '-T', 'fields', ...fields]);
  const names = Object.keys(FIELDS);
  return stdout
    .split('\n')
    .map((line) => Object.fromEntries(line.split('\t').map((value, at) => [names[at], value])) as Frame);
}

/** The frames that Wireshark marks with a warning or an error. */
export function flagged(frames: readonly Frame[]): Frame[] {
  return frames.filter(({ severities }) => severities.split(',').some((each) => Number(each) >= WARNING));
}
