// The --kubeconfig of the scheduler and the controller manager. Upstream: client-go/tools/clientcmd.

import { parseYaml } from '../../../api/serializer/yaml-text.ts';
import { klog } from '../../../api/util/klog.ts';
import { proofOf, userOfProof } from '../../../controllers/certificates/client-proof.ts';
import { sleep } from '../../../env/clock.ts';
import { includesCertificate } from '../../../kubeadm/files/certificates.ts';
import { validationDates } from '../../../lib/async/date-steps.ts';
import { textOfBase64 } from '../../../lib/encoding/base64.ts';
import { messageOf } from '../../../lib/errors.ts';
import { advertiseAddress } from '../../config/pki.ts';
import { dialError, nodeAt, parseUrl, readFile, unknownAuthority } from './checks.ts';
import { quote } from './command-line.ts';
import type { Startup } from './settings.ts';

type Fields = Record<string, unknown>;

const noConfiguration =
  'invalid configuration: no configuration has been provided, try setting KUBERNETES_MASTER environment variable';

/** A kubeconfig, with the cluster and user of its current context. */
export function parseKubeconfig(text: string, path: string): Record<'document' | 'cluster' | 'user', Fields> {
  try {
    const document = (parseYaml(text)[0]?.value ?? {}) as Fields;
    const entry = (kind: string, name: unknown): Fields => {
      const list = document[`${kind}s`];
      return (Array.isArray(list) && list.find((each) => each?.name === (name ?? ''))?.[kind]) || {};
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

/**
 * Resolves with a bearer token if the kubeconfig's user is not the component's usual one. If the server is wrong, it
 * logs connection errors until the container ends, as the real component would.
 */
export async function readCredentials(
  startup: Startup,
  component: string,
  path: string | undefined,
): Promise<string | undefined> {
  const { flags, host, clock, pki } = startup;
  for (const flag of ['authentication-kubeconfig', 'authorization-kubeconfig'])
    for (const file of flags.list(flag)) await load(startup, file);
  if (!path) throw new Error(noConfiguration);
  const { cluster, user } = await load(startup, path);
  if (!cluster['server']) throw new Error(noConfiguration);
  const pem = async (fields: Fields, name: string) =>
    fields[name]
      ? readFile(startup, String(fields[name]), `invalid configuration: unable to read ${name}: `)
      : textOfBase64(String(fields[`${name}-data`] ?? ''));

  const ca = pki.authority.certificate;
  const url = parseUrl(flags.string('master') ?? String(cluster['server']));
  const trusts =
    cluster['insecure-skip-tls-verify'] || includesCertificate(await pem(cluster, 'certificate-authority'), ca);
  const hostExists = url.hostname === advertiseAddress.address || nodeAt(startup, url) !== undefined;
  const error = dialError(url, hostExists, advertiseAddress.port) ?? (trusts ? undefined : unknownAuthority);
  while (error) {
    const lease = `${url.origin}/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${component}`;
    host.log(
      klog(
        clock,
        'E',
        'leaderelection.go',
        `error retrieving resource lock kube-system/${component}: Get "${lease}": ${error}`,
      ),
    );
    await sleep(clock, 5000, host.signal);
  }

  if (user['token']) return String(user['token']);
  const proof = await proofOf(await pem(user, 'client-certificate'), await pem(user, 'client-key'));
  // The usual user has a static token, which saves verifying a certificate on every request.
  return (await userOfProof(proof, ca, validationDates(clock)))?.user === `system:${component}` ? undefined : proof;
}
