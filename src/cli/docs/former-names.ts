/** Topics that were renamed, each with its name of today. Stored reports and users' notes still have the former names. */
export const FORMER_NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    binary: 'guide',
    'changes-of-members': 'membership-changes-in-a-trace',
    'nodes-that-are-no-servers': 'nodes-that-are-not-servers',
  }),
);
