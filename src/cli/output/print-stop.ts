import { showTime } from '../../core/kernel/units.js';
import { colours } from '../../results/report/terminal-colours.js';
import {
  type DebugTool,
  isJavaScript,
  linuxProcessOf,
  type StoppedReplay,
} from '../../run/diagnosis/debug/debug-tool.js';
import type { Session } from '../session.js';

/** Says where a replay has stopped, and why. */
export function describeDebugStop({ timeUs, why }: StoppedReplay): string {
  return `${colours.bold(`Stopped at ${showTime(timeUs)}`)}, ${why.replace(/\.$/, '')}.`;
}

/** Lists the flags that can show more of these nodes. */
export function debugFlagHints(session: Session): DebugTool {
  return {
    atMoment(stop, { nodes }) {
      const running = [...nodes.values()].filter(linuxProcessOf).map(({ id }) => id);
      const node = stop.nodes.find((id) => running.includes(id)) ?? running[0];
      const living = stop.crash ? running.find((id) => !stop.nodes.includes(id)) : node;
      const steps = [
        ['--files DIR', "write each node's files, and list what was unsynced or lost"],
        ['--pcap FILE', 'write the network traffic so far, for Wireshark'],
        ...([...nodes.values()].some(isJavaScript) ? [['--inspect', 'set breakpoints in Chrome or an editor']] : []),
        ...(node ? [[`--gdb ${node}`, 'set breakpoints, step, and go back in time']] : []),
        ...(node ? [['--core', 'write core dumps for gdb or Delve']] : []),
        ...(living ? [[`--exec ${living} COMMAND`, 'run a command or a shell on that node']] : []),
        ['--at MOMENT', `stop elsewhere: 1.25s, step:3${node ? ', function:NAME, log:TEXT' : ''}`],
      ];
      session.print('\nTo see more, add one of these flags:');
      for (const [flag = '', effect] of steps) session.print(`  ${flag.padEnd(20)}${effect}`);
      session.print('Explain: npx --no assay docs debug');
    },
  };
}
