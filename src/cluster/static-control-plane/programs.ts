// What runs in the containers of the four control-plane static pods of a kubeadm-style cluster.
//
// They are hosted containers (kubernetes/cri/hosted-container.ts): their logic is a TypeScript function, the program.
// The component itself is a separate process of the cluster, which the supervisor (supervisor.ts) starts and stops.
// The program stands in for it in the container: it checks the flags, opens the port, has the process started, and
// copies its output to the container's log. When either the container or the process ends, so does the other.

import type { Addon } from '../../addons/addon.ts';
import { sleep } from '../../base/env/clock.ts';
import { withCrypto } from '../../base/env/crypto.ts';
import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { randomHex } from '../../base/env/random.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { textResponse } from '../../base/lib/http/http-link.ts';
import { formatMicroTime } from '../../kubernetes/api/time.ts';
import { klog } from '../../kubernetes/api/util/klog.ts';
import { selfSigned } from '../../kubernetes/controllers/certificates/authority.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';
import { type ClusterConfig, type Component, components, controlPlaneNodes } from '../config/config.ts';
import { componentImages } from '../kubeadm-files/layout.ts';
import { releases } from '../kubeadm-files/versions.ts';
import { staticPodOnly } from '../processes/process.ts';
import { type DataDirectory, idFile } from './data-directory.ts';
import type { Endpoints } from './endpoints.ts';
import { dialFromNode } from './etcd-listener.ts';
import { CommandLine } from './flags/command-line.ts';
import { readSettings } from './flags/index.ts';
import type { Settings, StartContext } from './flags/settings.ts';
import type { NodeSupervisor } from './supervisor.ts';

interface Context {
  env: Env;
  config: ClusterConfig;
  layout: Omit<StartContext, 'host' | 'clock'>;
  supervisor: NodeSupervisor;
  endpoints: Endpoints;
  files(): NodeFiles;
}

type Log = (level: 'info' | 'error', message: string) => void;

/** Draining needs a timeout, because a leader cannot release its Lease while the API server is down. */
const drainTimeoutMs = 2000;

const newIdLength = 16;
const maxIdLength = 64;

/** The image's tag, such as ":v1.36.0". */
const imageVersion = /:(?<version>v1\.\d+\.\d+)/;

/** etcd is live without a leader, but not ready. Its client API is not served on this port. */
const etcdHealthPaths: Record<string, string> = { '/livez': '/version', '/readyz': '/health', '/health': '/health' };

export function componentPrograms(context: Context): NonNullable<Addon['programs']> {
  const entries = components.map((component) => {
    const program = (_: Env, host: ContainerHost) => startProgram(context, component, host);
    return [component, { images: [componentImages[component]], load: async () => program }];
  });
  return Object.fromEntries(entries);
}

async function startProgram(context: Context, component: Component, host: ContainerHost): Promise<void> {
  // The program is also called for `kubectl exec`, and only then can it print.
  const isExec = Boolean(host.print);
  if (isExec && component === 'etcd') return execEtcdctl(context, host);
  if (isExec) throw new Error(`${component} cannot be run with exec in Drydock`);

  // Not awaited: the container is running while the program retries a wrong address.
  run(context, component, host).catch((error: Error) => {
    if (host.signal.aborted) return;
    host.log(error.message);
    host.exit(1);
    // Reports the component as stopped now. Otherwise it would count as starting until the node's boot times out.
    void context.supervisor.endBoot(component);
  });
}

async function execEtcdctl({ env, config, files }: Context, host: ContainerHost): Promise<void> {
  const { runInContainer } = await loadModule(() => import('../../kubernetes/etcdctl/container.ts'));
  await runInContainer(host, files(), {
    clock: env.clock,
    image: componentImages.etcd,
    membership: { members: controlPlaneNodes(config), local: host.pod.nodeName },
    dial: dialFromNode(env, config, files()),
  });
}

/** Undefined if there is no audit log to write. */
async function openAuditWriter(context: Context, host: ContainerHost, { options }: Settings[Component]) {
  if (!('audit' in options) || !options.audit) return undefined;
  const { openAuditLog } = await loadModule(() => import('./audit-log.ts'));
  return openAuditLog(host, context.files(), options.audit);
}

async function run(context: Context, component: Component, host: ContainerHost): Promise<void> {
  const { env, supervisor } = context;
  // The kubelet appends the node's name to that of a static pod.
  if (!host.pod.name.endsWith(`-${env.name}`)) throw staticPodOnly(component);
  checkExecutable(component, host);
  const settings = await settingsOf(context, component, host);

  await proxyPort(context, component, host, settings.health);
  // Only etcd has a data directory, and only the API server an audit log.
  const dataDir = 'dataDir' in settings ? settings.dataDir : undefined;
  const dataDirectory = dataDir === undefined ? undefined : await readDataDirectory(context, host, dataDir);
  const writeAudit = await openAuditWriter(context, host, settings);
  if (host.signal.aborted) return;

  const log = logOf(env, component, host);
  if (dataDir === undefined) log('info', `Starting ${component}`);
  else log('info', `Starting ${component} with the data directory ${dataDir}`);
  const runId = await supervisor.start(component, { settings: { [component]: settings }, dataDirectory });
  onAbort(host.signal, () => void supervisor.kill(runId));
  host.onTerminate(async () => {
    log('info', 'Received SIGTERM, shutting down');
    await Promise.race([supervisor.drain(runId), sleep(env.clock, drainTimeoutMs)]);
  });

  // Copies the process's output until it exits.
  while (true) {
    const { lines, exitCode } = await supervisor.read(runId);
    if (host.signal.aborted) return;
    for (const { severity, message } of lines) {
      if (severity !== 'audit') log(severity, message);
      else if (writeAudit) await writeAudit(message);
    }
    if (exitCode !== undefined) return host.exit(exitCode);
  }
}

