export const KILL = { kind: 'kill', nodes: ['n1'] } as const;
export const PAUSE = { kind: 'pause', nodes: ['n1'] } as const;

/**
 * A node with every kind of descendant. Each process prints its id once it is in its final session and process group.
 */
export const FAMILY = `
  child='echo $$; exec sleep 600'
  sh -c "$child" &
  setsid env -i /bin/sh -c "$child" 2>/dev/null &
  (setsid sh -c "$child" 2>/dev/null &)
  (setsid env -i /bin/sh -c "$child" &)
  echo $$; exec cat`;
export const FAMILY_SIZE = 5;
