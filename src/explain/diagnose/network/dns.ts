// Why a pod could not resolve a name: its resolver configuration, the path to cluster DNS, or the records that exist.

import type { Pod, Service } from '../../../api/generated/types.ts';
import { isReady } from '../../../api/helpers/readiness.ts';
import { argsOf, type ClusterReader, didYouMean, find, hasNoEgress } from '../../cluster-reader.ts';
import { code, type Finding, finding, formatList, namespaceFlag, type PacketLoss } from '../../explanation.ts';
import { packetLoss } from './packet-loss.ts';
import { blockedByPolicy } from './policy-check.ts';
import { checkService } from './service-endpoints.ts';
import { selectedPods } from './service-selector.ts';

const showResolver = (pod: Pod) => `kubectl exec ${argsOf(pod)} -- cat /etc/resolv.conf`;

export const dnsServers = async (reader: ClusterReader) =>
  (await reader.list<Pod>('Pod', 'kube-system')).filter(
    (pod) => pod.metadata.labels?.['k8s-app'] === 'kube-dns' && isReady(pod),
  );

export async function lostQueries(reader: ClusterReader, pod: Pod): Promise<PacketLoss | undefined> {
  const loss = await packetLoss(reader, pod, await dnsServers(reader));
  if (!loss || loss.affects === 'large packets') return undefined;
  const share = loss.affects === 'everything' ? 'all' : 'some';
  return { ...loss, text: `DNS queries to ${share} of the cluster's DNS pods are lost. ${loss.text}` };
}

/** What keeps a pod from resolving any name of the cluster. */
export async function resolverFault(reader: ClusterReader, pod: Pod): Promise<Finding | undefined> {
  const dns = await find<Service>(reader, { kind: 'Service', namespace: 'kube-system', name: 'kube-dns' });
  const { hostNetwork, dnsPolicy = 'ClusterFirst', dnsConfig } = pod.spec;
  let setting: string | undefined;
  if (hostNetwork && dnsPolicy === 'ClusterFirst') {
    setting = "with hostNetwork, dnsPolicy ClusterFirst uses the node's resolver";
  } else if (dnsPolicy === 'Default' || dnsPolicy === 'None') {
    setting = `its dnsPolicy is ${dnsPolicy}`;
  }

  const advice = `Set dnsPolicy: ${hostNetwork ? 'ClusterFirstWithHostNet' : 'ClusterFirst'}.`;
  const { nameservers } = (await reader.inspect(pod)) ?? {};
  const clusterDns = dns?.spec.clusterIP ?? '';
  const ownResolver = (text: string, advice: string): Finding => ({
    ...finding(text, advice, showResolver(pod)),
    obstacle: 'resolver',
  });
  if (dns && nameservers && !nameservers.includes(clusterDns)) {
    const listed = formatList(nameservers) || 'no nameserver';
    const observed = `The pod's /etc/resolv.conf lists ${listed}, not cluster DNS (${clusterDns})`;
    if (setting) return ownResolver(`${observed}: ${setting}.`, advice);
    return ownResolver(`${observed}.`, 'Use dnsConfig instead of replacing the file.');
  }
  if (!nameservers && setting && !dnsConfig?.nameservers?.includes(clusterDns)) {
    return ownResolver(`Likely cause: the pod does not use cluster DNS; ${setting}.`, advice);
  }

  const servers = await dnsServers(reader);
  if (dns && nameservers && servers.length === 0) {
    return finding(
      'No pod of cluster DNS is ready.',
      'Check the coredns Deployment.',
      'kubectl get deployments,pods -n kube-system -l k8s-app=kube-dns',
    );
  }

  const loss = await lostQueries(reader, pod);
  if (loss?.affects === 'everything') return loss;
  const blocked = await Promise.all(
    servers.map((server) => blockedByPolicy(reader, pod, server, [{ port: 53, protocol: 'UDP' }])),
  );
  const [first] = blocked;
  if (first && blocked.every(Boolean)) {
    return finding(
      `DNS queries (UDP 53) are blocked. ${first.sentence}`,
      'Allow traffic to the kube-dns pods in kube-system on port 53, UDP and TCP.',
      first.fix?.command,
    );
  }
  return undefined;
}

const invalidHostCharacter = /[^\w.-]/;
const clusterDomainLabel = /\.(?:svc|cluster)(?:\.|$)/;
const serviceHost = /^(?<name>[\w-]+)(?:\.(?<namespace>[\w-]+)(?:\.svc(?:\.cluster\.local\.?)?)?)?$/;