/**
 * Hollow nodes start an image's program whatever the command is, so a misspelt one has to fail here. If the manifest
 * has no command, a hollow node passes the image ("…/kube-scheduler:TAG"), and a Linux node its entrypoint, which is
 * the placeholder "…/hosted-program".
 */
function checkExecutable(component: Component, { command: [executable = ''] }: ContainerHost): void {
  const knownExecutable = new RegExp(`(^|/)(${component}|hosted-program)(:|$)`);
  if (!knownExecutable.test(executable)) throw new Error(`exec: "${executable}": executable file not found in $PATH`);
}

/** The settings from the container's flags and its image's tag. Rejects if the flags are invalid. */
async function settingsOf({ env, layout }: Context, component: Component, host: ContainerHost) {
  const settings = await readSettings(component, host.command.slice(1), { ...layout, host, clock: env.clock });
  const version = imageVersion.exec(host.image ?? '')?.groups?.['version'];
  if (version && !releases.includes(version)) {
    host.log(klog(env.clock, 'W', component, `Drydock has no version ${version}. Every version runs the same code`));
  }
  if (component === 'kube-apiserver' && version) Object.assign(settings.options, { version });
  return settings;
}

/** Writes to the container's log in the component's format: JSON for etcd, and klog for the others. */
function logOf({ clock }: Env, component: Component, host: ContainerHost): Log {
  if (component === 'etcd')
    return (level, msg) => host.log(JSON.stringify({ level, ts: formatMicroTime(clock.now()), msg }));
  return (level, message) => host.log(klog(clock, level === 'info' ? 'I' : 'E', component, message));
}

/** The certificate that the flags name, or else a self-signed one. */
async function servingKeyPair({ clock }: Env, component: Component, host: ContainerHost) {
  const flags = new CommandLine(component, host.command.slice(1));
  const paths = [flags.string('tls-cert-file'), flags.string('tls-private-key-file')];
  const [cert, key] = await Promise.all(paths.map((path) => path && host.read(path)));
  if (cert && key) return { cert, key };
  const own = await withCrypto(() => selfSigned(clock.now(), 'localhost', ['localhost'], ['127.0.0.1']));
  return { cert: own.certificate, key: own.key };
}

/**
 * Listens on the container's port, and forwards each request to the component's process. That is not on the node's
 * network, but on the one between the cluster's processes, under a name such as "kube-scheduler-1".
 */
async function proxyPort(
  { env, layout, endpoints }: Context,
  component: Component,
  host: ContainerHost,
  { address, port }: Settings[Component]['health'],
): Promise<void> {
  const replica = layout.controlPlanes.findIndex(({ name }) => name === env.name) + 1;
  // Of the processes, only the API server listens on the port of its flags (processes/kube-apiserver.ts).
  const ports = { etcd: 2379, 'kube-apiserver': port, 'kube-controller-manager': 10257, 'kube-scheduler': 10259 };
  const origin = `http://${component}-${replica}:${ports[component]}`;

  await endpoints.serve(host, {
    // The wildcard would include the API server's virtual address, where every node already listens.
    addresses: address === '0.0.0.0' ? ['127.0.0.1', layout.node.ip] : [address],
    port,
    keyPair: component === 'etcd' ? undefined : () => servingKeyPair(env, component, host),
    async handle(target, init) {
      const withoutQuery = target.replace(/\?.*/, '');
      const path = component === 'etcd' ? etcdHealthPaths[withoutQuery] : target;
      if (!target.startsWith('/') || !path) return textResponse(404, '404 page not found');
      return env.network.fetch(origin + path, init);
    },
  });
}

/**
 * Reads etcd's data directory, and gives it an ID if it has none. Outside a volume, the directory lasts only as long
 * as the container, so it gets a new ID at each start.
 */
async function readDataDirectory({ env, files }: Context, host: ContainerHost, path: string): Promise<DataDirectory> {
  const segments = path.split('/').filter((segment) => segment && segment !== '.');
  const directory = host.nodePath?.(`/${segments.join('/')}`);
  const newId = randomHex(env.random, newIdLength);
  if (!directory) return { id: newId };
  const pathOf = (file: string) => `${directory}/${file}`.replace(/\/+/g, '/');
  const read = async (file: string) => new TextDecoder().decode(await files().read(pathOf(file)));
  const id = (await read(idFile)).trim().slice(0, maxIdLength);
  if (!id) await files().write(pathOf(idFile), `${newId}\n`, 0o600);
  return { id: id || newId, snapshot: (await read('member/snap/db')) || undefined };
}
