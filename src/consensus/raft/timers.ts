export const ELECTION_TIMER = 'election';
export const HEARTBEAT_TIMER = 'heartbeat';
export const TRANSFER_TIMER = 'transfer';
