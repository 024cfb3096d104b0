/**
 * A container may change its image's files, but a node in the simulator may not. The pattern finds such an attempt in
 * the node's log.
 */
export const READ_ONLY = {
  pattern: /read-only file system|\bEROFS\b/i,
  what: 'wants to change a file of its image, which is read-only in the simulator',
  wayOut:
    'Let it write to its `dataFolder` or a volume, or give it that file in the `files` of its command. Or try --backend docker.',
} as const;
