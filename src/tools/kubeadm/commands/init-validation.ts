// Validates the settings of `kubeadm init`, with upstream's errors.

import { joinErrors } from '../../../base/lib/errors.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import type { ClusterConfiguration } from '../../../cluster/kubeadm-files/configuration.ts';
import { isDns1123Subdomain, isWildcardDns1123Subdomain } from '../../../kubernetes/api/names.ts';
import { isIpv6Address, parseCidrBlock, parseIp } from '../../../kubernetes/api/util/ip.ts';
import { proxyModes } from '../../../kubernetes/proxy/backend.ts';
import { parseToken } from './discovery.ts';
import type { InitConfiguration } from './init-options.ts';

const hostAndPort = /^(?<host>[^:]*)(?::(?<port>.*))?$/;

const minimumAddresses = { pods: 14, services: 10 };
const nodeMaskBits = 24;
const maxMaskDifference = 16;
const minServiceMaskBits = 12;

function invalidValue(path: string, value: string, problem: string): string {
  return `${path}: Invalid value: ${JSON.stringify(value)}: ${problem}`;
}

function checkEndpoint(endpoint: string): void {
  const { host = '', port = '6443' } = hostAndPort.exec(endpoint)?.groups ?? {};
  const isValidPort = /^\d+$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535;
  if (!isValidPort) {
    throw new Error(`hostport ${endpoint}: port ${port} must be a valid number between 1 and 65535, inclusive`);
  }
  if (isDns1123Subdomain(host).length > 0) {
    throw new Error(
      `hostport ${endpoint}: host '${host}' must be a valid IP address or a valid RFC-1123 DNS subdomain`,
    );
  }
}

function subnetProblem(subnet: string, use: 'pods' | 'services'): string | undefined {
  const [first, ...others] = subnet.split(',').map((cidr) => parseCidrBlock(cidr));
  if (!first || others.includes(undefined)) return "couldn't parse subnet";
  const { ip, bits } = first;
  if (others.length > 0 || isIpv6Address(ip)) return 'Drydock supports one IPv4 subnet only';

  const size = 2 ** (32 - bits);
  const minimumSize = minimumAddresses[use];
  if (size < minimumSize) return `subnet with ${size} address(es) is too small, the minimum is ${minimumSize}`;

  if (use === 'pods') {
    if (bits > nodeMaskBits) {
      return `the size of pod subnet with mask ${bits} is smaller than the size of node subnet with mask 24`;
    }
    if (nodeMaskBits - bits > maxMaskDifference)
      return `pod subnet mask (${bits}) and node-mask (24) difference is greater than 16`;
  } else if (bits < minServiceMaskBits) {
    return 'specified service subnet is too large; for 32-bit addresses, the mask must be >= 12';
  }
  return undefined;
}

function* networkingErrors({ networking }: ClusterConfiguration): Generator<string> {
  const { dnsDomain, podSubnet, serviceSubnet } = networking;
  const [domainProblem] = isDns1123Subdomain(dnsDomain);
  if (domainProblem) yield invalidValue('networking.dnsDomain', dnsDomain, domainProblem);

  const serviceProblem = subnetProblem(serviceSubnet, 'services');
  if (serviceProblem) yield invalidValue('networking.serviceSubnet', serviceSubnet, serviceProblem);

  if (!podSubnet) return;
  const podProblem = subnetProblem(podSubnet, 'pods');
  if (podProblem) yield invalidValue('networking.podSubnet', podSubnet, podProblem);
}

function* componentErrors({ apiServer, controllerManager, scheduler, etcd }: ClusterConfiguration): Generator<string> {
  for (const name of apiServer?.certSANs ?? []) {
    const isDnsName = isDns1123Subdomain(name).length === 0 || isWildcardDns1123Subdomain(name).length === 0;
    if (!isDnsName && !parseIp(name)) {
      yield invalidValue('apiServer.certSANs', name, 'altname is not a valid IP address or DNS label');
    }
  }

  const componentsByPath = { apiServer, controllerManager, scheduler, 'etcd.local': etcd.local };
  for (const [path, component] of Object.entries(componentsByPath)) {
    const extraArgs = component?.extraArgs ?? [];
    for (const [i, { name }] of extraArgs.entries()) {
      if (!name) yield invalidValue(`${path}.extraArgs`, `index ${i}`, 'argument has no name');
    }
  }

  const { dataDir } = etcd.local;
  if (!dataDir.startsWith('/')) yield invalidValue('etcd.local.dataDir', dataDir, 'path is not absolute');
}

export function validateInitOptions(
  configuration: ClusterConfiguration,
  init: InitConfiguration,
  proxyMode: string | undefined,
): void {
  const address = init.localAPIEndpoint?.advertiseAddress;
  if (address && !parseIp(address)) {
    throw new Error(`couldn't use "${address}" as "apiserver-advertise-address", must be ipv4 or ipv6 address`);
  }
  if (configuration.controlPlaneEndpoint) checkEndpoint(configuration.controlPlaneEndpoint);
  if ('external' in configuration.etcd) throw new Error("etcd.external is not supported by Drydock's kubeadm");

  const errors = [...networkingErrors(configuration), ...componentErrors(configuration)];
  for (const { token, ttl = '0' } of init.bootstrapTokens) {
    if (token) parseToken(token);
    if (parseDuration(ttl) === undefined) {
      errors.push(invalidValue('bootstrapTokens.ttl', ttl, 'must be a duration, such as 24h'));
    }
  }
  if (proxyMode && !proxyModes.some((mode) => mode === proxyMode)) {
    errors.push(invalidValue('mode', proxyMode, `Drydock's kube-proxy has the modes ${proxyModes.join(', ')}`));
  }
  if (errors.length > 0) throw new Error(joinErrors(errors));
}
