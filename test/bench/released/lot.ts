/**
 * The bugs on which nobody may tune the search. The lot was drawn once, among the first 26 bugs without `wasKnown`: these
 * have the lowest SHA-256 of "daedc3f4" followed by the name.
 */
export const SET_ASIDE: readonly string[] = [
  'etcd-13',
  'etcd-4',
  'etcd-7',
  'etcd-raft-1',
  'hashicorp-raft-1',
  'hashicorp-raft-4',
  'openraft-4',
  'ratis-1',
];
