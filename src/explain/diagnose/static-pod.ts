// Why a control-plane component's static pod is not running. It reads the node itself, so it needs no API server.

import { messageOf } from '../../base/lib/errors.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { parseYaml } from '../../kubernetes/api/serializer/yaml-text.ts';
import { type Cause, causedBy } from '../causes/cause.ts';
import type { ClusterReader, Process, StaticPodHost } from '../cluster-reader.ts';
import { record } from '../observation.ts';
import { controlPlaneCauses as causes, manifestOf } from './control-plane-causes.ts';
import { explainRemoval } from './node.ts';
import { stoppedServices } from './node-services.ts';
import { processStates } from './process-states.ts';

const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

const klogHeader = /^[IWEF]\d{4} .*?\] /;
const etcdLogEntry = /^\{"level".*,"msg":"(.*)"\}\s*$/;
const pathInFlag = /=(\/.+)/;

const shownLines = 5;

async function lastLogLines({ runtime }: StaticPodHost, id: string): Promise<string[]> {
  let text = '';
  for await (const { content } of runtime.logs(id, { tailLines: shownLines })) text += `${decode(content)}\n`;
  return text.split('\n').filter((line) => line.trim());
}

/** Without klog's header or etcd's JSON fields. */
const messageIn = (line: string) => line.replace(klogHeader, '').replace(etcdLogEntry, '$1');

const placeOf = (node: string, component: string) => ({
  node,
  component,
  object: { kind: 'Node', name: node },
  instance: component,
});

export async function inspectStaticPod(host: StaticPodHost, component: string): Promise<Cause> {
  const place = placeOf(host.name, component);
  const seen = (text: string, command: string) => record(place.object, text, `ssh ${host.name} ${command}`);
  const path = manifestOf(component);
  const manifest = await host.files.read(path);
  if (!manifest) {
    const evidence = [seen(`${path}: No such file or directory`, 'ls /etc/kubernetes/manifests')];
    return causes.staticManifestMissing({ ...place, evidence });
  }

  let pod: Partial<Pod> | undefined;
  try {
    pod = parseYaml(decode(manifest))[0]?.value as typeof pod;
  } catch (thrown) {
    const error = messageOf(thrown);
    return causes.staticManifestInvalid({ ...place, error, evidence: [seen(`${path}: ${error}`, `cat ${path}`)] });
  }
  const podName = `${pod?.metadata?.name}-${host.name}`;
  const [latest] = (await host.runtime.listContainers())
    .filter(({ labels }) => labels['io.kubernetes.pod.name'] === podName)
    .sort((a, b) => b.createdAt - a.createdAt);
  if (!latest) {
    const evidence = [seen(`The runtime has no container of the pod ${podName}.`, 'crictl ps -a')];
    return causes.staticPodNotStarted({ ...place, evidence });
  }

  const { id, state, exitCode, message } = latest;
  const lines = await lastLogLines(host, id);
  const lastMessage = messageIn(lines.at(-1) ?? '') || message;
  const end = { ...place, lastMessage, exitCode: state === 'exited' ? exitCode : undefined };
  const heading = `The ${component} container is ${state}. Its last log lines:`;
  const log = seen([heading, ...lines].join('\n'), `crictl logs ${id}`);

  const { command = [], volumeMounts = [] } = pod?.spec?.containers?.[0] ?? {};
  const file = command.map((flag) => pathInFlag.exec(flag)?.[1]).find((value) => value && lastMessage.includes(value));
  const mountPaths = volumeMounts.map(({ mountPath }) => mountPath);
  if (file && !mountPaths.some((each) => file.startsWith(each)) && (await host.files.read(file))) {
    const mounts = seen(`${path} mounts: ${mountPaths.join(', ') || 'nothing'}`, `cat ${path}`);
    return causes.staticPodLacksMount({ ...end, file, evidence: [log, mounts] });
  }
  return causes.staticPodEnded({ ...end, containerId: id, evidence: [log] });
}

/** Adds a service without which the node starts no static pod, if one does not run. */
export async function withStoppedService(reader: ClusterReader, { name }: StaticPodHost, cause: Cause): Promise<Cause> {
  const report = await reader.servicesOf?.(name);
  const [service] = report ? stoppedServices({ kind: 'Node', metadata: { name } }, report) : [];
  if (!service) return cause;
  const blocked = causes.staticPodsBlocked({ node: name, because: service });
  return causedBy({ ...cause, isAdviceWithheld: true }, blocked);
}

export async function explainStaticPod(
  host: StaticPodHost,
  process: Process,
  processes: readonly Process[],
): Promise<Cause> {
  const machine = processes.find(({ name }) => name === host.name);
  const evidence = [processStates(machine ? [machine, process] : [process])];
  const fields = { ...placeOf(host.name, process.role), evidence };
  if (process.state === 'absent') return causes.componentNotSetUp(fields);
  if (machine?.state === 'starting') return causes.componentNodeStarting({ ...fields, transient: true });
  if (machine?.state !== 'running') return causes.componentNodeDown(fields);
  return (
    explainRemoval(host.name, process, processes) ??
    inspectStaticPod(host, process.role).catch((error) =>
      causes.componentNodeUnreadable({ ...fields, error: messageOf(error), relevance: 'incidental' }),
    )
  );
}
