import { count } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { formatTime } from '../axis.js';
import { faultColour } from '../fault-colours.js';
import { faultKey } from '../run-view/item-keys.js';
import type { FaultWindow, RunView } from '../run-view/run-view.js';
import { type DrawContext, fitText, SMALL_FONT, type TimelineItem, type Track } from './track.js';

const ROW = 19;
const MAX_ROWS = 8;

/** The faults of the run, packed into as few rows as possible. */
export class FaultTrack implements Track {
  readonly title = 'faults';
  readonly height: number;
  private readonly rows: readonly FaultWindow[][];

  constructor(view: RunView) {
    this.rows = pack(view.faults);
    this.height = Math.max(1, this.rows.length) * ROW + 8;
  }

  draw({ context, labels, palette, scene, left, right, x }: DrawContext): void {
    context.font = SMALL_FONT;
    context.textAlign = 'left';
    if (this.rows.length === 0) {
      context.fillStyle = palette.color('muted');
      labels.write('none', left + 6, 15);
    }
    for (const [row, windows] of this.rows.entries()) {
      const top = row * ROW + 3;
      for (const fault of windows) {
        const from = Math.max(left, x(fault.fromUs));
        const to = Math.min(right, x(fault.toUs));
        if (to < left || from > right) continue;
        const width = Math.max(2, to - from);
        const tone = palette.color(faultColour(fault.kind));
        const hadEffect = fault.inject.confirmed && !fault.idle;
        context.globalAlpha = hadEffect ? 0.26 : 0.07;
        context.fillStyle = tone;
        context.fillRect(from, top, width, ROW - 3);
        context.globalAlpha = 1;
        if (fault.fromUs >= scene.viewport.fromUs) context.fillRect(from, top, 2, ROW - 3);
        if (!hadEffect) {
          context.strokeStyle = tone;
          context.setLineDash([3, 3]);
          context.strokeRect(from + 0.5, top + 0.5, width - 1, ROW - 4);
          context.setLineDash([]);
        }
        context.fillStyle = palette.color('ink');
        const texts = [`${fault.kind} ${fault.description}`, fault.description, fault.kind];
        const label = texts.find((each) => context.measureText(each).width < width - 9);
        labels.write(label ?? fitText(context, fault.kind, width - 9), from + 6, top + 12);
      }
    }
  }

  hit(x: number, y: number, frame: Pick<DrawContext, 'scene' | 'x'>): TimelineItem | undefined {
    const windows = this.rows[Math.floor((y - 3) / ROW)] ?? [];
    const fault = windows.find(({ fromUs, toUs }) => frame.x(fromUs) - 2 <= x && x <= frame.x(toUs) + 2);
    return fault && faultItem(fault);
  }
}

export function faultItem(fault: FaultWindow): TimelineItem {
  return {
    key: faultKey(fault),
    title: `${fault.nemesis === fault.kind ? '' : `${fault.nemesis}: `}${fault.kind} ${fault.description}`,
    rows: [
      [
        'active',
        `${formatTime(fault.fromUs, 1000)} to ${formatTime(fault.toUs, 1000)} (${formatDuration(fault.toUs - fault.fromUs)})`,
      ],
      ['injected', fault.idle ? `no effect: ${fault.inject.detail}, but ${fault.idle}` : probe(fault.inject)],
      ['healed', fault.heal ? probe(fault.heal) : 'no heal was recorded'],
      ['acknowledged meanwhile', count(fault.acknowledged, 'operation')],
    ],
    fromUs: fault.fromUs,
    toUs: fault.toUs,
    momentUs: fault.fromUs,
  };
}

function probe({ confirmed, detail }: FaultWindow['inject']): string {
  return `${confirmed ? 'confirmed' : 'NOT confirmed'}: ${detail}`;
}

function pack(faults: readonly FaultWindow[]): FaultWindow[][] {
  const rows: FaultWindow[][] = [];
  for (const fault of [...faults].sort((a, b) => a.fromUs - b.fromUs)) {
    const free = rows.find((row) => (row.at(-1)?.toUs ?? 0) <= fault.fromUs);
    if (free) free.push(fault);
    else if (rows.length < MAX_ROWS) rows.push([fault]);
    else rows.at(-1)?.push(fault);
  }
  return rows;
}
