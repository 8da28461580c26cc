// Lexical operations on POSIX paths. None of them follows symbolic links.

export const home = '/home/you';

/** Holds the files of lessons that are not open. The editor does not list them. */
export const lessonStash = '/var/lib/drydock/lessons';

/** The shell creates these when they are missing. */
export const standardDirectories = [
  home,
  ...`/bin /dev /etc /etc/apt /etc/apt/keyrings /etc/apt/sources.list.d /etc/bash_completion.d /etc/profile.d /mnt /opt
  /root /srv /tmp /usr /usr/bin /usr/local /usr/local/bin /var /var/lib /var/log /var/tmp`.split(/\s+/),
];

/** Holds the unwritten changes of vi and `kubectl edit`. */
export const swapDirectory = '/var/tmp';

/** Go's path.Clean. */
export function cleanPath(path: string): string {
  const root = path.startsWith('/') ? '/' : '';
  const parts: string[] = [];
  for (const part of path.split('/')) {
    const canGoUp = root !== '' || (parts.length > 0 && parts.at(-1) !== '..');
    if (part === '..' && canGoUp) parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return root + parts.join('/') || '.';
}

/** Go's path.Join, except that an absolute `path` ignores `folder`. */
export const joinPath = (folder: string, path: string): string =>
  cleanPath(path.startsWith('/') ? path : `${folder}/${path}`);

/** Resolves `path` against `folder`, removing "." and "..". An empty path gives `folder`. */
export const absolute = (path: string, folder: string): string => joinPath(`/${folder}`, path);

/** The editor's name for a path: relative inside the home directory, absolute elsewhere. */
export const nameOf = (path: string): string => (path.startsWith(`${home}/`) ? path.slice(home.length + 1) : path);

/** The inverse of `nameOf`. */
export const pathOf = (name: string): string => (name.startsWith('/') ? name : `${home}/${name}`);

/** Whether `path` is `folder` or is below it. */
export const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);

export function trimSlashes(path: string): string {
  let end = path.length;
  while (end > 1 && path[end - 1] === '/') end--;
  return path.slice(0, end);
}

export function dirname(path: string): string {
  const slash = trimSlashes(path).lastIndexOf('/');
  return slash < 0 ? '.' : trimSlashes(path.slice(0, slash + 1));
}

export function basename(path: string): string {
  const trimmed = trimSlashes(path);
  return trimmed.slice(trimmed.lastIndexOf('/') + 1) || trimmed;
}

/** Renames each component of an absolute path that is already taken, using `unusedPath`. */
export function divertPath(path: string, label: string, isTaken: (path: string, isLast: boolean) => boolean): string {
  return path.split('/').reduce((parent, name, at, names) => {
    const exists = (each: string) => isTaken(each, at === names.length - 1);
    const next = `${parent}/${name}`;
    return exists(next) ? unusedPath(next, label, exists) : next;
  });
}

/** The first of `a.LABEL.yaml`, `a.LABEL-2.yaml`, ... that does not exist, for the path `a.yaml`. */
export function unusedPath(path: string, label: string, exists: (path: string) => boolean): string {
  const dot = path.lastIndexOf('.');
  const end = dot > path.lastIndexOf('/') + 1 ? dot : path.length;
  for (let count = 1; ; count++) {
    const suffix = count > 1 ? `${label}-${count}` : label;
    const candidate = `${path.slice(0, end)}.${suffix}${path.slice(end)}`;
    if (!exists(candidate)) return candidate;
  }
}
