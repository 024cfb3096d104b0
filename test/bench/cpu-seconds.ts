/** Processor time that this process has used. Other programs on the machine hardly change it. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
