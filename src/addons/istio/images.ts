// The Istio release that the add-on is compatible with, and its images.

export const version = '1.30.3';

/** The current registry comes first. */
export const repositories = (name: 'pilot' | 'proxyv2') => [
  `registry.istio.io/release/${name}`,
  `docker.io/istio/${name}`,
];

export const pilotImage = `${repositories('pilot')[0]}:${version}`;
export const proxyImage = `${repositories('proxyv2')[0]}:${version}`;
