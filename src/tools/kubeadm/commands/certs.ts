// `kubeadm certs`: reads and renews the certificates in a control-plane node's files.

import { text } from '../../../base/command/flags.ts';
import { alignTabs } from '../../../base/command/tabwriter.ts';
import { withCrypto } from '../../../base/env/crypto.ts';
import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { wrapError } from '../../../base/lib/errors.ts';
import {
  authorityNames,
  embeddedPair,
  issuedCertificates,
  managedCertificates,
  parseCertificate,
  profileOf,
} from '../../../cluster/kubeadm-files/certificates.ts';
import { kubernetesDir, pkiDir } from '../../../cluster/kubeadm-files/layout.ts';
import { parseKubeconfig } from '../../../cluster/static-control-plane/flags/kubeconfig.ts';
import { shortHumanDuration } from '../../../kubernetes/api/human-duration.ts';
import { type KeyPairPem, openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { proofOf } from '../../../kubernetes/controllers/certificates/client-proof.ts';
import type { Command, CommandContext } from '../../kubectl/cli/command.ts';
import { requireNode } from './host.ts';
import { newCertificateKey } from './upload-certs.ts';

const flags = [text('cert-dir', 'The directory of the certificates', { default: pkiDir })];

export const displayName = (name: string) => name.replace('/', '-');

/** A key pair's files, or a kubeconfig. Undefined if the certificate is missing. */
async function open({ kube: { io }, flags }: CommandContext, name: string) {
  requireNode(io, 'controlplane');
  const read = async (path: string) => {
    const content = await io.files.read(path);
    return content instanceof Uint8Array ? new TextDecoder().decode(content) : content;
  };
  const isKubeconfig = name.endsWith('.conf');
  const base = `${flags.string('cert-dir') || pkiDir}/${name}`;
  const path = isKubeconfig ? `${kubernetesDir}/${name}` : `${base}.crt`;
  const content = await read(path);
  if (content === undefined) return undefined;

  const config = isKubeconfig ? parseKubeconfig(content, path) : undefined;
  const pem = config ? textOfBase64(String(config.user['client-certificate-data'] ?? '')) : content;
  const certificate = parseCertificate(pem);
  if (!certificate) {
    throw new Error(`failed to load ${path}: data does not contain any valid RSA or ECDSA certificates`);
  }
  return {
    pem,
    certificate,
    readKey: () => read(`${base}.key`),
    async replace(pair: KeyPairPem) {
      if (config) {
        Object.assign(config.user, embeddedPair(pair));
        await io.files.write?.(path, toYaml(config.document));
      } else {
        await io.files.write?.(`${base}.key`, pair.key);
        await io.files.write?.(path, pair.certificate);
      }
    },
  };
}

const utcDate = /^\w+, (?<day>\d+) (?<month>\w+) (?<year>\d+) (?<time>\d+:\d+).*/;

/** Such as "Jan 02, 2027 15:04 UTC". */
const formatExpiry = (date: Date) => date.toUTCString().replace(utcDate, '$<month> $<day>, $<year> $<time> UTC');

const checkExpiration: Command = {
  use: 'check-expiration',
  short: "Show when this node's certificates expire",
  flags,
  async run(context) {
    const { kube } = context;
    const isExternal = new Map<string, boolean>();

    /** Without `ca`, the row is that of a CA. Those are read first, because they fill `isExternal`. */
    const row = async (name: string, ca?: string) => {
      const found = await open(context, name);
      if (!found) {
        const columnCount = ca ? 5 : 4;
        const emptyCells = '\t'.repeat(columnCount - 1);
        return `!MISSING! ${displayName(name)}${emptyCells}`;
      }
      if (!ca) isExternal.set(name, (await found.readKey()) === undefined);
      const { notAfter } = found.certificate;
      const residualTime = shortHumanDuration(notAfter.getTime() - kube.io.clock.now());
      const cells = [displayName(name), formatExpiry(notAfter), residualTime];
      if (ca) cells.push(displayName(ca));
      cells.push(isExternal.get(ca ?? name) ? 'yes' : 'no');
      return cells.join('\t');
    };

    const authorities = await Promise.all(authorityNames.map((name) => row(name)));
    const certificates = await Promise.all(Object.entries(managedCertificates).map(([name, { ca }]) => row(name, ca)));
    const lines = [
      'CERTIFICATE\tEXPIRES\tRESIDUAL TIME\tCERTIFICATE AUTHORITY\tEXTERNALLY MANAGED',
      ...certificates,
      '',
      'CERTIFICATE AUTHORITY\tEXPIRES\tRESIDUAL TIME\tEXTERNALLY MANAGED',
      ...authorities,
    ];
    kube.out(alignTabs(`${lines.join('\n')}\n`, { minWidth: 10, padding: 3 }));
    return 0;
  },
};

/** The CA of a managed certificate. Undefined for an external CA, whose key is not on the node. */
export async function loadAuthority(context: CommandContext, certificate: string) {
  const name = issuedCertificates[certificate]!.ca;
  const ca = await open(context, name);
  if (!ca) throw new Error(`failed to load the CA: ${name}.crt does not exist`);
  const key = await ca.readKey();
  if (key === undefined) return undefined;
  await proofOf(ca.pem, key).catch(wrapError(`failed to load ${name}.key`));
  return withCrypto(() => openAuthority(context.kube.io.clock.now(), { certificate: ca.pem, key }));
}

/** As upstream, the existing certificate supplies the subject and the alternative names. */
export async function renew(context: CommandContext, name: string): Promise<undefined> {
  const { kube } = context;
  const label = `certificate ${displayName(name)}`;
  const existing = await open(context, name);
  if (!existing) {
    kube.out(`MISSING! ${label}\n`);
    return;
  }
  const authority = await loadAuthority(context, name);
  if (!authority) {
    kube.out(`Detected external CA, ${label} can't be renewed\n`);
    return;
  }

  const pair = await withCrypto(() => authority.issue(profileOf(existing.certificate)));
  kube.signal?.throwIfAborted();
  await existing.replace(pair);
  kube.out(`${label} renewed\n`);
}

const renewAll: Command = {
  use: 'all',
  short: 'Renew all of these certificates',
  flags,
  async run(context) {
    for (const name of Object.keys(managedCertificates)) await renew(context, name);
    context.kube.out(
      '\nDone renewing certificates. You must restart the kube-apiserver, kube-controller-manager, kube-scheduler and etcd, so that they can use the new certificates.\n',
    );
    return 0;
  },
};

const renewOne = (name: string): Command => ({
  use: displayName(name),
  short: name.endsWith('.conf') ? `Renew the certificate embedded in ${name}` : `Renew ${name}.crt`,
  flags,
  run: (context) => renew(context, name),
});

export const certs: Command = {
  use: 'certs',
  aliases: ['certificates'],
  short: "Check and renew the control plane's certificates",
  commands: [
    {
      use: 'certificate-key',
      short: 'Print a random key for --upload-certs',
      async run({ kube }) {
        kube.out(`${newCertificateKey()}\n`);
      },
    },
    checkExpiration,
    {
      use: 'renew',
      short: 'Renew certificates for one year',
      commands: [renewAll, ...Object.keys(managedCertificates).map(renewOne)],
    },
  ],
};
