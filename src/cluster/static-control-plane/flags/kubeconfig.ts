// The --kubeconfig of the scheduler and the controller manager. Upstream: client-go/tools/clientcmd.

import { sleep } from '../../../base/env/clock.ts';
import { validationDates } from '../../../base/lib/async/date-steps.ts';
import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { parseYaml } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { klog } from '../../../kubernetes/api/util/klog.ts';
import { proofOf, userOfProof } from '../../../kubernetes/controllers/certificates/client-proof.ts';
import { advertiseAddress } from '../../config/pki.ts';
import { includesCertificate } from '../../kubeadm-files/certificates.ts';
import { dialError, nodeAt, parseUrl, readFile, unknownAuthority } from './checks.ts';
import { quote } from './command-line.ts';
import type { Startup } from './settings.ts';

type Fields = Record<string, unknown>;

const noConfiguration =
  'invalid configuration: no configuration has been provided, try setting KUBERNETES_MASTER environment variable';
const retryIntervalMs = 5000;

/** A kubeconfig, with the cluster and user of its current context. */
export function parseKubeconfig(text: string, path: string): Record<'document' | 'cluster' | 'user', Fields> {
  try {
    const document = (parseYaml(text)[0]?.value ?? {}) as Fields;
    const entry = (kind: string, name: unknown): Fields => {
      const list = document[`${kind}s`];
      if (!Array.isArray(list)) return {};
      const named = list.find((each) => each?.name === (name ?? ''));
      return named?.[kind] || {};
    };
    const context = entry('context', document['current-context']);
    return { document, cluster: entry('cluster', context['cluster']), user: entry('user', context['user']) };
  } catch (error) {
    throw new Error(`error loading config file ${quote(path)}: ${messageOf(error)}`);
  }
}

async function load({ host }: Startup, path: string) {
  const text = await host.read(path);
  if (text === undefined) throw new Error(`stat ${path}: no such file or directory`);
  return parseKubeconfig(text, path);
}

/** Reads the file that the field `name` refers to, or else the embedded field `name`-data. */
async function readPem(startup: Startup, fields: Fields, name: string): Promise<string> {
  const path = fields[name];
  if (path) return readFile(startup, String(path), `invalid configuration: unable to read ${name}: `);
  const embedded = fields[`${name}-data`] ?? '';
  return textOfBase64(String(embedded));
}

/** Rejects when the container ends. */
async function retryForever({ host, clock }: Startup, component: string, server: URL, error: string): Promise<never> {
  const lease = `${server.origin}/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${component}`;
  const message = `error retrieving resource lock kube-system/${component}: Get "${lease}": ${error}`;
  while (true) {
    host.log(klog(clock, 'E', 'leaderelection.go', message));
    await sleep(clock, retryIntervalMs, host.signal);
  }
}

/**
 * Resolves with a bearer token if the kubeconfig's user is not the component's usual one. If the server is wrong, it
 * logs connection errors until the container ends, as the real component would.
 */
export async function readCredentials(
  startup: Startup,
  component: string,
  path: string | undefined,
): Promise<string | undefined> {
  const { flags, clock, pki } = startup;
  for (const flag of ['authentication-kubeconfig', 'authorization-kubeconfig']) {
    for (const file of flags.list(flag)) await load(startup, file);
  }
  if (!path) throw new Error(noConfiguration);
  const { cluster, user } = await load(startup, path);
  if (!cluster['server']) throw new Error(noConfiguration);

  const ca = pki.authority.certificate;
  const url = parseUrl(flags.string('master') ?? String(cluster['server']));
  const trustsServer =
    cluster['insecure-skip-tls-verify'] ||
    includesCertificate(await readPem(startup, cluster, 'certificate-authority'), ca);
  const hostExists = url.hostname === advertiseAddress.address || nodeAt(startup, url) !== undefined;
  const error = dialError(url, hostExists, advertiseAddress.port);
  if (error) await retryForever(startup, component, url, error);
  if (!trustsServer) await retryForever(startup, component, url, unknownAuthority);

  if (user['token']) return String(user['token']);
  const certificate = await readPem(startup, user, 'client-certificate');
  const key = await readPem(startup, user, 'client-key');
  const proof = await proofOf(certificate, key);
  const identity = await userOfProof(proof, ca, validationDates(clock));
  // The usual user has a static token, which saves verifying a certificate on every request.
  return identity?.user === `system:${component}` ? undefined : proof;
}
