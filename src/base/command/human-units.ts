// Ages and sizes as container tools print them (github.com/docker/go-units).

export function timeAgo(milliseconds: number): string {
  const seconds = Math.floor(milliseconds / 1000);
  const hours = Math.round(seconds / 3600);
  if (seconds < 1) return 'Less than a second ago';
  if (seconds < 2) return '1 second ago';
  if (seconds < 60) return `${seconds} seconds ago`;
  if (seconds < 120) return 'About a minute ago';
  if (seconds < 3600) return `${Math.floor(seconds / 60)} minutes ago`;
  if (hours < 48) return hours === 1 ? 'About an hour ago' : `${hours} hours ago`;
  const days = hours / 24;
  if (days < 14) return `${Math.floor(days)} days ago`;
  if (days < 60) return `${Math.floor(days / 7)} weeks ago`;
  if (days < 730) return `${Math.floor(days / 30)} months ago`;
  return `${Math.floor(days / 365)} years ago`;
}

const sizeUnits = ['B', 'kB', 'MB', 'GB'];

export function humanSize(bytes: number): string {
  const magnitude = Math.log10(Math.max(1, bytes));
  const power = Math.min(sizeUnits.length - 1, Math.floor(magnitude / 3));
  const rounded = Number((bytes / 1000 ** power).toPrecision(3));
  return `${rounded}${sizeUnits[power]}`;
}
