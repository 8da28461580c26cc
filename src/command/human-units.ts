// Ages and sizes as container tools print them (github.com/docker/go-units).

export function timeAgo(milliseconds: number): string {
  const seconds = Math.floor(milliseconds / 1000);
  const hours = Math.round(seconds / 3600);
  if (seconds < 2) return seconds < 1 ? 'Less than a second ago' : '1 second ago';
  if (seconds < 120) return seconds < 60 ? `${seconds} seconds ago` : 'About a minute ago';
  if (seconds < 3600) return `${Math.floor(seconds / 60)} minutes ago`;
  if (hours < 48) return hours === 1 ? 'About an hour ago' : `${hours} hours ago`;
  const days = hours / 24;
  const [unit, length] =
    days < 14 ? ['days', 1] : days < 60 ? ['weeks', 7] : days < 730 ? ['months', 30] : ['years', 365];
  return `${Math.floor(days / length)} ${unit} ago`;
}

export function humanSize(bytes: number): string {
  const power = Math.min(3, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${Number((bytes / 1000 ** power).toPrecision(3))}${['B', 'kB', 'MB', 'GB'][power]}`;
}
