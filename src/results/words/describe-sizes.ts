/** Begins each entry of `leftOut` about a size of cluster. */
export const UNTESTED_SIZE = 'a cluster of ';
