import { type NodeStatus, z } from 'assay/plugin';

const word = z.union([z.string(), z.number()]);

/** The answer to the optional message `status`. Every field may be missing or null, and others are ignored. */
export const statusSchema = z
  .object({
    role: z
      .string()
      .toLowerCase()
      .pipe(z.enum(['leader', 'candidate', 'follower']))
      .nullish(),
    leader: z.string().nullish(),
    term: z.int().nullish(),
    commit_index: z.int().nullish(),
    last_index: z.int().nullish(),
    // Without a digest, a field of this name means something else, such as an index.
    applied: z
      .preprocess(
        (given) => ((Object(given).digest ?? undefined) === undefined ? undefined : given),
        z.object({ index: z.int(), digest: word, scope: word.exactOptional() }).optional(),
      )
      .optional(),
  })
  .transform(
    ({ role, leader, term, commit_index: commitIndex, last_index: lastIndex, applied }): NodeStatus => ({
      up: true,
      ...(role && { role }),
      ...(leader && { leader }),
      ...(typeof term === 'number' && { term }),
      ...(typeof commitIndex === 'number' && { commitIndex }),
      ...(typeof lastIndex === 'number' && { lastIndex }),
      ...(applied && { applied }),
    }),
  );
