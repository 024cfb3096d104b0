import { StringDecoder } from 'node:string_decoder';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { showTime } from '../../core/kernel/units.js';
import { LogHider } from '../../core/secrets/hide-secrets.js';
import type { RunEnvironment } from '../../run/context/environment.js';
import { JOURNAL_FILE } from '../../systems/maelstrom/journal.js';
import type { TestFlags } from './test-flags.js';

type Listeners = Pick<RunEnvironment, 'onStderr' | 'onSave' | 'onEvent'>;

/** A line of stderr is printed once it is this long, even if it has no newline yet. */
const LONGEST_LINE = 16_000;

/** The callbacks through which one run prints the lines of `--log-stderr`, `--log-net-send` and `--log-net-recv`. */
export function liveLog(
  flags: Pick<TestFlags, 'logStderr' | 'logNetSend' | 'logNetRecv'>,
  print: (line: string) => void,
): Listeners {
  return {
    ...(flags.logStderr && stderrLog(print)),
    ...((flags.logNetSend || flags.logNetRecv) && messageLog(flags, print)),
  };
}

function stderrLog(print: (line: string) => void): Listeners {
  const streams = new Map<NodeId, { readonly decoder: StringDecoder; readonly hider: LogHider; begun: string }>();
  return {
    onStderr(node, bytes) {
      const stream = getOrAdd(streams, node, () => ({
        decoder: new StringDecoder(),
        hider: new LogHider(),
        begun: '',
      }));
      const lines = (stream.begun + stream.decoder.write(bytes)).split(/\r?\n/);
      stream.begun = (lines.at(-1) ?? '').length < LONGEST_LINE ? (lines.pop() ?? '') : '';
      for (const line of lines) print(`${node} stderr: ${stream.hider.hide(line)}`);
    },
  };
}

function messageLog(flags: Pick<TestFlags, 'logNetSend' | 'logNetRecv'>, print: (line: string) => void): Listeners {
  /**
   * Remember sent messages by id, because the journal records only the id when a message arrives. The journal's own
   * size limit also bounds this map.
   */
  const sent = new Map<number, string>();
  return {
    onSave(file, line) {
      if (file !== JOURNAL_FILE) return;
      const { timeUs, event, id, src, dest, body } = JSON.parse(line);
      const text = event === 'send' ? JSON.stringify({ id, src, dest, body }) : sent.get(id);
      if (event === 'send' && flags.logNetRecv) sent.set(id, text ?? '');
      if (event === 'send' && flags.logNetSend) print(`${showTime(timeUs)} send ${text}`);
      if (event === 'receive' && flags.logNetRecv) print(`${showTime(timeUs)} recv ${text}`);
    },
    onEvent(event) {
      if (event.kind === 'note' && event.text.startsWith(JOURNAL_FILE)) print(event.text);
    },
  };
}
