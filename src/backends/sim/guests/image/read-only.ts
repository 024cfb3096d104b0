/** A container may change its image's files, and a node in the simulator may not. This is how its log tells of that. */
export const READ_ONLY = {
  pattern: /read-only file system|\bEROFS\b/i,
  what: 'wants to change a file of its image, which is read-only in the simulator',
  wayOut:
    'Let it write to its `dataFolder` or a volume, or give it that file in the `files` of its command. Or try --backend docker.',
} as const;
