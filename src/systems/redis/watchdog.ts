/**
 * A naive failover script that runs next to each server. If it reaches no master, it promotes its own node without any
 * vote. If it reaches several masters, its node follows the first and discards its own data.
 *
 * Arguments: its own node, then all nodes.
 */
export const FAILOVER_SCRIPT = `#!/bin/sh
self=$1
shift
missed=0
# Prints "master" or, for a replica, "slave" and its master on the next line.
role() { timeout 0.5 redis-cli -h "$1" role 2>/dev/null; }
while sleep 0.5; do
  master=
  for node in "$@"; do
    if [ "$(role "$node" | head -n 1)" = master ]; then master=$node; break; fi
  done
  if [ -z "$master" ]; then
    missed=$((missed + 1))
    [ $missed -lt 2 ] || redis-cli replicaof no one
  else
    missed=0
    [ "$master" = "$self" ] || [ "$(role "$self" | sed -n 2p)" = "$master" ] || redis-cli replicaof "$master" 6379
  fi
done
`;
