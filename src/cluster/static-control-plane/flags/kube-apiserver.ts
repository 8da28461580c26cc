// The flags of kube-apiserver. Upstream: cmd/kube-apiserver/app/options.

import { sleep } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { validationDates } from '../../../base/lib/async/date-steps.ts';
import { parseYaml } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { klog } from '../../../kubernetes/api/util/klog.ts';
import { userOfProof } from '../../../kubernetes/controllers/certificates/client-proof.ts';
import { includesCertificate } from '../../kubeadm-files/certificates.ts';
import {
  dialError,
  nodeAt,
  parseUrl,
  readCa,
  readCidr,
  readFile,
  readFlagFile,
  readKeyPair,
  readServing,
  unknownAuthority,
} from './checks.ts';
import { type CommandLine, FatalError, invalidArgument, quote } from './command-line.ts';
import { encryptionSettings } from './encryption.ts';
import { defined, type Settings, type Startup } from './settings.ts';

const implementedPlugins = `AlwaysAdmit AlwaysPullImages CertificateApproval CertificateSigning
  CertificateSubjectRestriction DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds DenyServiceExternalIPs
  LimitRanger MutatingAdmissionPolicy MutatingAdmissionWebhook NamespaceAutoProvision NamespaceLifecycle NodeRestriction
  PersistentVolumeClaimResize PodSecurity PodTopologyLabels Priority ResourceQuota RuntimeClass ServiceAccount
  StorageObjectInUseProtection TaintNodesByCondition ValidatingAdmissionPolicy ValidatingAdmissionWebhook`.split(/\s+/);

const otherPlugins = `AlwaysDeny ClusterTrustBundleAttest EventRateLimit ExtendedResourceToleration ImagePolicyWebhook
  LimitPodHardAntiAffinityTopology NamespaceExists OwnerReferencesPermissionEnforcement PodNodeSelector
  PodTolerationRestriction`.split(/\s+/);

/** Files that must exist, although Drydock lacks their feature. */
const unusedFiles = ['authentication-config', 'authorization-config', 'token-auth-file'];

const authorizationModes = ['AlwaysAllow', 'AlwaysDeny', 'ABAC', 'Webhook', 'RBAC', 'Node'];

/** PORT, FIRST-LAST or FIRST+OFFSET. */
const portRange = /^(?<first>\d+)(?:-(?<last>\d+)|\+(?<offset>\d+))?$/;

const etcdDialAttempts = 4;
const etcdRetryIntervalMs = 5000;
const etcdClientPort = 2379;
const defaultSecurePort = 6443;

function pluginNames(flags: CommandLine, flag: string): string[] {
  const names = flags.list(flag);
  const unknown = names.find((name) => !implementedPlugins.includes(name) && !otherPlugins.includes(name));
  if (unknown) throw new Error(`${flag} plugin ${quote(unknown)} is unknown`);
  return names;
}

function admissionPlugins({ flags }: Startup) {
  const enable = pluginNames(flags, 'enable-admission-plugins');
  const disable = pluginNames(flags, 'disable-admission-plugins');
  const both = enable.filter((name) => disable.includes(name));
  if (both.length > 0) {
    throw new Error(`[${both.join(' ')}] in enable-admission-plugins and disable-admission-plugins overlapped`);
  }
  for (const name of enable) {
    if (otherPlugins.includes(name)) flags.unused.add(`enable-admission-plugins=${name}`);
  }
  // NodeRestriction is on by default in Drydock's API server, but not in upstream's.
  return { enable, disable: enable.includes('NodeRestriction') ? disable : [...disable, 'NodeRestriction'] };
}

async function admissionConfiguration(startup: Startup) {
  const file = startup.flags.string('admission-control-config-file');
  if (!file) return undefined;
  const text = await readFile(startup, file, 'failed to read plugin config: ');
  const { plugins } = (parseYaml(text)[0]?.value ?? {}) as { plugins?: unknown };

  // A plugin's configuration may be in a file of its own.
  const paths = Array.isArray(plugins) ? plugins.map((plugin) => plugin?.path) : [];
  const directory = file.slice(0, file.lastIndexOf('/') + 1);
  const included = new Map<string, string>();
  for (const path of paths) {
    if (typeof path !== 'string' || !path) continue;
    const resolved = path.startsWith('/') ? path : directory + path;
    included.set(path, await readFile(startup, resolved));
  }

  const { readAdmissionConfiguration } = await loadModule(
    () => import('../../../kubernetes/apiserver/admission/configuration.ts'),
  );
  return readAdmissionConfiguration(text, (path) => included.get(path) ?? '');
}

function authorization({ flags }: Startup): Settings['kube-apiserver']['options'] {
  const modes = flags.list('authorization-mode');
  const unknown = modes.find((mode) => !authorizationModes.includes(mode));
  if (unknown) throw new Error(`authorization-mode ${quote(unknown)} is not a valid mode`);

  const isUnconfigured = modes.length === 0 && !flags.string('authorization-config');
  if (isUnconfigured || modes.includes('AlwaysAllow')) return { authorizationMode: 'AlwaysAllow' };

  const authorizers = modes.filter((mode) => mode === 'Node' || mode === 'RBAC' || mode === 'AlwaysDeny');
  if (modes.length > 0 && authorizers.length === modes.length) return { authorizationMode: 'RBAC', authorizers };
  flags.unused.add('authorization-mode');
  return { authorizationMode: 'RBAC' };
}

