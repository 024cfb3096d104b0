import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { count, grouped } from '../../../../core/kernel/count.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { printable } from '../../../../core/kernel/printable.js';
import { type Micros, showTime } from '../../../../core/kernel/units.js';
import type { DiskLoss, MetadataStep } from '../../../../core/ports/disk-loss.js';
import type { DebugTool } from '../debug-tool.js';
import { atFlag } from '../stop-point.js';
import {
  type ByteRange,
  type CopiedEntry,
  type CopiedFile,
  type DiskSnapshot,
  rangeOf,
  snapshotDisk,
  type UnsyncedDirEntry,
} from './disk-snapshot.js';
import { fillNewFolder, requireUnusedPath, writeTree } from './new-folder.js';
import { type TornWrite, tornWrites } from './torn-writes.js';

/** The number of each node's last power failures that are kept. A long run has hundreds. */
const MOST_FAILURES = 3;

/** What the terminal shows of each disk. */
const MOST_SHOWN = { lines: 6, ranges: 3 } as const;

/** How many writes the index lists on each side of a cut. */
const WRITES_AT_CUT = 4;

const INDEX_FILE = 'index.txt';

const STEPS: Readonly<Record<MetadataStep, string>> = {
  create: 'creation',
  remove: 'removal',
  rename: 'new name',
  truncate: 'truncation',
  extend: 'extension',
  punch: 'new hole',
};

interface PowerFailure {
  readonly node: NodeId;
  /** Counted from 1, for its node. */
  readonly number: number;
  readonly timeUs: Micros;
  readonly before: DiskSnapshot;
  readonly after: DiskSnapshot;
  readonly losses: readonly DiskLoss[];
}

/**
 * `--files`: writes each node's files at the moment, and on both sides of its last power failures.
 *
 * @throws AssayError `bad-argument` if the folder is in use
 */
export function filesTool(folder: string, print: (line: string) => void): DebugTool {
  requireUnusedPath(folder);
  let failures: PowerFailure[] = [];
  let isWritten = false;
  return {
    onPowerFailure(node, { nowUs: timeUs }) {
      if (isWritten) return () => {};
      const before = snapshotDisk(node);
      return ({ each: losses }) => {
        const number = (failures.findLast((each) => each.node === node.id)?.number ?? 0) + 1;
        failures = failures.filter((each) => each.node !== node.id || each.number > number - MOST_FAILURES);
        failures.push({ node: node.id, number, timeUs, before, after: snapshotDisk(node), losses });
      };
    },
    atMoment({ timeUs }, { nodes }) {
      if (isWritten) return;
      isWritten = true;
      const disks = new Map([...nodes].map(([id, node]) => [id, snapshotDisk(node)]));
      fillNewFolder(folder, (hidden) => {
        for (const [id, { entries }] of disks) writeTree(join(hidden, id), entries);
        for (const failure of failures) {
          for (const side of ['before', 'after'] as const)
            writeTree(join(hidden, folderOf(failure), side), failure[side].entries);
        }
        const lines = [`The nodes' files at ${showTime(timeUs)}:`, ...describe(disks, failures, true), ''];
        writeFileSync(join(hidden, INDEX_FILE), lines.join('\n'));
      });
      print(
        `Wrote the nodes' files to ${folder}; its ${INDEX_FILE} lists every unsynced byte, and the writes that each power failure cut short.`,
      );
      for (const line of describe(disks, failures, false)) print(line);
    },
  };
}

function folderOf({ node, number }: PowerFailure): string {
  return `${node}-power-${number}`;
}

function describe(
  disks: ReadonlyMap<NodeId, DiskSnapshot>,
  failures: readonly PowerFailure[],
  isWhole: boolean,
): string[] {
  const section = (heading: string, lines: readonly string[]): string[] => {
    const shown = isWhole || lines.length <= MOST_SHOWN.lines + 1 ? lines : lines.slice(0, MOST_SHOWN.lines);
    const more = shown === lines ? [] : [`and ${lines.length - shown.length} more`];
    return [`  ${heading}`, ...[...shown, ...more].map((line) => `    ${printable(line).replaceAll('\n', '\\n')}`)];
  };
  const ofDisks = [...disks].flatMap(([id, disk]) => {
    const unsynced = describeUnsynced(disk, isWhole);
    const files = count(disk.entries.filter(({ kind }) => kind === 'file').length, 'file');
    const special = disk.entries.filter(({ kind }) => isWhole && kind === 'special');
    return section(`${id}/: ${files}${unsynced.length > 0 ? '' : ', all of them synced'}`, [
      ...unsynced,
      ...special.map(({ path }) => `${path}: a socket or a named pipe, not copied`),
    ]);
  });
  const ofFailures = failures.flatMap((failure) => {
    const { node, timeUs, before, losses } = failure;
    const heading = `${folderOf(failure)}/before/ and after/: ${node} lost power at ${showTime(timeUs)}`;
    return section(`${heading}${losses.length > 0 ? '' : ', and kept everything'}`, [
      ...losses.flatMap((loss) => describeLoss(loss, failure, isWhole)),
      ...(isWhole ? describeUnsynced(before, true).map((line) => `before: ${line}`) : []),
    ]);
  });
  const leftOut = [...disks.keys()].reduce(
    (sum, id) => sum + (failures.find(({ node }) => node === id)?.number ?? 1) - 1,
    0,
  );
  const earlier = `  Left out: ${count(leftOut, 'earlier power failure')}. Pass an earlier --at to see them.`;
  return [...ofDisks, ...ofFailures, ...(leftOut > 0 ? [earlier] : [])];
}

