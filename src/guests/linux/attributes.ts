import { constants } from 'node:fs';
import type { InodeAttributes } from '../../backends/sim/files/attributes.js';
import type { Inode } from '../../backends/sim/files/names.js';

/** An inode's mode and times as a supervisor gets them. One that the simulator itself has made has defaults. */
export function attributesOf(
  inode: Pick<Inode, 'kind' | 'mode' | 'attributes' | 'modifiedUs'>,
): InodeAttributes & { readonly mode: number } {
  const made = BigInt(Math.round(inode.modifiedUs)) * 1000n;
  const mode =
    inode.kind === 'file' ? (inode.mode ?? constants.S_IFREG | 0o644) : constants.S_IFDIR | (inode.mode ?? 0o755);
  return { ...(inode.attributes ?? { accessed: made, modified: made, changed: made, reserved: 0 }), mode };
}