function nodePortRange({ flags }: Startup): [number, number] | undefined {
  const flag = 'service-node-port-range';
  const text = flags.string(flag);
  if (!text) return undefined;
  const { first, last, offset } = portRange.exec(text)?.groups ?? {};
  if (!first) throw invalidArgument(flag, text, `unable to parse port range: ${text}`);

  const low = Number(first);
  const high = offset ? low + Number(offset) : Number(last ?? first);
  if (high > 65535) throw invalidArgument(flag, text, `the port range cannot be greater than 65535: ${text}`);
  if (high < low) throw invalidArgument(flag, text, `end port cannot be less than start port: ${text}`);
  return [low, high];
}

async function checkServiceAccountKeys(startup: Startup): Promise<void> {
  const { flags } = startup;
  if (!flags.string('service-account-signing-key-file') || !flags.string('service-account-issuer')) {
    throw new Error('--service-account-signing-key-file and --service-account-issuer are required flags');
  }
  await readFlagFile(startup, 'service-account-signing-key-file', 'failed to parse service-account-issuer-key-file: ');
  await readFlagFile(startup, 'service-account-key-file');
}

/** The nodes of the reachable etcd members. With none, the API server retries for 20 s and exits, as upstream does. */
async function etcdNodes(startup: Startup): Promise<string[]> {
  const { flags, host, clock, pki } = startup;
  const urls = flags.list('etcd-servers').map(parseUrl);
  if (urls.length === 0) throw new Error('--etcd-servers must be specified');
  const etcdCa = pki.kubeadm?.etcd.certificate ?? '';
  const trustsServer = includesCertificate((await readCa(startup, 'etcd-cafile')) ?? '', etcdCa);
  const proof = await readKeyPair(startup, 'etcd-certfile', 'etcd-keyfile');
  const isTrusted = proof && (await userOfProof(proof, etcdCa, validationDates(clock)));
  const errorOf = (url: URL) => {
    const dial = dialError(url, nodeAt(startup, url) !== undefined, etcdClientPort);
    if (dial) return `transport: Error while dialing: ${dial}`;
    if (url.protocol !== 'https:') return 'error reading server preface: EOF';
    if (!trustsServer) return `transport: authentication handshake failed: ${unknownAuthority}`;
    return isTrusted ? undefined : 'error reading server preface: remote error: tls: bad certificate';
  };

  const reachable = urls.filter((url) => !errorOf(url)).map((url) => nodeAt(startup, url)!.name);
  for (let attempt = 0; attempt < etcdDialAttempts; attempt++) {
    for (const url of urls.filter(errorOf)) {
      const message = `grpc: addrConn.createTransport failed to connect to {Addr: "${url.host}"}. Err: connection error: desc = "${errorOf(url)}"`;
      host.log(klog(clock, 'W', 'logging.go', message));
    }
    if (reachable.length > 0) return reachable;
    await sleep(clock, etcdRetryIntervalMs, host.signal);
  }
  throw new FatalError(
    klog(clock, 'F', 'instance.go', 'Error creating leases: error creating storage factory: context deadline exceeded'),
  );
}

async function loadAuditSettings(startup: Startup) {
  const { flags, host, clock, keyRing } = startup;
  const file = flags.string('audit-policy-file');
  const text = file ? await host.read(file) : undefined;
  if (await keyRing.ignores('Audit', text)) {
    const warning = '--audit-policy-file was set in a release that ignored it. To enable it, change its file';
    host.log(klog(clock, 'W', 'flags.go', warning));
    return undefined;
  }
  if (!file) return undefined;
  const { auditSettings } = await loadModule(() => import('./audit.ts'));
  return auditSettings(startup, file);
}

export async function apiServerSettings(startup: Startup): Promise<Settings['kube-apiserver']> {
  const { flags } = startup;
  const encryption = await encryptionSettings(startup);
  const audit = await loadAuditSettings(startup);
  const options = defined({
    nodePortRange: nodePortRange(startup),
    serviceCidr: readCidr(startup, 'service-cluster-ip-range'),
    ...authorization(startup),
    anonymousAuth: flags.bool('anonymous-auth'),
    issuer: flags.list('service-account-issuer')[0],
    admissionPlugins: admissionPlugins(startup),
    admission: await admissionConfiguration(startup),
    audit,
  });
  await checkServiceAccountKeys(startup);
  const health = await readServing(startup, defaultSecurePort);
  await readKeyPair(startup, 'kubelet-client-certificate', 'kubelet-client-key');
  await readKeyPair(startup, 'proxy-client-cert-file', 'proxy-client-key-file');
  for (const flag of unusedFiles) {
    const content = await readFlagFile(startup, flag);
    if (content !== undefined) flags.unused.add(flag);
  }
  return { options, health, encryption, etcdNodes: await etcdNodes(startup) };
}
