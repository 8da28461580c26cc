// A well-known installer, and what replaces it in a scenario. See docs/teaching/killercoda.md.

import type { Manifest } from './addon.ts';

/** A text, or the files of a .tar.gz archive by path. Those that start with `#!` are executable. */
export type Download = string | Readonly<Record<string, string>>;

export interface Installer {
  name: string;
  /** Shown before a scenario starts and when it runs the installer: what happens instead, and what differs. */
  effect: string;
  /**
   * Its manifests, kustomization directories or downloads, by upstream's exact names, so that a typo is not replaced.
   * Matched without the scheme, and with github.com for raw.githubusercontent.com.
   */
  urls?: RegExp;
  /** Its Helm charts as REPOSITORY/NAME, without the scheme. */
  charts?: readonly string[];
  /** The files of the chart that Helm installs instead. Without them, the release has no objects. */
  chartFiles?: Readonly<Record<string, string>>;
  /** The add-on that kubectl suggests outside scenarios. */
  addon?: string;
  /** Shell commands that install the equivalent. None are needed for what every cluster has. */
  script?: string;
  /** There is no equivalent, so it fails. */
  unavailable?: boolean;
  /** What its URLs return, if they are not manifests for `script` to replace. Undefined means 404. */
  download?(url: string): Download | undefined;
  /** For a pod network: what differs in a cluster that was built from bare machines, and so has none. */
  onBareMachines?: Pick<Installer, 'effect' | 'script' | 'unavailable'>;
  /** Its URLs are replaced only if they are unreachable. */
  isFallback?: boolean;
}

/**
 * Matches whole URLs. The patterns are regular expressions, except that `.` is literal and `*` is a Git ref or version.
 */
export const oneOf = (...patterns: string[]): RegExp =>
  new RegExp(`^(${patterns.join('|').replaceAll('.', '\\.').replaceAll('*', '.+')})$`);

/** The pattern for the directory of a GitHub release's assets. */
export const assets = 'releases/(latest/download|download/[^/]+)';

export const placeholderType = { apiVersion: 'drydock.dev/v1', kind: 'Installer' };

/** Takes the place of an installer's manifests, so that it is recognized after any download, pipe or kustomization. */
export const placeholderFor = (
  url: string,
): string => `# A placeholder. kubectl apply reports what Drydock installs instead.
apiVersion: ${placeholderType.apiVersion}
kind: ${placeholderType.kind}
metadata: {name: ${url.toLowerCase().replace(/[^a-z\d]+/g, '-')}}
url: ${JSON.stringify(url)}
`;

/** Takes the place of a program that the terminal has built in. */
export const launcherOf = (command: string): string => `#!/bin/sh\nexec /usr/bin/${command} "$@"\n`;

/** A shell command that applies the objects. */
export const applyCommand = (objects: readonly Manifest[]): string =>
  `kubectl apply -f - <<'END'\n${objects.map((object) => JSON.stringify(object)).join('\n')}\nEND`;
