// The kubelet's kubeconfig and TLS bootstrapping. Components do not speak TLS to each other, so the address and the
// certificates are checked here, once, and valid ones select the node's token. No request goes to the address itself.

import { timeoutSignal } from '../../base/env/clock.ts';
import { withCrypto } from '../../base/env/crypto.ts';
import type { Network } from '../../base/env/network.ts';
import { validationDates } from '../../base/lib/async/date-steps.ts';
import { textOfBase64 } from '../../base/lib/encoding/base64.ts';
import { messageOf, wrapError } from '../../base/lib/errors.ts';
import { parseYaml } from '../../kubernetes/api/serializer/yaml-text.ts';
import type { Authority } from '../../kubernetes/controllers/certificates/authority.ts';
import { proofOf, userOfProof } from '../../kubernetes/controllers/certificates/client-proof.ts';
import { type NodeFiles, readTextFile } from '../../kubernetes/cri/node-files.ts';
import { lookUpHost } from '../../kubernetes/cri/pod-files.ts';
import type { KubeletOptions, Log } from '../../kubernetes/kubelet/config.ts';
import { clientCertificateFile, kubeletKubeconfig } from '../../kubernetes/kubelet/service/files.ts';
import { controlPlaneNodes } from '../config/config.ts';
import { advertiseAddress } from '../config/pki.ts';
import { apiServerUrl } from '../config/plan.ts';
import type { ServiceHost } from './node-services.ts';

type Fields = Record<string, string | undefined>;

interface Credentials {
  server: string;
  /** The node's /etc/hosts, which may name the server. */
  hosts: string;
  /** Undefined: the server's certificate is not verified. */
  ca: string | undefined;
  /** A bearer token, or the proof of a client certificate. */
  token: string;
}

const bootstrapTimeoutMs = 10_000;
const portCount = 65_536;
/** [SCHEME://]HOST[:PORT] */
const serverAddress = /^(?:(?<scheme>\w+):\/\/)?(?<hostname>[^:/]*)(?::(?<port>[^/]*))?/;
const ipv4Address = /^[\d.]+$/;

export async function writeClientCertificate({ files, env }: ServiceHost, authority: Authority): Promise<void> {
  const pair = await withCrypto(() => authority.issueClient(`system:node:${env.name}`, ['system:nodes']));
  await files.write(clientCertificateFile, pair.certificate + pair.key, 0o600);
}

export async function connect(
  host: ServiceHost,
  authority: Authority,
  flags: ReadonlyMap<string, string>,
  log: Log,
): Promise<Partial<KubeletOptions>> {
  const { env, files } = host;
  const path = flags.get('kubeconfig');
  if (!path) {
    log('I', 'server.go', 'Standalone mode, no API client');
    return { fetch: () => Promise.reject(new TypeError('no API client: --kubeconfig is not set')) };
  }
  const credentials = await readKubeconfig(files, path).catch(async (error) => {
    const bootstrapPath = flags.get('bootstrap-kubeconfig');
    if (!bootstrapPath) return wrapError('invalid kubeconfig')(error);
    if (await files.read(path))
      log('E', 'bootstrap.go', 'Unhandled Error', {
        err: `unable to read existing bootstrap client config from ${path}: ${messageOf(error)}`,
      });
    const initial = await readKubeconfig(files, bootstrapPath).catch(wrapError('unable to load bootstrap kubeconfig'));
    await checkBootstrapToken(host, authority, initial).catch(wrapError('cannot create certificate signing request'));
    await writeClientCertificate(host, authority);
    await files.write(path, kubeletKubeconfig(initial.server), 0o600);
    return readKubeconfig(files, path);
  });
  const identity = await userOfProof(credentials.token, authority.certificate, validationDates(env.clock));
  return {
    fetch: transport(host, authority, credentials),
    token: identity?.user === `system:node:${env.name}` ? host.options.token : credentials.token,
  };
}

