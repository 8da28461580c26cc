// /usr/bin/kubelet: checks its flags, configuration, credentials and runtime, then starts the kubelet.

import { messageOf, wrapError } from '../../base/lib/errors.ts';
import type { Authority } from '../../kubernetes/controllers/certificates/authority.ts';
import { readTextFile } from '../../kubernetes/cri/node-files.ts';
import type { KubeletOptions, Log } from '../../kubernetes/kubelet/config.ts';
import { loadConfiguration, optionsOf } from '../../kubernetes/kubelet/service/configuration.ts';
import { isRuntimeEndpoint, runtimeEndpoint, runtimeValidationError } from '../../kubernetes/kubelet/service/files.ts';
import { configurationFlags, parseFlags, parsePairs } from '../../kubernetes/kubelet/service/flags.ts';
import { installedVersion } from '../kubeadm-files/versions.ts';
import { connect } from './kubelet-credentials.ts';
import type { MainProcess, ServiceHost } from './node-services.ts';

const effectiveFlags = [
  'bootstrap-kubeconfig',
  'config',
  'config-dir',
  'kubeconfig',
  'node-labels',
  ...Object.keys(configurationFlags),
];

export async function runKubelet(
  host: ServiceHost,
  authority: Authority,
  pid: number,
  args: string[],
): Promise<MainProcess | undefined> {
  const log = host.journal.klog('kubelet', pid);
  try {
    return await host.startKubelet(pid, await loadOptions(host, authority, parseFlags(args), log));
  } catch (error) {
    log('E', 'run.go', 'command failed', { err: messageOf(error) });
    return undefined;
  }
}

async function loadOptions(
  host: ServiceHost,
  authority: Authority,
  flags: ReadonlyMap<string, string>,
  log: Log,
): Promise<Partial<KubeletOptions>> {
  const { files, socket } = host;
  for (const name of flags.keys())
    if (!effectiveFlags.includes(name)) log('W', 'server.go', 'Flag has no effect in Drydock', { flag: `--${name}` });
  const configuration = await loadConfiguration(files, flags, log);
  const options = optionsOf(configuration, await host.options.os.info());

  const clientCa = configuration.authentication?.x509?.clientCAFile;
  if (clientCa) {
    const fail = wrapError(`failed to construct kubelet dependencies: unable to load client CA file ${clientCa}`);
    const pem = await readTextFile(files, clientCa).catch(fail);
    if (!pem.includes('-----BEGIN CERTIFICATE-----')) fail('data does not contain any valid RSA or ECDSA certificates');
  }
  const fail = wrapError('failed to run Kubelet');
  const connection = await connect(host, authority, flags, log).catch(fail);
  const endpoint = configuration.containerRuntimeEndpoint || runtimeEndpoint;
  if (!socket.isOpen || !isRuntimeEndpoint(endpoint)) fail(runtimeValidationError(endpoint));

  const nodeLabels = { ...host.options.nodeLabels, ...parsePairs(flags.get('node-labels') ?? '') };
  const version = await installedVersion(files, host.plan.config, 'kubelet');
  return { ...options, ...connection, nodeLabels, version };
}
