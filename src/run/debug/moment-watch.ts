import type { Inside } from '../../backends/sim/onlooker.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { describeEntry } from '../../core/ports/functions.js';
import type { Stop } from './look.js';
import type { Moment } from './moment.js';

/** Tells when a replay has come to its moment. */
export class MomentWatch {
  private seen = 0;

  constructor(
    private readonly moment: Moment,
    private readonly inside: Inside,
    private readonly stop: (stop: Stop) => void,
  ) {
    if (moment.kind !== 'function') return;
    inside.functions?.observe(moment.text, moment.node, (entry) =>
      this.count(entry.node, describeEntry(entry), entry.thread),
    );
  }

  beforeEvent(timeUs: Micros): void {
    const { moment } = this;
    if (moment.kind === 'time' && timeUs > moment.timeUs) this.stop(moment);
    if (moment.kind === 'crash' && timeUs >= moment.crash.timeUs)
      this.stop({ timeUs, why: moment.why, nodes: [moment.crash.node] });
  }

  onLogLine(node: NodeId, line: string): void {
    const { moment } = this;
    if (moment.kind === 'log' && (moment.node ?? node) === node && line.includes(moment.text))
      this.count(node, `logs: ${line}`);
  }

  /** @throws AssayError `bad-argument` if the moment has not come */
  onEnd(): void {
    const { moment } = this;
    const { nowUs } = this.inside.world;
    if (moment.kind === 'end') this.stop({ ...moment, timeUs: nowUs });
    else throw new AssayError('bad-argument', `the run ends at ${showTime(nowUs)}, after ${count(this.seen, 'hit')}`);
  }

  private count(node: NodeId, does: string, thread?: number): void {
    if (!('nth' in this.moment) || ++this.seen !== this.moment.nth) return;
    this.stop({ timeUs: this.inside.world.nowUs, why: `as ${node} ${does}`, nodes: [node], thread });
  }
}
