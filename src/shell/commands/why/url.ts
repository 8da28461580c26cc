// The URL that `why` requests.

import type { Service } from '../../../kubernetes/api/generated/types.ts';

const urlStart = /^(?:(?<scheme>[a-z][a-z\d+.-]*):\/\/)?(?<authority>[^/?#]*)/i;
/** [USER@]HOST[:PORT], where HOST may be an IPv6 address in brackets. */
const authorityParts = /^(?:.*@)?(?<host>\[.*\]|[^:]*)(?::(?<port>.*))?/s;

/** Undefined for a URL that can be requested. */
export function urlProblem(url: string): string | undefined {
  const { scheme = 'http', authority = '' } = urlStart.exec(url)?.groups ?? {};
  const quoted = JSON.stringify(url);
  if (!/^https?$/i.test(scheme)) {
    return `${quoted} is not an http or https URL. For other TCP ports, use: trace POD HOST:PORT`;
  }

  const { host, port = '' } = authorityParts.exec(authority)?.groups ?? {};
  if (!host) return `${quoted} has no host`;
  if (!/^\d*$/.test(port) || Number(port) > 65_535) return `the port of ${quoted} is not a number up to 65535`;
  return URL.canParse(`http://${authority}`) ? undefined : `${quoted} has an invalid host name`;
}

/** For the port that is declared as HTTP, or else the first TCP port. */
export function serviceUrl({ metadata: { name, namespace }, spec }: Service): string {
  const ports = (spec.ports ?? []).filter(({ protocol = 'TCP' }) => protocol === 'TCP');
  const chosen = ports.find((each) => /^http/.test(each.appProtocol ?? each.name ?? '')) ?? ports[0];
  if (!chosen && spec.ports?.length) throw new Error(`the Service ${name} has no TCP port`);

  const { port = 80, appProtocol, name: portName = '' } = chosen ?? {};
  const isTls = port === 443 || /^https/.test(appProtocol ?? portName);
  // Nothing translates the ports of a headless Service.
  const dialled = spec.clusterIP === 'None' && typeof chosen?.targetPort === 'number' ? chosen.targetPort : port;
  const scheme = isTls ? 'https' : 'http';
  return `${scheme}://${name}.${namespace}:${dialled}/`;
}
