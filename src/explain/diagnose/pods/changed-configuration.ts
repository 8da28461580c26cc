import { basename } from '../../../base/files/path.ts';
import type { Container, Pod } from '../../../kubernetes/api/generated/types.ts';
import { fileAccess, type SourceLine } from '../../../kubernetes/cri/inspection.ts';
import { explainAddons } from '../../addons/registry.ts';
import type { Cause } from '../../causes/cause.ts';
import { restartAdvice } from '../../causes/restart.ts';
import { type ClusterReader, inspectContainer, type KubeObject, keyOf } from '../../cluster-reader.ts';
import { code } from '../../explanation.ts';
import type { ChangeObservation } from '../../observation.ts';
import { locatedAt } from '../../observation.ts';
import { type ConfigurationUse, changedAt, howRead } from '../configuration.ts';
import { argvOf } from '../containers/command-line.ts';
import { sourceLines } from '../containers/program.ts';
import { restartPods } from '../workloads/pod-replacement.ts';
import { changeCauses, describeStaleConfiguration } from './change-causes.ts';
import type { ContainerOf } from './container.ts';
import { logLength, readLog } from './log-lines.ts';
import { podContainer } from './pod-container.ts';
import { statusField } from './pod-fields.ts';

/** The uses that a running container never sees updated. */
export const fixedAtStart: ConfigurationUse[] = ['env', 'subPath'];

/** Only the time of a change is known, and a Secret's values are never shown. */
export function dataChange(source: KubeObject): ChangeObservation {
  return { type: 'change', object: keyOf(source), path: 'data', time: changedAt(source) };
}

/** The first ConfigMap or Secret that the container uses in one of these ways, and that changed after `since`. */
export async function changedSource(
  reader: ClusterReader,
  { pod, spec }: Pick<ContainerOf, 'pod' | 'spec'>,
  since: number,
  uses: readonly ConfigurationUse[],
) {
  for (const kind of ['ConfigMap', 'Secret'] as const) {
    for (const source of await reader.list(kind, pod.metadata.namespace)) {
      const use = howRead(pod, kind, source.metadata.name, [spec]);
      if (use && uses.includes(use) && changedAt(source) > since) return { ...source, kind };
    }
  }
  return undefined;
}

const servers = /(?:^|[ /])(?:nginx|haproxy|redis-server|postgres|mysqld|mariadbd|mongod|prometheus)(?: |$)/;
const serverConfigFile = /\.(?:conf|cnf|cfg|template|crt|pem)$|^prometheus\.ya?ml$/;
const reloadingCommand = /\b(?:watch|reload|debug|nodemon|while|inotify\w*)\b/;
const scriptRunner = /\b(?:python[\d.]*|node|npm|flask|[gu]\w+corn)\b/;
const reloadOption = /(?:debug|reload)=True/;
const deferredCode = /=>|function|lambda|watch|static/;
const literalPath = /(?:\bopen|readFile(?:Sync)?)\(['"](?<path>[^'"]+)['"][,)]/;
const reloadMessage = /re-?load|reconfigur|SIGHUP|loading (?:of )?config/i;

/** Whether the program is known to read these mounted files only when it starts. Many read them for each request. */
async function readsOnce(reader: ClusterReader, pod: Pod, spec: Container, source: KubeObject & { data?: object }) {
  const { argv = argvOf(spec) } = (await inspectContainer(reader, pod, spec.name)) ?? {};
  const command = argv.join(' ');
  const files = Object.keys(source.data ?? {});
  if (reloadingCommand.test(command)) return false;
  if (servers.test(command)) return files.some((file) => serverConfigFile.test(file));
  if (!scriptRunner.test(command)) return false;

  const lines = await sourceLines(podContainer(reader, pod, spec));
  if (lines.some(({ text }) => reloadOption.test(text))) return false;
  const isOwnSource = lines.some(({ path }) => files.includes(basename(path)));
  if (isOwnSource && files.length === 1) return true;

  const reads = lines.filter(({ text }) => fileAccess.test(text));
  const topLevelWithBlocks = reads.filter(({ nested, text }) => !nested && text.startsWith('with '));
  const isAtStartup = ({ text, nested, path, number }: SourceLine) => {
    if (!nested) return !deferredCode.test(text);
    return topLevelWithBlocks.some((block) => block.path === path && block.number === number - 1);
  };
  const mayReadMount = ({ text }: SourceLine) => {
    const path = literalPath.exec(text)?.groups?.path;
    return !path || files.includes(basename(path));
  };
  return reads.some(mayReadMount) && reads.every(isAtStartup);
}

/** Whether the log reaches back to `since`, and reports no reload after it. */
async function loggedNoReload(reader: ClusterReader, pod: Pod, spec: Container, since: number) {
  const lines = await readLog(reader, pod, spec.name);
  if (!lines) return false;
  const later = lines.filter(({ time = Infinity }) => time > since);
  const reachesBack = later.length < logLength / 2;
  return reachesBack && !later.some(({ text }) => reloadMessage.test(text));
}

/** A finding if a container shows no sign of having the current values, and otherwise a sentence. */
export async function changedConfiguration(reader: ClusterReader, pod: Pod): Promise<Cause | string | undefined> {
  const reloads = explainAddons.some((addon) => addon.reloadsFiles?.(pod));
  const usesByPriority = [fixedAtStart];
  if (!reloads) usesByPriority.push(['files']);
  for (const uses of usesByPriority) {
    for (const spec of [...pod.spec.containers, ...(pod.spec.initContainers ?? [])]) {
      const change = await changeSinceStart(reader, pod, spec, uses);
      if (change) return change;
    }
  }
  return undefined;
}

async function changeSinceStart(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  uses: readonly ConfigurationUse[],
): Promise<Cause | string | undefined> {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const { state } = [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === spec.name) ?? {};
  const finishedInit = pod.spec.containers.includes(spec) ? undefined : state?.terminated;
  const started = Date.parse((state?.running ?? finishedInit)?.startedAt ?? '');
  const hasStarted = started >= 0; // False for NaN.
  if (!hasStarted) return undefined;
  const source = await changedSource(reader, { pod, spec }, started, uses);
  if (!source) return undefined;

  const use = finishedInit ? ('init' as const) : howRead(pod, source.kind, source.metadata.name, [spec])!;
  const restart = await restartPods(reader, [pod]);
  const { startedAt } = state?.running ?? finishedInit ?? {};
  const start = statusField({ pod, spec }, `state.${finishedInit ? 'terminated' : 'running'}.startedAt`, startedAt);
  const stale = {
    ...locatedAt(start),
    evidence: [dataChange(source), start],
    source: keyOf(source),
    name: spec.name,
    use,
    restart,
  };
  if (use !== 'files') return changeCauses.configurationUnapplied(stale);

  const isStale =
    (await readsOnce(reader, pod, spec, source)) && (await loggedNoReload(reader, pod, spec, changedAt(source)));
  if (isStale) return changeCauses.configurationUnapplied({ ...stale, unapplied: false });
  const { command } = restartAdvice(restart);
  return `${describeStaleConfiguration(stale)}${command ? `: ${code(command)}` : ''}.`;
}
