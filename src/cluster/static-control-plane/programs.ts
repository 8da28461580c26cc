// The hosted programs of the four control-plane images. Each checks its flags, has the supervisor start its process,
// serves its port and relays its log until either of them ends.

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

/** Draining needs a timeout, because a leader cannot release its Lease while the API server is down. */
const drainTimeoutMs = 2000;

const newIdLength = 16;
const maxIdLength = 64;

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
  const isExec = Boolean(host.print);
  if (isExec && component === 'etcd') return execEtcdctl(context, host);
  if (isExec) throw new Error(`${component} cannot be run with exec in Drydock`);

  // Not awaited: the container is running while the program retries a wrong address.
  run(context, component, host).catch((error: Error) => {
    if (host.signal.aborted) return;
    host.log(error.message);
    host.exit(1);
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
  const { env, layout, supervisor } = context;
  if (!host.pod.name.endsWith(`-${env.name}`)) throw staticPodOnly(component);
  // Hollow nodes start an image's program whatever the command is.
  const [executable = '', ...args] = host.command;
  const knownExecutable = new RegExp(`(^|/)(${component}|hosted-program)(:|$)`);
  if (!knownExecutable.test(executable)) throw new Error(`exec: "${executable}": executable file not found in $PATH`);

  function log(level: 'info' | 'error', msg: string): void {
    if (component === 'etcd') host.log(JSON.stringify({ level, ts: formatMicroTime(env.clock.now()), msg }));
    else host.log(klog(env.clock, level === 'info' ? 'I' : 'E', component, msg));
  }

  const settings = await readSettings(component, args, { ...layout, host, clock: env.clock });
  const version = imageVersion.exec(host.image ?? '')?.groups?.['version'];
  if (version && !releases.includes(version)) {
    host.log(klog(env.clock, 'W', component, `Drydock has no version ${version}. Every version runs the same code`));
  }
  if (component === 'kube-apiserver' && version) Object.assign(settings.options, { version });

  await serve(context, component, host, settings.health);
  const dataDirectory = 'dataDir' in settings ? await readDataDirectory(context, host, settings.dataDir) : undefined;
  const writeAudit = await openAuditWriter(context, host, settings);
  if (host.signal.aborted) return;

  if ('dataDir' in settings) log('info', `Starting ${component} with the data directory ${settings.dataDir}`);
  else log('info', `Starting ${component}`);
  const id = await supervisor.start(component, { settings: { [component]: settings }, dataDirectory });
  onAbort(host.signal, () => void supervisor.kill(id));
  host.onTerminate(async () => {
    log('info', 'Received SIGTERM, shutting down');
    await Promise.race([supervisor.drain(id), sleep(env.clock, drainTimeoutMs)]);
  });

  while (true) {
    const { lines, exitCode } = await supervisor.read(id);
    if (host.signal.aborted) return;
    for (const { severity, message } of lines) {
      if (severity !== 'audit') log(severity, message);
      else if (writeAudit) await writeAudit(message);
    }
    if (exitCode !== undefined) return host.exit(exitCode);
  }
}

async function serve(
  { env, layout, endpoints }: Context,
  component: Component,
  host: ContainerHost,
  { address, port }: Settings[Component]['health'],
): Promise<void> {
  const replica = layout.controlPlanes.findIndex(({ name }) => name === env.name) + 1;
  const ports = { etcd: 2379, 'kube-apiserver': port, 'kube-controller-manager': 10257, 'kube-scheduler': 10259 };
  const origin = `http://${component}-${replica}:${ports[component]}`;

  async function keyPair() {
    const flags = new CommandLine(component, host.command.slice(1));
    const paths = [flags.string('tls-cert-file'), flags.string('tls-private-key-file')];
    const [cert, key] = await Promise.all(paths.map((path) => path && host.read(path)));
    if (cert && key) return { cert, key };
    const own = await withCrypto(() => selfSigned(env.clock.now(), 'localhost', ['localhost'], ['127.0.0.1']));
    return { cert: own.certificate, key: own.key };
  }

  await endpoints.serve(host, {
    // The wildcard would include the API server's virtual address, where every node already listens.
    addresses: address === '0.0.0.0' ? ['127.0.0.1', layout.node.ip] : [address],
    port,
    keyPair: component === 'etcd' ? undefined : keyPair,
    async handle(target, init) {
      const withoutQuery = target.replace(/\?.*/, '');
      const path = component === 'etcd' ? etcdHealthPaths[withoutQuery] : target;
      if (!target.startsWith('/') || !path) return textResponse(404, '404 page not found');
      return env.network.fetch(origin + path, init);
    },
  });
}

/** Gives the directory an ID if it has none. Outside a volume, it lasts only as long as the container. */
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
