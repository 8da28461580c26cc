// Protocol selection for the ports of Services and ServiceEntries.

import type { ServicePort } from '../../../kubernetes/api/generated/types.ts';

/** "auto" means that proxies detect HTTP from a connection's first bytes. "tls" is forwarded without decryption. */
export type PortProtocol = 'http' | 'http2' | 'tls' | 'tcp' | 'udp' | 'auto';

const protocolNames: [PortProtocol, string[]][] = [
  ['http', ['http', 'http_proxy']],
  ['http2', ['http2', 'grpc', 'grpc-web', 'kubernetes.io/h2c']],
  ['tls', ['https', 'tls']],
  ['tcp', ['tcp', 'mongo', 'mysql', 'redis']],
  ['udp', ['udp']],
];

/** SMTP, DNS, MySQL and MongoDB, for which Istio skips detection. */
const wellKnownTcpPorts = [25, 53, 3306, 27017];

export const parseProtocol = (name = ''): PortProtocol =>
  protocolNames.find(([, names]) => names.includes(name.toLowerCase()))?.[0] ?? 'auto';

/** By `appProtocol`, or else by a port name of the form "protocol[-suffix]". */
export function servicePortProtocol({
  name = '',
  appProtocol = name,
  protocol = 'TCP',
  port,
}: ServicePort): PortProtocol {
  if (protocol !== 'TCP') return 'udp';
  const declared = parseProtocol(appProtocol.split('-')[0]);
  return declared === 'auto' && wellKnownTcpPorts.includes(port) ? 'tcp' : declared;
}