async function readKubeconfig(files: NodeFiles, path: string): Promise<Credentials> {
  if (!(await files.read(path))) throw new Error(`stat ${path}: no such file or directory`);
  const [document] = await readTextFile(files, path)
    .then(parseYaml)
    .catch(wrapError(`error loading config file "${path}"`));
  const config = (document?.value ?? {}) as Record<string, unknown>;
  const find = (kind: string, name: unknown): Fields => {
    const list = config[`${kind}s`];
    const found = Array.isArray(list) && list.find((entry) => entry?.name === name)?.[kind];
    if (!found) throw new Error(`invalid configuration: ${kind} "${name ?? ''}" was not found`);
    return found;
  };
  const pem = async (fields: Fields, key: string): Promise<string> => {
    const file = fields[key];
    if (!file) return textOfBase64(fields[`${key}-data`] ?? '');
    return readTextFile(files, file).catch(wrapError(`invalid configuration: unable to read ${key} ${file}`));
  };
  const context = find('context', config['current-context']);
  const cluster = find('cluster', context['cluster']);
  const user = find('user', context['user']);
  if (!cluster['server']) throw new Error(`invalid configuration: no server found for cluster "${context['cluster']}"`);
  return {
    server: `${cluster['server']}`,
    hosts: new TextDecoder().decode(await files.read('/etc/hosts')),
    ca: cluster['insecure-skip-tls-verify'] ? undefined : await pem(cluster, 'certificate-authority'),
    token: `${user['token'] ?? (await proofOf(await pem(user, 'client-certificate'), await pem(user, 'client-key')))}`,
  };
}

async function checkBootstrapToken(host: ServiceHost, authority: Authority, credentials: Credentials): Promise<void> {
  const { signal, cancel } = timeoutSignal(host.env.clock, bootstrapTimeoutMs);
  const fetch = transport(host, authority, credentials);
  const response = await fetch(`${apiServerUrl}/apis/authentication.k8s.io/v1/selfsubjectreviews`, {
    method: 'POST',
    headers: { authorization: `Bearer ${credentials.token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' }),
    signal,
  }).finally(cancel);
  const { status, message } = await response.json();
  if (!response.ok) throw new Error(message);
  if (!status.userInfo.groups.includes('system:bootstrappers'))
    throw new Error(`User "${status.userInfo.username}" is not in the group system:bootstrappers`);
}

function transport(host: ServiceHost, authority: Authority, credentials: Credentials): Network['fetch'] {
  const problem = connectionProblem(host, authority, credentials);
  if (!problem) return (input, init) => host.env.network.fetch(input, init);
  return async (input, { method = 'GET' } = {}) => {
    const url = credentials.server + `${input}`.slice(apiServerUrl.length);
    const capitalizedMethod = method.charAt(0) + method.slice(1).toLowerCase();
    throw new TypeError(`${capitalizedMethod} "${url}": ${problem}`);
  };
}

function connectionProblem(
  { env, plan }: ServiceHost,
  authority: Authority,
  { server, hosts, ca }: Credentials,
): string | undefined {
  const { scheme, hostname = '', port = '443' } = serverAddress.exec(server)?.groups ?? {};
  const name = lookUpHost(hosts, hostname) ?? hostname;
  const nodes = controlPlaneNodes(plan.config);
  const isLoopback = name === 'localhost' || name === '127.0.0.1';
  const node = nodes.find((each) => [each.name, each.ip].includes(isLoopback ? env.name : name));
  const ip = isLoopback ? '127.0.0.1' : (node?.ip ?? name);
  const isValidPort = Number(port) < portCount;
  if (!isValidPort) return `dial tcp: address ${port}: invalid port`;
  if (!ipv4Address.test(ip)) return `dial tcp: lookup ${name}: no such host`;
  if ((!node && ip !== advertiseAddress.address) || Number(port) !== advertiseAddress.port)
    return `dial tcp ${ip}:${port}: connect: connection refused`;
  if (scheme === 'http') return 'Client sent an HTTP request to an HTTPS server.';
  if (ca !== undefined && !ca.includes(authority.certificate.trim()))
    return 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
  return undefined;
}