/** The Service that NAME[.NAMESPACE[.svc[.cluster.local]]] refers to. */
export async function serviceNamed(
  reader: ClusterReader,
  host: string,
  home: string | undefined,
): Promise<Service | undefined> {
  const { name, namespace = home } = serviceHost.exec(host.toLowerCase())?.groups ?? {};
  return name ? find<Service>(reader, { kind: 'Service', namespace, name }) : undefined;
}

/** Undefined if the name should resolve now. */
export async function lookupFault(reader: ClusterReader, pod: Pod, host: string): Promise<Finding | undefined> {
  const home = pod.metadata.namespace ?? 'default';
  if (invalidHostCharacter.test(host)) {
    if (host.includes('$')) {
      return finding(
        `${code(host)} contains a variable that was not expanded.`,
        'Kubernetes expands only $(NAME), and only variables defined earlier in env.',
      );
    }
    return finding(
      `${code(host)} is not a valid host name.`,
      'Use the name alone, without quotes, a scheme or a port.',
    );
  }

  const service = await serviceNamed(reader, host, home);
  const [first = '', ...rest] = host.split('.');
  // Otherwise the name may be HOSTNAME.SERVICE, the record of one pod.
  const parent = service ? undefined : await serviceNamed(reader, rest.join('.'), home);
  if (!service && !parent) return missingService(reader, pod, host);
  const fault = await resolverFault(reader, pod);
  if (fault) return fault;
  const { searches } = (await reader.inspect(pod)) ?? {};
  if (searches && !host.includes('.cluster.local') && !searches.some((each) => each.endsWith('cluster.local'))) {
    return finding(
      "The pod's /etc/resolv.conf has none of the cluster's search domains, so short names do not resolve.",
      'Use the fully qualified name, or add dnsConfig.searches.',
      showResolver(pod),
    );
  }
  if (parent) return missingPodRecord(reader, parent, first);
  if (!service || (service.spec.clusterIP !== 'None' && !service.spec.externalName)) return undefined;

  const { state, sentence, fix = { text: 'Check the Service.' } } = await checkService(reader, service);
  const alias = service.spec.externalName;
  if (state !== 'ok') {
    const nature = alias ? 'is an alias' : 'is headless, so it has DNS records only for ready pods';
    return { text: `The Service ${code(first)} ${nature}. ${sentence}`, fix };
  }
  if (!alias || (await serviceNamed(reader, alias, home))) return undefined;

  const target = await missingService(reader, pod, alias);
  return { ...target, text: `The Service ${code(first)} is an alias for ${code(alias)}. ${target.text}` };
}

/** For a client that queries a name as it is written. Undefined unless the name needs a search domain. */
export async function unqualifiedName(reader: ClusterReader, pod: Pod, host: string): Promise<Finding | undefined> {
  const service = await serviceNamed(reader, host, pod.metadata.namespace);
  if (!service || /\.cluster\.local\.?$/i.test(host)) return undefined;
  return finding(
    "Likely cause: the client ignores the search domains of /etc/resolv.conf, as nginx's resolver directive does, so a short name does not resolve.",
    `Use the full name, ${service.metadata.name}.${service.metadata.namespace}.svc.cluster.local.`,
  );
}

export async function unknownHost(reader: ClusterReader, pod: Pod, host: string): Promise<Finding> {
  return (
    (await lookupFault(reader, pod, host)) ??
    (await lostQueries(reader, pod)) ??
    finding(
      `${code(host)} should resolve now. Likely cause: the lookup ran before its DNS record existed.`,
      'Repeat the lookup.',
      `kubectl exec ${argsOf(pod)} -- nslookup ${host}`,
    )
  );
}

