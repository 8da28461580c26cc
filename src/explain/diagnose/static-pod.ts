// Why a control-plane component's static pod is not running. It reads the node itself, so it needs no API server.

import type { Pod } from '../../api/generated/types.ts';
import { parseYaml } from '../../api/serializer/yaml-text.ts';
import { messageOf } from '../../lib/errors.ts';
import type { Process, StaticPodHost } from '../cluster-reader.ts';
import type { Explanation } from '../explanation.ts';
import { explainRemoval } from './node.ts';

type Cause = Pick<Explanation, 'sentence' | 'fix'>;

const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const maxQuoteLength = 300;
const code = (text: string) => `\`${text.trim().replaceAll('`', "'").slice(0, maxQuoteLength)}\``;

const klogHeader = /^[IWEF]\d{4} .*?\] /;
const etcdLogEntry = /^\{"level".*,"msg":"(.*)"\}\s*$/;
const pathInFlag = /=(\/.+)/;

/** Without klog's header or etcd's JSON fields. */
async function lastLogLine({ runtime }: StaticPodHost, id: string): Promise<string> {
  for await (const { content } of runtime.logs(id, { tailLines: 1 })) {
    return decode(content).replace(klogHeader, '').replace(etcdLogEntry, '$1');
  }
  return '';
}

export async function inspectStaticPod(host: StaticPodHost, component: string): Promise<Cause> {
  const path = `/etc/kubernetes/manifests/${component}.yaml`;
  const fix = { text: "Read the kubelet's log.", command: `ssh ${host.name} journalctl -u kubelet -n 20` };
  const manifest = await host.files.read(path);
  if (!manifest) {
    return {
      sentence: `The static pod manifest ${code(path)} is missing on ${host.name}.`,
      fix: {
        text: 'Put the file back, and the kubelet starts the pod again.',
        command: `ssh ${host.name} ls /etc/kubernetes/manifests`,
      },
    };
  }

  let pod: Partial<Pod> | undefined;
  try {
    pod = parseYaml(decode(manifest))[0]?.value as typeof pod;
  } catch (error) {
    return { sentence: `${code(path)} on ${host.name} is not valid YAML: ${code(messageOf(error))}.`, fix };
  }
  const [latest] = (await host.runtime.listContainers())
    .filter(({ labels }) => labels['io.kubernetes.pod.name'] === `${pod?.metadata?.name}-${host.name}`)
    .sort((a, b) => b.createdAt - a.createdAt);
  if (!latest) return { sentence: `The kubelet on ${host.name} has not started a container from ${code(path)}.`, fix };

  const { id, state, exitCode, message } = latest;
  const line = (await lastLogLine(host, id)) || message;
  const outcome = state === 'exited' ? `exited with code ${exitCode}` : 'has not finished starting';
  let sentence = `The ${component} container on ${host.name} ${outcome}.`;
  if (line) sentence += ` Last message: ${code(line)}`;

  const { command = [], volumeMounts = [] } = pod?.spec?.containers?.[0] ?? {};
  const file = command.map((flag) => pathInFlag.exec(flag)?.[1]).find((value) => value && line.includes(value));
  const isMounted = (each: string) => volumeMounts.some(({ mountPath }) => each.startsWith(mountPath));
  if (file && !isMounted(file) && (await host.files.read(file))) {
    return {
      sentence: `${sentence} The file ${code(file)} exists on the node, but is not mounted in the container.`,
      fix: { text: `Add a hostPath volume and a volumeMount for it to ${code(path)} on ${host.name}.` },
    };
  }
  return {
    sentence,
    fix: {
      text: `The kubelet restarts it after each exit. If it keeps failing, check its log and ${code(path)}.`,
      command: `ssh ${host.name} crictl logs ${id}`,
    },
  };
}

export async function explainStaticPod(
  host: StaticPodHost,
  process: Process,
  processes: readonly Process[],
): Promise<Cause> {
  const { name } = host;
  const { role } = process;
  const state = processes.find((each) => each.name === name)?.state;
  if (process.state === 'absent') {
    const text = 'Log in, and run `kubeadm init`, one of its phases, or `kubeadm join --control-plane`.';
    return { sentence: `kubeadm has not set up ${role} on ${name}.`, fix: { text, command: `ssh ${name}` } };
  }
  if (state === 'starting') return { sentence: `Node ${name} is starting.` };
  if (state !== 'running') return { sentence: `Node ${name} is down.`, fix: { text: 'Start the node.', start: name } };
  const removal = explainRemoval(name, process, processes);
  if (removal) return removal;
  return inspectStaticPod(host, role).catch((error) => ({
    sentence: `Node ${name} cannot be inspected: ${code(messageOf(error))}.`,
  }));
}
