// Time formats of the scrubber. The page uses UTC, like the cluster.

/** "18:04:12" */
export function clockTime(time: number): string {
  return new Date(time).toISOString().slice(11, 19);
}

/** "40 s", "2 min", "1 h": how long ago, roughly. */
export function agoOf(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 100) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  const extraMinutes = minutes % 60;
  return extraMinutes ? `${hours} h ${extraMinutes} min` : `${hours} h`;
}
