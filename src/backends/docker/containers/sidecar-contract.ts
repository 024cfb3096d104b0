/**
 * Ports and user ids of the sidecars. They must equal those in `docker/sidecar.mjs` and `docker/Dockerfile`. The ports
 * are higher than those that servers choose and those that the kernel gives to outgoing connections.
 */
export const CONTROL_PORT = 64070;
export const DATAGRAM_PORT = 64071;
export const ECHO_PORT = 64072;
/** The first port of the relay; it takes one port for each delayed peer port. */
export const FIRST_RELAY_PORT = 64100;

/** User id of the servers. */
export const SERVER_UID = 10001;
/** User id of the sidecars, by which iptables recognises the relay's own connections. */
export const SIDECAR_UID = 10002;