function describeUnsynced({ entries, unsyncedNames }: DiskSnapshot, isWhole: boolean): string[] {
  const ofBytes = entries.flatMap((entry) => {
    if (entry.kind !== 'file') return [];
    const { path, unsynced, size, syncedSize } = entry;
    if (unsynced.length === 0)
      return size === syncedSize
        ? []
        : `${path}: its size is unsynced, ${grouped(size)} instead of ${grouped(syncedSize)} bytes`;
    const bytes = unsynced.reduce((sum, { from, to }) => sum + to - from, 0);
    const shown = unsynced.slice(0, isWhole ? undefined : MOST_SHOWN.ranges).map(showRange);
    const more = shown.length < unsynced.length ? ', …' : '';
    return `${path}: ${grouped(bytes)} of ${count(size, 'byte')} unsynced, at ${shown.join(', ')}${more}`;
  });
  // A name that was given and removed again matters only in the whole list.
  const isGone = (path: string) =>
    !entries.some((entry) => entry.path === path) &&
    unsyncedNames.find((each) => each.path === path)?.step === 'create';
  const ofNames = unsyncedNames.filter(({ path }) => isWhole || !isGone(path)).map(describeName);
  return [...ofBytes, ...new Set(ofNames)];
}

function describeName({ step, path, pathNow }: UnsyncedDirEntry): string {
  const its = `its ${STEPS[step]}`;
  if (step === 'remove' || pathNow === path) return `${path}: ${its} is unsynced in its folder`;
  if (pathNow === undefined) return `${path} (since removed or replaced): ${its} is unsynced in its folder`;
  return `${pathNow}: ${step === 'create' ? 'its creation as' : 'its earlier name'} ${path} is unsynced`;
}

function describeLoss(loss: DiskLoss, { before, after }: PowerFailure, isWhole: boolean): string[] {
  const { path } = loss;
  if (loss.kind === 'metadata') return [`${path}: its ${STEPS[loss.step]} was undone`];
  const isFile = (entry: CopiedEntry): entry is CopiedEntry & CopiedFile => entry.kind === 'file';
  const is = after.entries.filter(isFile).find((entry) => entry.path === path);
  // The power failure may have undone a rename.
  const was = before.entries.filter(isFile).find(({ inode }) => inode === is?.inode);
  const lost = `${path}: lost ${count(loss.bytes, 'byte')}, ${loss.bytes < loss.to - loss.from ? 'within' : 'at'} ${showRange(loss)}`;
  if (!was || !is) return [lost];
  const sizes = was.size === is.size ? '' : `; its size went from ${grouped(was.size)} to ${grouped(is.size)}`;
  return [lost + sizes, ...(isWhole ? describeCut(tornWrites(was, is, loss)).map((line) => `  ${line}`) : [])];
}

/** The last writes that survived, and the first that did not. */
function describeCut(writes: readonly TornWrite[]): string[] {
  const cut = writes.findIndex(({ lostBytes }) => lostBytes > 0);
  if (cut < 0) return [];
  const shown = writes.slice(Math.max(0, cut - WRITES_AT_CUT), cut + WRITES_AT_CUT).map(({ write, lostBytes }) => {
    const { bytes, timeUs } = write;
    const fate = lostBytes === 0 ? 'kept' : lostBytes === bytes.length ? 'lost' : `lost ${grouped(lostBytes)} of`;
    const when = timeUs === undefined ? '' : `, made at ${showTime(timeUs)}`;
    return `${fate} a write of ${count(bytes.length, 'byte')} at ${showRange(rangeOf(write))}${when}`;
  });
  const later = writes.slice(cut + WRITES_AT_CUT);
  const kept = later.filter(({ lostBytes }) => lostBytes === 0).length;
  const rest = `and ${count(later.length, 'later write')}, of which the disk kept ${kept === 0 ? 'none' : grouped(kept)}`;
  const { timeUs } = (writes[cut] as TornWrite).write;
  const stop = timeUs === undefined ? [] : [`${atFlag(timeUs)} stops just after the first lost write`];
  return [...shown, ...(later.length > 0 ? [rest] : []), ...stop];
}

/** The offsets of its first and its last byte. */
function showRange({ from, to }: ByteRange): string {
  return to - from === 1 ? String(from) : `${from}-${to - 1}`;
}
