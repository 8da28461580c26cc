// The pods and destinations that the form offers.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';

interface Destination {
  /** The address, in the form that `trace` accepts. */
  address: string;
  label: string;
}

export const hasPodNetwork = ({ metadata, spec, status }: Pod): boolean =>
  status?.phase === 'Running' && !spec.hostNetwork && !metadata.deletionTimestamp;

const isTcp = ({ protocol = 'TCP' }: { protocol?: string }) => protocol === 'TCP';

/** A URL if the port looks like HTTP. Any other port gets only a TCP connection. */
function addressOf(host: string, port: number, portName = ''): string {
  if (port === 80) return `http://${host}`;
  return port === 8080 || /^http(-|$)/.test(portName) ? `http://${host}:${port}` : `${host}:${port}`;
}

/** The TCP ports of Services by DNS name, then those of other pods by IP address. */
export function destinationsFor(source: Pod, services: readonly Service[], pods: readonly Pod[]): Destination[] {
  const { labels = {} } = source.metadata;
  const selectsSource = ({ spec }: Service) =>
    Object.entries(spec?.selector ?? {}).every(([key, value]) => labels[key] === value);
  const sourceServicesLast = services.toSorted((a, b) => Number(selectsSource(a)) - Number(selectsSource(b)));
  const ofServices = sourceServicesLast.flatMap(({ metadata: { name = '', namespace }, spec }) => {
    if (name === 'kubernetes' && namespace === 'default') return [];
    const host = namespace === source.metadata.namespace ? name : `${name}.${namespace}`;
    const ports = spec?.ports?.filter(isTcp) ?? [];
    return ports.map((each) => ({ address: addressOf(host, each.port, each.name), label: `Service ${name}` }));
  });
  const ofPods = pods.flatMap(({ metadata, spec, status }) => {
    const ip = status?.podIP;
    if (!ip || metadata.uid === source.metadata.uid) return [];
    const ports = spec.containers.flatMap(({ ports = [] }) => ports.filter(isTcp));
    const addresses = ports.map(({ containerPort, name }) => addressOf(ip, containerPort, name));
    const label = `Pod ${metadata.name} on ${spec.nodeName}`;
    return (addresses.length > 0 ? addresses : [addressOf(ip, 80)]).map((address) => ({ address, label }));
  });
  return [...ofServices, ...ofPods];
}
