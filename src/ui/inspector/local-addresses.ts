// Where programs on the user's computer reach a Service whose ports Docker nodes publish.

import type { PublishedServicePort } from '../../cluster/processes/docker/port-publisher.ts';
import type { Service } from '../../kubernetes/api/generated/types.ts';
import { nonHttpPorts } from '../common/non-http-ports.ts';

export interface LocalAddress extends Pick<PublishedServicePort, 'title' | 'error'> {
  /** A URL, or only the host and port if the Service is known not to speak HTTP. */
  text: string;
  isUrl: boolean;
}

export function localAddressesOf({ metadata, spec }: Service, ports: readonly PublishedServicePort[]): LocalAddress[] {
  const own = ports.filter(({ owner }) => owner === `Service ${metadata.namespace}/${metadata.name}`);
  return own.map(({ title, error, port, localPort }) => {
    const servicePort = spec?.ports?.find(({ nodePort }) => nodePort === port)?.port ?? port;
    const scheme = [443, 8443].includes(servicePort) ? 'https' : 'http';
    const isUrl = !nonHttpPorts.includes(servicePort);
    const host = `localhost:${localPort}`;
    return { title, isUrl, text: isUrl ? new URL(`${scheme}://${host}`).origin : host, ...(error && { error }) };
  });
}
