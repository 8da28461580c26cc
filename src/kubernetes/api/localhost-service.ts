// Publishes a Service on localhost, as a kind cluster's port mappings and registry configuration do.

import type { Service } from './generated/types.ts';

/** With this label, a Service's ports are on the localhost of the terminal, and of the nodes for image pulls. */
export const localhostLabel = 'drydock.dev/localhost';

/**
 * The Service that is published on this port. One in kube-system takes precedence, so that a Service in another
 * namespace cannot intercept its image pushes and credentials.
 */
export function serviceOnLocalhost(services: readonly Service[], port: number): Service | undefined {
  const published = services.filter(
    ({ metadata, spec }) =>
      metadata.labels?.[localhostLabel] === 'true' &&
      spec?.clusterIP !== 'None' &&
      spec?.ports?.some((each) => each.port === port),
  );
  return published.find(({ metadata }) => metadata.namespace === 'kube-system') ?? published[0];
}

const localhostPrefix = /^(?:localhost|127\.0\.0\.1):(?<port>\d+)(?:\/|$)/;

/** The port of an image name or registry host on localhost, such as "localhost:5000/shop". */
export const localhostPortOf = (name: string): number | undefined =>
  Number(localhostPrefix.exec(name)?.groups?.port) || undefined;
