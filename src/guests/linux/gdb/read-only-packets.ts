import type { Thread } from '../inspect/inspector.js';
import type { MoveContext } from './halt.js';
import { hex, hexOfText, parseHexBytes, parseHexNumber } from './hex.js';
import { NodeFiles } from './node-files.js';
import { allRegisters } from './registers.js';
import { ThreadLocals } from './thread-locals.js';

const PACKET_BYTES = 0x10000;

const FEATURES = [
  'QStartNoAckMode',
  'QPassSignals',
  'qXfer:auxv:read',
  'qXfer:threads:read',
  'swbreak',
  'ConditionalBreakpoints',
  'ReverseContinue',
  'ReverseStep',
];

/** Answers the packets that only look. gdb sees the process that paused last. */
export class ReadOnlyPackets {
  /** The thread whose registers gdb means, and the one that it steps back. 0 is the one that has paused. */
  private selected = { g: 0, c: 0 };
  private readonly files = new NodeFiles();
  private readonly threadLocals = new ThreadLocals();

  constructor(private readonly trip: MoveContext) {}

  threadFor(use: 'g' | 'c'): number {
    return this.selected[use] || this.trip.driver.thread;
  }

  /** Call it at each stop. */
  selectPaused(): void {
    this.selected.g = 0;
  }

  /** The empty answer says that a packet is unknown. */
  answer(packet: string): string {
    const { inspector } = this.trip.driver;
    const thread = this.threadFor('g');
    const [, name = '', rest = ''] = /^([qQv][A-Za-z]+|.)[:,]?(.*)$/s.exec(packet) ?? [];
    const numbers = rest.split(',').map(parseHexNumber);
    const [first = 0, second = 0] = numbers;
    switch (name) {
      case 'qSupported':
        return [`PacketSize=${hex(PACKET_BYTES)}`, ...FEATURES.map((each) => `${each}+`)].join(';');
      case 'QStartNoAckMode':
        return 'OK';
      case 'vCont':
        return 'vCont;c;C;s;S;r';
      // So gdb detaches when it quits, and does not ask whether to kill.
      case 'qAttached':
        return '1';
      case 'qC':
        return `QC${hex(thread)}`;
      case 'H':
        this.selected[rest.startsWith('g') ? 'g' : 'c'] = Math.max(0, parseHexNumber(rest.slice(1)));
        return 'OK';
      case 'T':
        return this.threads().some(({ id }) => id === first) ? 'OK' : 'E01';
      // A gdb without XML asks for the threads in this way.
      case 'qfThreadInfo':
        return `m${this.threads().map(({ id }) => hex(id))}`;
      case 'qsThreadInfo':
        return 'l';
      case 'qThreadExtraInfo': {
        const found = this.threads().find(({ id }) => id === first);
        return found ? hexOfText(`"${found.name}" ${activityOf(found)}`) : '';
      }
      case 'g':
        return allRegisters(inspector, thread);
      case 'm':
        return (
          inspector.memory(this.trip.driver.thread, first, Math.min(second, PACKET_BYTES)).toString('hex') || 'E01'
        );
      case 'qXfer':
        return this.partOfObject(rest);
      case 'vFile':
        return this.files.answer(inspector, thread, rest);
      case 'qSymbol':
        return this.threadLocals.learn(...(rest.split(':') as [string, string]));
      case 'qGetTLSAddr':
        return this.threadLocals.find(inspector, numbers);
      case 'qRcmd':
        return hexOfText(this.monitor(parseHexBytes(rest).toString()));
      default:
        return '';
    }
  }

  private threads(): Thread[] {
    const { inspector, process } = this.trip.driver;
    return inspector.threads().filter((each) => each.process === process && each.state !== 'ended');
  }

  private partOfObject(request: string): string {
    const { inspector, thread } = this.trip.driver;
    const [object, , , range = ''] = request.split(':');
    if (object !== 'auxv' && object !== 'threads') return '';
    const [offset = 0, length = 0] = range.split(',').map(parseHexNumber);
    const whole = object === 'auxv' ? inspector.auxiliaryVector(thread) : Buffer.from(listOf(this.threads()));
    return (offset + length < whole.length ? 'm' : 'l') + whole.toString('latin1', offset, offset + length);
  }

  private monitor(command: string): string {
    const { trip } = this;
    if (command.trim() !== 'time') return '`monitor time` prints the time of the run.\n';
    return `${trip.node} is stopped at ${trip.time()}.\n`;
  }
}

function activityOf({ state, call }: Thread): string {
  return call ? `${state} in ${call}` : state;
}

function listOf(threads: readonly Thread[]): string {
  const items = threads.map((thread) => {
    const { id, name } = thread;
    const plainName = name.replace(/[^ -~]|[<>&"]/g, '?');
    return `<thread id="${hex(id)}" name="${plainName}">${activityOf(thread)}</thread>`;
  });
  return `<threads>${items.join('')}</threads>`;
}
