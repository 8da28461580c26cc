// Ages as kubectl prints them. Upstream: k8s.io/apimachinery/pkg/util/duration.

/**
 * An age as tables print it: 45s, 3m12s, 15m, 5h2m, 2d3h, 11d, 2y40d (duration.HumanDuration). Negative beyond clock
 * skew: <invalid>.
 */
export function humanDuration(milliseconds: number): string {
  const seconds = Math.trunc(milliseconds / 1000);
  if (seconds < -1) return '<invalid>';
  if (seconds < 0) return '0s';
  if (seconds < 120) return `${seconds}s`;
  const minutes = Math.floor(seconds / 60);
  const pair = (big: number, unit: string, small: number, smallUnit: string) =>
    small === 0 ? `${big}${unit}` : `${big}${unit}${small}${smallUnit}`;
  if (minutes < 10) return pair(minutes, 'm', seconds % 60, 's');
  if (minutes < 180) return `${minutes}m`;
  const hours = Math.floor(minutes / 60);
  if (hours < 8) return pair(hours, 'h', minutes % 60, 'm');
  if (hours < 48) return `${hours}h`;
  const days = Math.floor(hours / 24);
  if (days < 8) return pair(days, 'd', hours % 24, 'h');
  if (days < 2 * 365) return `${days}d`;
  const years = Math.floor(days / 365);
  if (years < 8) return pair(years, 'y', days % 365, 'd');
  return `${years}y`;
}

const secondsPerDay = 86_400;
const secondsPerYear = 365 * secondsPerDay;

/** A coarser age with one unit: 45s, 3m, 5h, 2d, 3y (duration.ShortHumanDuration). */
export function shortHumanDuration(milliseconds: number): string {
  const seconds = Math.trunc(milliseconds / 1000);
  if (seconds < -1) return '<invalid>';
  if (seconds < 0) return '0s';
  if (seconds < 60) return `${seconds}s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)}m`;
  if (seconds < secondsPerDay) return `${Math.floor(seconds / 3600)}h`;
  if (seconds < secondsPerYear) return `${Math.floor(seconds / secondsPerDay)}d`;
  return `${Math.floor(seconds / secondsPerYear)}y`;
}