/** HOSTNAME.SERVICE needs a ready pod that the Service selects and whose subdomain is the Service's name. */
async function missingPodRecord(
  reader: ClusterReader,
  service: Service,
  hostname: string,
): Promise<Finding | undefined> {
  const { name, namespace } = service.metadata;
  const pods = await reader.list<Pod>('Pod', namespace);
  const pod =
    pods.find(({ spec }) => spec.hostname === hostname) ?? pods.find(({ metadata }) => metadata.name === hostname);
  const show = `kubectl get pods${namespaceFlag(namespace)} --show-labels`;
  if (!pod) {
    return finding(
      `No pod in the namespace ${namespace} has the hostname ${code(hostname)}.`,
      'Check the name. By default a StatefulSet creates a pod only after the previous one is ready.',
      show,
    );
  }

  const set = pod.metadata.ownerReferences?.find(({ kind }) => kind === 'StatefulSet');
  const { subdomain } = pod.spec;
  if (set && subdomain !== name) {
    const setting = subdomain ? `serviceName ${code(subdomain)}` : 'no serviceName';
    return finding(
      `The StatefulSet ${code(set.name)} has ${setting}, so its pods get no DNS records under the Service ${code(name)}.`,
      `Create the StatefulSet again with serviceName: ${name}.`,
    );
  }
  if (subdomain !== name || pod.spec.hostname !== hostname) {
    return finding(
      `The pod ${pod.metadata.name} has no such DNS record, because its spec does not set both \`hostname: ${hostname}\` and \`subdomain: ${name}\`.`,
      'Set both, or use a StatefulSet.',
    );
  }
  if (!(await selectedPods(reader, service)).includes(pod)) {
    return finding(
      `The selector of the Service ${code(name)} does not match the pod ${pod.metadata.name}, so the pod has no DNS record.`,
      "Make the selector match the pod's labels.",
      show,
    );
  }
  if (!isReady(pod) && !service.spec.publishNotReadyAddresses) {
    return finding(
      `The pod ${pod.metadata.name} is not ready, so it has no DNS record.`,
      'If the pods must find each other to become ready, set publishNotReadyAddresses on the Service.',
      show,
    );
  }
  if (service.spec.clusterIP === 'None') {
    return undefined;
  }
  return finding(
    `The Service ${code(name)} is not headless, which DNS records for individual pods require.`,
    'Create it again with clusterIP: None.',
  );
}

async function missingService(reader: ClusterReader, pod: Pod, host: string): Promise<Finding> {
  const home = pod.metadata.namespace ?? 'default';
  const [name = '', second, ...suffix] = host.split('.');
  const hasNamespace = (await reader.list('Namespace')).some(({ metadata }) => metadata.name === second);
  const namespace = hasNamespace ? second : home;
  const show = `kubectl get services${namespaceFlag(namespace)}`;
  const member = (await reader.list<Pod>('Pod', namespace)).find(
    ({ spec }) => spec.hostname === name && spec.subdomain,
  );
  const subdomain = member?.spec.subdomain;
  if (subdomain) {
    if (await serviceNamed(reader, subdomain, namespace)) {
      return finding(
        `The DNS name of the pod ${name} includes its Service: \`${name}.${subdomain}.${namespace}.svc.cluster.local\`.`,
        'Use that name.',
      );
    }
    return finding(
      `The pod ${name} has no DNS record: its subdomain (a StatefulSet's serviceName) is ${code(subdomain)}, and there is no such Service.`,
      `Create a headless Service named ${subdomain}.`,
      show,
    );
  }

  const services = await reader.list<Service>('Service');
  const namespacesWithName = services
    .filter(({ metadata }) => metadata.name === name)
    .map(({ metadata }) => metadata.namespace);
  const looksInternal = second === undefined || (hasNamespace && suffix.length === 0) || clusterDomainLabel.test(host);
  const mayNameService = hasNamespace && namespacesWithName.length > 0;
  if (!looksInternal && !mayNameService) {
    const fault = await resolverFault(reader, pod);
    if (fault) return fault;
    const offline = (await hasNoEgress(reader, pod)) ? ', and this cluster has no internet access' : '';
    return finding(
      `${code(host)} is not a name in this cluster${offline}.`,
      'A Service is NAME or NAME.NAMESPACE.',
      show,
    );
  }
  if (namespacesWithName.includes(namespace)) {
    return finding(
      `${code(host)} is not a DNS name of the Service ${code(name)}; its full name is \`${name}.${namespace}.svc.cluster.local\`.`,
      'Use that name.',
    );
  }

  const absent = `There is no Service ${code(name)} in the namespace ${namespace}.`;
  if (
    second === undefined &&
    pod.spec.containers.length > 1 &&
    pod.spec.containers.some((each) => each.name === name)
  ) {
    return finding(
      `${absent} That is a container of this pod, and container names are not host names.`,
      'The containers of a pod reach each other on localhost.',
    );
  }

  const guess = await didYouMean(reader, { kind: 'Service', namespace, name });
  if (namespacesWithName[0]) {
    return finding(
      `${absent} There is one in ${namespacesWithName[0]}, whose name from here is \`${name}.${namespacesWithName[0]}\`.${guess}`,
      'Correct the name.',
      'kubectl get services -A',
    );
  }
  for (const kind of ['Pod', 'Deployment', 'StatefulSet']) {
    if (await find(reader, { kind, namespace, name })) {
      return finding(
        `${absent} There is a ${kind} of that name, but that creates no DNS record.${guess}`,
        'Connect through a Service.',
        show,
      );
    }
  }
  return finding(`${absent}${guess}`, 'Correct the name, or create the Service.', show);
}
