export const ANY_IPV4 = '0.0.0.0';
export const ANY_IPV6 = '::';

/** Whether a socket with this address listens on all addresses of its machine. */
export const isWildcard = (host: string): boolean => host === ANY_IPV4 || host === ANY_IPV6;
