import { beganUsOf } from '../../core/history/events.js';
import { kindOfDiskStep } from '../../core/history/signs.js';
import type { FaultSpan, Timeline } from '../../core/history/timeline.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import type { DiskLoss } from '../../core/ports/disk-loss.js';
import { type FileHarm, placeOfFileDamage } from '../../core/ports/places.js';
import { LossDescriber, mayHaveBeenNoticed } from '../../results/words/describe-disk-loss.js';

interface PowerFailure {
  readonly timeUs: Micros;
  readonly node: NodeId;
  readonly lost: readonly DiskLoss[];
}

interface Wipe {
  readonly removedUs: Micros;
  readonly nodes: readonly NodeId[];
  /** When the nodes began to rejoin, if that is confirmed. */
  readonly wipedUs: Micros | undefined;
}

/** Where and when an anomaly showed. */
export interface AnomalyContext {
  readonly nodes: readonly NodeId[];
  /** Whether these nodes are at fault. Otherwise they have only answered its operations. */
  readonly areAtFault: boolean;
  readonly timeUs: Micros;
}

/** What the nodes' disks had lost before an anomaly, by power failures and by wipes. */
export class DiskDamage {
  private readonly failures: PowerFailure[] = [];
  readonly failedCalls: { readonly timeUs: Micros; readonly node: NodeId; readonly path: string }[] = [];

  /** @param returnsEmpty whether each removed node rejoins with an empty disk */
  constructor(
    private readonly timeline: Timeline,
    private readonly returnsEmpty: boolean,
  ) {}

  add(failure: PowerFailure): void {
    if (failure.lost.length > 0) this.failures.push(failure);
  }

  /**
   * What disks lost in one power failure: if possible one at the scene that a restarted program can have noticed, and of
   * those the last. It counts the other failures.
   */
  describeLoss(scene: AnomalyContext): string | undefined {
    const before = this.failuresBefore(scene);
    const own = before.filter(({ node }) => scene.nodes.includes(node));
    const others = scene.areAtFault ? [] : before;
    const candidates = [...others, ...own];
    const last =
      candidates.findLast((each) => isAt(scene, each.node) && each.lost.some(leftStaleFile)) ??
      candidates.findLast(({ lost }) => lost.some(mayHaveBeenNoticed)) ??
      candidates.at(-1);
    if (last === undefined) return undefined;
    const words = new LossDescriber();
    const disks = before
      .filter(({ timeUs }) => timeUs === last.timeUs)
      .sort((left, right) => Number(right.lost.some(leftStaleFile)) - Number(left.lost.some(leftStaleFile)))
      .map(({ node, lost }) => `the disk of ${node} lost ${words.describe(lost)}`);
    const more = new Set(before.map(({ timeUs }) => timeUs)).size - 1;
    const also = more > 0 ? ` Disks also lost data in ${count(more, 'other power failure')}.` : '';
    return `In the power failure at ${showTime(last.timeUs)}, ${disks.join('; ')}.${also}`;
  }

  describeWipe(scene: AnomalyContext): string | undefined {
    const wipe = this.wipesBefore(scene).findLast(({ nodes }) => nodes.some((node) => isAt(scene, node)));
    if (!wipe) return undefined;
    const rejoined = wipe.wipedUs === undefined ? 'had to rejoin' : 'rejoined';
    return `After the removal at ${showTime(wipe.removedUs)}, ${enumerated(wipe.nodes)} ${rejoined} with a wiped disk.`;
  }

  /** See `staleFiles` in an anomaly's circumstances. */
  staleFiles(scene: AnomalyContext): string[] {
    const losses = this.failuresBefore(scene).flatMap(({ node, lost }) => (isAt(scene, node) ? lost : []));
    return [...new Set(losses.filter(leftStaleFile).map(({ path }) => kindOfDiskStep('', path).trim()))];
  }

  /** The places of the undone renames that a node at the scene has noticed. They may show long afterwards. */
  stalePlaces(scene: AnomalyContext): string[] {
    const losses = this.failuresBefore(scene).flatMap(({ node, lost }) => (isAt(scene, node) ? lost : []));
    return losses
      .filter(leftStaleFile)
      .map(({ path }) => placeOfFileDamage('undone:rename', path))
      .reverse();
  }

  /** The places at the scene where this fault has made a call fail, or has lost what a program may have missed. */
  placesOf({ fault, fromUs, toUs }: FaultSpan, scene: AnomalyContext): string[] {
    const isOwn = ({ timeUs, node }: Omit<PowerFailure, 'lost'>): boolean =>
      fromUs <= timeUs && timeUs <= Math.min(toUs, scene.timeUs) && isAt(scene, node);
    if (fault.kind === 'disk-error')
      return this.failedCalls.filter(isOwn).map(({ path }) => placeOfFileDamage('failed', path));
    const losses =
      fault.kind === 'power'
        ? this.failuresBefore(scene)
            .filter(isOwn)
            .flatMap(({ lost }) => lost)
        : [];
    return losses.filter(mayHaveBeenNoticed).map((loss) => placeOfFileDamage(harmOf(loss), loss.path));
  }

  /** Without those whose damage a wipe has removed. */
  private failuresBefore(scene: AnomalyContext): PowerFailure[] {
    const wipes = this.wipesBefore(scene);
    return this.failures.filter(
      ({ timeUs, node }) =>
        timeUs <= scene.timeUs && !wipes.some(({ nodes, wipedUs = 0 }) => timeUs < wipedUs && nodes.includes(node)),
    );
  }

  private wipesBefore({ timeUs }: AnomalyContext): Wipe[] {
    return this.timeline.faults({ toUs: timeUs }).flatMap(({ fault, fromUs, inject, heal }) => {
      if (fault.kind !== 'remove-member' || !(fault.wipe || this.returnsEmpty) || !inject.probe.confirmed) return [];
      if (heal && beganUsOf(heal) > timeUs) return [];
      return { removedUs: fromUs, nodes: fault.nodes, wipedUs: heal?.probe.confirmed ? beganUsOf(heal) : undefined };
    });
  }
}

function harmOf(loss: DiskLoss): FileHarm {
  const step = loss.kind === 'metadata' && loss.step;
  return step === 'create' || step === 'rename' || step === 'remove' ? `undone:${step}` : 'lost';
}

function isAt({ nodes }: AnomalyContext, node: NodeId): boolean {
  return nodes.length === 0 || nodes.includes(node);
}

/** Whether a program has read the old file that a rename had replaced. */
function leftStaleFile(loss: DiskLoss): boolean {
  return loss.kind === 'metadata' && loss.step === 'rename' && loss.uses?.has('read') === true;
}
