/**
 * Recognises in a node's log that it tried to change a file of its image. A container may do that, but in the simulator
 * the image is read-only.
 */
export const READ_ONLY_COMPLAINT = {
  pattern: /read-only file system|\bEROFS\b/i,
  what: 'wants to change a file of its image, which is read-only in the simulator',
  wayOut:
    'Make the program write to its `dataFolder` or a volume, or list that file in the `files` of its command. Or try --backend docker.',
} as const;
