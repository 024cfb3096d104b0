/** What Linux keeps of an inode, besides its mode and its content. Times are nanoseconds since 1970. */
export interface InodeAttributes {
  readonly accessed: bigint;
  readonly modified: bigint;
  readonly changed: bigint;
  /** The size up to which `fallocate` has promised room. */
  readonly reserved: number;
}
