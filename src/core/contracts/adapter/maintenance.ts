import type { System } from '../system.js';

/** Why Assay cannot use `maintenanceActions`. That is no error, because an adapter may inherit them from another. */
export function flawOfMaintenance({ maintenanceActions: actions = [], runMaintenance }: System): string | undefined {
  if (actions.length === 0 || typeof runMaintenance === 'function') return undefined;
  return '`maintenanceActions` needs the function `runMaintenance`, in the adapter or in the `answers` of its client program';
}

export function warnIfMaintenanceIgnored(system: System): string[] {
  const flaw = flawOfMaintenance(system);
  return flaw ? [`Assay runs no maintenance: ${flaw}.`] : [];
}
