import { Timeline } from '../../../../core/history/timeline.js';
import { count, enumerated } from '../../../../core/kernel/count.js';
import { shellQuote } from '../../../../core/kernel/quote.js';
import { showTime } from '../../../../core/kernel/units.js';
import { explainWriteErrors, requireNewFile } from '../../../../core/reading/output-file.js';
import { describeFault } from '../../../../results/words/describe-fault.js';
import type { DebugTool } from '../debug-tool.js';
import { Capture } from './capture.js';

const NOUNS = [
  ['segment', 'TCP segment'],
  ['datagram', 'UDP datagram'],
  ['message', 'message'],
] as const;

/** `--pcap FILE`: captures the traffic from the start of the run up to the moment. */
export function packetCaptureTool(path: string, print: (line: string) => void): DebugTool {
  requireNewFile('--pcap', path);
  let capture: Capture | undefined;
  const timeline = new Timeline();
  const close = (): void => explainWriteErrors('--pcap', path, () => capture?.close());
  return {
    listeners: {
      onEvent(event) {
        timeline.observe(event);
        if (event.kind !== 'fault') return;
        // The event comes when the fault has been probed, which may be much later.
        const { nemesis, fault, phase, timeUs, beganUs = timeUs } = event;
        const did = phase === 'inject' ? 'began' : 'ended';
        capture?.mark(`${nemesis} ${did} at ${showTime(beganUs)}: ${describeFault(fault, timeline.copied)}`);
      },
    },
    onStart(replay) {
      capture = explainWriteErrors(
        '--pcap',
        path,
        () => new Capture(path, [...replay.nodes.keys()], replay, replay.companions, replay.addresses),
      );
      replay.tap(capture.wiretap);
    },
    atMoment() {
      close();
      for (const line of describeCapture(path, capture as Capture)) print(line);
    },
    close: async () => close(),
  };
}

function describeCapture(path: string, { counts }: Capture): string[] {
  const kinds = NOUNS.flatMap(([kind, noun]) => (counts[kind] > 0 ? [count(counts[kind], noun)] : []));
  const ofMessages =
    "These nodes exchange messages and open no connections. The capture has each message as JSON; the clients' operations are in the run's history.";
  return [
    `Wrote ${kinds.length > 0 ? enumerated(kinds) : 'no packets'} to ${path}. Open it with: wireshark -N n ${shellQuote(path)}`,
    ...(counts.message > 0 ? [ofMessages] : []),
  ];
}
