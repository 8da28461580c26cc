// Resolves an image reference to a bundled image. Users paste names from documentation, courses and mirrors, so any tag
// that exists or existed upstream maps to the closest bundled build, and the substitution is reported. Other tags are
// not found, which lets lessons show failing rollouts. A course's image has exactly one name, under which it comes first.

import { editDistance } from '../../base/lib/edit-distance.ts';
import type { ImageAdvice } from '../../kubernetes/api/node-messages.ts';
import type { Descriptor } from './bundled-registry.ts';

export interface ImageChoice {
  descriptor: Descriptor;
  /** The substitute, if it differs from the requested image: "nginx 1.22.1". */
  insteadOf?: string;
}

export interface ImageRequest {
  /** "docker.io/library/nginx". */
  repository: string;
  /** Empty when there is only a digest. */
  tag: string;
  /** "sha256:...", or empty. */
  digest: string;
}

/** Mirror prefixes, and the registries that they mirror. */
const mirrors: readonly [RegExp, string][] = [
  [/^(?:k8s\.gcr\.io|(?:[\w.-]+\/)+google[-_]containers)\//, 'registry.k8s.io/'],
  [/^(?:us-docker\.pkg\.dev|gcr\.io)\/google[-_]samples\/(?:containers\/gke\/)?/, 'gcr.io/google-samples/'],
  [/^(?:[\w.:-]+\/)+library\/(?=[^/]+$)/, 'docker.io/library/'],
  [/^public\.ecr\.aws\/(?:nginx\/(?=nginx$)|(?:ubuntu|debian)\/(?=(?:ubuntu|debian)$))/, 'docker.io/library/'],
  [/^(?:mirror\.gcr\.io|registry\.hub\.docker\.com|registry-1\.docker\.io)\//, 'docker.io/'],
];

/** Resolves a mirror: "public.ecr.aws/docker/library/nginx" becomes "docker.io/library/nginx". */
export function originalRepository(repository: string): string {
  for (const [pattern, original] of mirrors) {
    if (pattern.test(repository)) return repository.replace(pattern, original);
  }
  return repository;
}

const annotation = ({ annotations }: Descriptor, name: string) => annotations?.[name] ?? '';
const words = (text: string) => text.split(' ').filter(Boolean);

export const repositoryOf = (entry: Descriptor) => annotation(entry, 'org.opencontainers.image.base.name');
const versionOf = (entry: Descriptor) => annotation(entry, 'org.opencontainers.image.version');
export const tagsOf = (entry: Descriptor) =>
  words(`${annotation(entry, 'dev.drydock.tags')} ${annotation(entry, 'dev.drydock.aliases')}`);
/**
 * Other repositories that it substitutes for, with their own version range after an optional "@":
 * "docker.io/library/ubuntu@12.04-26.10".
 */
function othersOf(entry: Descriptor) {
  return words(annotation(entry, 'dev.drydock.names')).map((word) => {
    const [name = '', range] = word.split('@');
    return { name, range };
  });
}

export const namesOf = (entry: Descriptor) => [repositoryOf(entry), ...othersOf(entry).map(({ name }) => name)];
const isNamed = (entry: Descriptor, repository: string) => namesOf(entry).includes(repository);

/** The version ranges published upstream for one of its repositories: "1.7-1.31". */
function rangesOf(entry: Descriptor, repository: string): string[] {
  const other = othersOf(entry).find(({ name }) => name === repository);
  return words(other?.range ?? annotation(entry, 'dev.drydock.versions'));
}

/** "nginx" of "docker.io/library/nginx". */
const shortName = (repository: string) => repository.slice(repository.lastIndexOf('/') + 1);

/** The images that contain a compatible program instead of the one in their name, and have its version. */
const actualPrograms = new Map([['docker.io/library/mysql', 'MariaDB']]);

/** "nginx 1.22.1". */
export function describeEntry(entry: Descriptor): string {
  const repository = repositoryOf(entry);
  const program = actualPrograms.get(repository) ?? shortName(repository);
  return `${program} ${versionOf(entry)}`.trim();
}

const numbers = (version: string) => version.split('.').map(Number);

/** Tag suffixes for variants of the same program: base image, flavour or build date. */
const variantNames = [
  'alpine|slim|perl|otel|debian|ubuntu|oracle|oraclelinux|ubi|glibc|musl|uclibc',
  'wheezy|jessie|stretch|buster|bullseye|bookworm|trixie', // Debian
  'trusty|xenial|bionic|focal|jammy|noble|resolute', // Ubuntu
  'apache|cli|fpm|zts|php', // PHP
  'argon|boron|carbon|dubnium|erbium|fermium|gallium|hydrogen|iron|jod', // Node.js
  'stable|mainline|latest|lts|edge|current',
  'amd|blue|green|purple|linux|minimal|full|standard',
  'g[0-9a-f]{7,}', // a Git commit
  '[a-z]{0,2}', // a date, or a revision such as "r1"
].join('|');
const variant = new RegExp(`^(?:${variantNames})[0-9.]*$`);

/** "v1.2", "1.2-alpine" or "alpine": both parts are optional. */
const tagPattern = /^(?:v(?=\d))?(?<version>\d+(?:\.\d+)*)?(?:(?:^|[-_])(?<rest>.*))?$/;
const versionWithSuffix = /^v?(?<version>\d+(?:\.\d+)*)-(?<suffix>.+)$/;

/**
 * The version that a tag names ("1.18.0" of "1.18.0-alpine", "" of "alpine"), or undefined if the tag follows no known
 * form. `own`: variants of this image alone.
 */
export function versionInTag(tag: string, own: string[] = []): string | undefined {
  const parts = tagPattern.exec(tag)?.groups;
  if (!parts) return undefined;
  const { version = '', rest = '' } = parts;
  const isVariant = (word: string) => variant.test(word) || own.includes(word.replace(/[\d.]+$/, ''));
  const known = rest === '' || rest.split(/[-_]/).every(isVariant);
  return known ? version : undefined;
}

/** Compares two versions up to the length of the shorter. */
function compare(a: number[], b: number[]): number {
  for (let i = 0; i < Math.min(a.length, b.length); i++) {
    if (a[i] !== b[i]) return (a[i] ?? 0) - (b[i] ?? 0);
  }
  return 0;
}

/** Whether the version is within one of `ranges`, such as "1.7-1.31". */
function existed(version: string, ranges: string[]): boolean {
  return ranges.some((range) => {
    const [from = '', to = from] = range.split('-');
    return compare(numbers(version), numbers(from)) >= 0 && compare(numbers(version), numbers(to)) <= 0;
  });
}

/** The entry whose version differs least, at the first component that differs. The newer one wins a tie. */
function nearest(entries: Descriptor[], version: string): Descriptor {
  const wanted = version === '' ? [] : numbers(version);
  const distance = (entry: Descriptor) => {
    const steps = wanted.map((value, i) => Math.abs(value - (numbers(versionOf(entry))[i] ?? 0)));
    const first = steps.findIndex((step) => step > 0);
    return first < 0 ? steps : steps.slice(0, first + 1);
  };
  return entries.reduce((best, entry) => {
    const order = compare(distance(entry), distance(best));
    const isNewer = compare(numbers(versionOf(entry)), numbers(versionOf(best))) > 0;
    const isBetter = order < 0 || (order === 0 && isNewer);
    return isBetter ? entry : best;
  });
}

export const courseEntry = (manifest: Descriptor, { repository, tag }: ImageRequest): Descriptor => ({
  ...manifest,
  annotations: {
    'org.opencontainers.image.base.name': repository,
    'dev.drydock.tags': tag,
    'dev.drydock.course': 'true',
  },
});

export const isCourseImage = (entry: Descriptor): boolean => annotation(entry, 'dev.drydock.course') !== '';

export const findCourseImage = (entries: readonly Descriptor[], { repository, tag, digest }: ImageRequest) =>
  entries.find(
    (entry) =>
      isCourseImage(entry) &&
      repositoryOf(entry) === repository &&
      (digest ? entry.digest === digest : tagsOf(entry).includes(tag)),
  );

/** The image that a reference means, or undefined. */
export function chooseImage(entries: readonly Descriptor[], wanted: ImageRequest): ImageChoice | undefined {
  const descriptor = findCourseImage(entries, wanted);
  return descriptor ? { descriptor } : chooseBundledImage(entries, wanted);
}

export function chooseBundledImage(
  entries: readonly Descriptor[],
  { repository, tag, digest }: ImageRequest,
): ImageChoice | undefined {
  const original = originalRepository(repository);
  const candidates = entries.filter((entry) => !isCourseImage(entry) && isNamed(entry, original));
  const exact = digest === '' ? undefined : candidates.find((entry) => entry.digest === digest);
  if (exact) return { descriptor: exact };
  if (candidates.length === 0) return undefined;

  const version = versionAmong(candidates, tag);
  const descriptor = withTag(candidates, tag) ?? byVersion(matchingVariant(candidates, tag), original, version);
  if (!descriptor) return undefined;
  if (annotation(descriptor, 'dev.drydock.stand-in')) {
    return { descriptor, insteadOf: "Drydock's own implementation, whose output differs" };
  }

  const program = shortName(repositoryOf(descriptor));
  const isSameVersion = !version || compare(numbers(version), numbers(versionOf(descriptor))) === 0;
  if (digest === '' && program === shortName(original) && isSameVersion) return { descriptor };
  return { descriptor, insteadOf: describeEntry(descriptor) };
}

/**
 * The version in a tag of these images. Each of their named tags also exists after a version: "plain-text" as
 * "0.4-plain-text".
 */
function versionAmong(candidates: Descriptor[], tag: string): string | undefined {
  const { version, suffix = '' } = versionWithSuffix.exec(tag)?.groups ?? {};
  if (withTag(candidates, suffix)) return version;
  const variants = candidates.flatMap((entry) => words(annotation(entry, 'dev.drydock.variants')));
  return versionInTag(tag, variants);
}

/** The candidates for the tag's variant, since php:8.2-apache differs from php:8.2. All of them if none matches. */
function matchingVariant(candidates: Descriptor[], tag: string): Descriptor[] {
  const tagWords = tag.split(/[-_]/).filter((word) => /^[a-z]+$/.test(word));
  const matching = candidates.filter((entry) => tagWords.some((word) => tagsOf(entry).includes(word)));
  return matching.length > 0 ? matching : candidates;
}

const withTag = (entries: Descriptor[], tag: string) => entries.find((entry) => tagsOf(entry).includes(tag));

function byVersion(candidates: Descriptor[], repository: string, version: string | undefined): Descriptor | undefined {
  if (version === undefined) return undefined;
  const tagged = withTag(candidates, version || 'latest');
  if (tagged) return tagged;
  const known = candidates.filter((entry) => version === '' || existed(version, rangesOf(entry, repository)));
  return known.length > 0 ? nearest(known, version) : undefined;
}

const maxTypos = 2;
const charactersPerTypo = 3;

const familiarName = (repository: string) => repository.replace(/^docker\.io\/(?:library\/)?/, '');

/**
 * Suggests alternatives for an unresolved reference. `absent` gives the reasons for unsupported images, by repository
 * or its last path segment.
 */
export function suggestAlternatives(
  entries: readonly Descriptor[],
  { repository, tag }: ImageRequest,
  absent: Readonly<Record<string, string>>,
): ImageAdvice {
  const original = originalRepository(repository);
  const name = shortName(original);
  const named = entries.filter((entry) => isNamed(entry, isCourseImage(entry) ? repository : original));
  if (named.length > 0) {
    const ranges = new Set(named.flatMap((entry) => rangesOf(entry, original)));
    const tags = [...new Set(named.flatMap((entry) => words(annotation(entry, 'dev.drydock.tags'))))];
    const versions = [...ranges].map((range) => range.replace('-', ' to ')).join(', ') || tags.join(', ');
    return { kind: 'specific', text: `${name} has no tag "${tag}"; available versions: ${versions}` };
  }

  const why = absent[original.replace(/^docker\.io\//, '')] ?? absent[name];
  if (why) return { kind: 'specific', text: why };

  const names = [...new Set(entries.flatMap(namesOf))];
  const close = names.find((each) => shortName(each) === name);
  if (close) return { kind: 'renamed', image: familiarName(close) };

  const [closest] = names
    .map((image) => ({ image, edits: editDistance(shortName(image), name, { transpositions: true }) }))
    .sort((a, b) => a.edits - b.edits);
  const maxEdits = Math.min(maxTypos, Math.floor(name.length / charactersPerTypo));
  if (closest && closest.edits <= maxEdits) return { kind: 'typo', image: familiarName(closest.image) };

  const official = [...new Set(entries.map(repositoryOf))].filter((each) => each.startsWith('docker.io/library/'));
  return { kind: 'list', images: `${official.map(shortName).join(', ')} and more` };
}
