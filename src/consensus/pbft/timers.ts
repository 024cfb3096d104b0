export const VIEW_CHANGE_TIMER = 'view-change';
export const STATUS_TIMER = 'status';
export const BATCH_TIMER = 'batch';
