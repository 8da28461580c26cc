// A container's status describes its last attempt. These checks find what has changed since, so that a fix that is
// already in place is not advised again.

import { emulationName } from '../../../api/emulation.ts';
import type { Container, Node, Pod } from '../../../api/generated/types.ts';
import { localhostPortOf } from '../../../api/localhost-service.ts';
import { fileAccess, type SourceLine } from '../../../cri/inspection.ts';
import { basename } from '../../../files/path.ts';
import { elapsedSince } from '../../../lib/async/date-steps.ts';
import { explainAddons } from '../../addons/registry.ts';
import {
  type ClusterReader,
  eventsAbout,
  find,
  inspectContainer,
  type KubeObject,
  keyOf,
  timeOfEvent,
} from '../../cluster-reader.ts';
import { code, type Explanation, type Finding, formatDuration } from '../../explanation.ts';
import { type ConfigurationUse, changedAt, howRead } from '../configuration.ts';
import { restartPods, retryNow } from '../workloads/pod-replacement.ts';
import { titleOf } from '../workloads/pod-template.ts';
import { changedImage, familiarName, isRebuilt, localImage } from './changed-images.ts';
import { argvOf } from './command-line.ts';
import type { ContainerOf } from './container.ts';
import { logLength, readLog } from './log-lines.ts';
import { sourceLines } from './program.ts';

/** The uses that a running container never sees updated. */
const fixedAtStart: ConfigurationUse[] = ['env', 'subPath'];
const initialBackoffMs = 10_000;
const maxBackoffMs = 300_000;

/** The first ConfigMap or Secret that the container uses in one of these ways, and that changed after `since`. */
async function changedSource(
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
const reloadMessage = /re-?load|reconfigur|SIGHUP|loading (?:of )?config/i;
const lookupError = /resolve|not found|ENOTFOUND|EAI_AGAIN|bad address|not known|translate host|no such host/i;

/** Whether the program is known to read these mounted files only when it starts. Many read them for each request. */
async function readsOnce(reader: ClusterReader, pod: Pod, spec: Container, source: KubeObject & { data?: object }) {
  const { argv = argvOf(spec) } = (await inspectContainer(reader, pod, spec.name)) ?? {};
  const command = argv.join(' ');
  const files = Object.keys(source.data ?? {});
  if (reloadingCommand.test(command)) return false;
  if (servers.test(command)) return files.some((file) => serverConfigFile.test(file));
  if (!scriptRunner.test(command)) return false;

  const lines = await sourceLines(reader, pod, spec);
  if (lines.some(({ text }) => reloadOption.test(text))) return false;
  const isOwnSource = lines.some(({ path }) => files.includes(basename(path)));
  if (isOwnSource && files.length === 1) return true;

  const reads = lines.filter(({ text }) => fileAccess.test(text));
  const topLevelWithBlocks = reads.filter(({ nested, text }) => !nested && text.startsWith('with '));
  const isAtStartup = ({ text, nested, path, number }: SourceLine) => {
    if (!nested) return !deferredCode.test(text);
    return topLevelWithBlocks.some((block) => block.path === path && block.number === number - 1);
  };
  return reads.length > 0 && reads.every(isAtStartup);
}

/** Whether the log reaches back to `since`, and reports no reload after it. */
async function loggedNoReload(reader: ClusterReader, pod: Pod, spec: Container, since: number) {
  const lines = await readLog(reader, pod, spec.name);
  if (!lines) return false;
  const later = lines.filter(({ time = Infinity }) => time > since);
  const reachesBack = later.length < logLength / 2;
  return reachesBack && !later.some(({ text }) => reloadMessage.test(text));
}

/** A finding if a container does not or probably does not have the current values, and otherwise a sentence. */
export async function changedConfiguration(reader: ClusterReader, pod: Pod): Promise<Finding | string | undefined> {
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
): Promise<Finding | string | undefined> {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const { state } = [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === spec.name) ?? {};
  const finishedInit = pod.spec.containers.includes(spec) ? undefined : state?.terminated;
  const started = Date.parse((state?.running ?? finishedInit)?.startedAt ?? '');
  const hasStarted = started >= 0; // False for NaN.
  if (!hasStarted) return undefined;
  const source = await changedSource(reader, { pod, spec }, started, uses);
  if (!source) return undefined;

  const how = howRead(pod, source.kind, source.metadata.name, [spec]);
  const changed = `The ${titleOf(source)} changed after the container ${code(spec.name)} of ${pod.metadata.name} started.`;
  const fix = await restartPods(reader, [pod]);
  if (finishedInit) {
    return { text: `${changed} An init container runs only once, so its results have the old values.`, fix };
  }
  if (how !== 'files') {
    const once = how === 'env' ? 'Environment variables are' : 'A file mounted by subPath is';
    return { text: `${changed} ${once} never updated, so any changed values have not reached it.`, fix };
  }

  const isStale =
    (await readsOnce(reader, pod, spec, source)) && (await loggedNoReload(reader, pod, spec, changedAt(source)));
  if (isStale) {
    return {
      text: `${changed} Mounted files are updated within a minute, but this program probably read them only at startup, and it has logged no reload.`,
      fix,
      unapplied: false,
    };
  }

  const command = fix.command ? `: ${code(fix.command)}` : '';
  return `${changed} Mounted files are updated within a minute, but a program that reads them only at startup keeps the old values until it restarts${command}.`;
}

const pullDenied = /(?:no basic auth credentials|401 Unauthorized)$/;
const pullFailureReason = /^(?:ErrImage|ImagePull)/;
const pullBackoff = /^Back-off pulling image "(?<image>[^"]+)"/;

async function changeSincePull(reader: ClusterReader, of: ContainerOf): Promise<string | undefined> {
  const { pod, spec, status } = of;
  if (pod.spec.volumes?.some(({ image }) => image)) return undefined;
  const image = familiarName(spec.image ?? '');
  const message = status.state?.waiting?.message ?? '';
  const failed = pullBackoff.exec(message)?.groups?.image;
  if (failed && familiarName(failed) !== image) return `its image is now ${code(spec.image ?? '')}`;

  const isLocal = !localhostPortOf(image) && (await localImage(reader, pod, image)) !== undefined;
  const isWrongPlatform = message.includes('platform') || message.includes(emulationName);
  if (isLocal && !isWrongPlatform) return `${code(spec.image ?? '')} has been built or loaded since`;
  const node = await find<Node>(reader, { kind: 'Node', name: pod.spec.nodeName ?? '' });
  const isPresent = node?.status?.images?.some(({ names }) => names?.some((name) => familiarName(name) === image));
  // For a registry on localhost, the kubelet requires credentials even if another pod has pulled the image.
  const isDenied = localhostPortOf(image) && pullDenied.test(message);
  if (isPresent && !isDenied && spec.imagePullPolicy !== 'Always') return `${pod.spec.nodeName} has the image now`;

  const pull = (await eventsAbout(reader, pod)).find(({ reason }) => reason === 'Pulling');
  const secret = pull && (await changedSource(reader, of, timeOfEvent(pull), ['pull']));
  // Repeated Events are rate-limited, so a later pull may have none. After the longest back-off, one has happened.
  return secret && elapsedSince(changedAt(secret), reader.instant) < maxBackoffMs
    ? `the ${titleOf(secret)} has changed since`
    : undefined;
}

/** A Service that was created after a container started, and that its last log lines name. */
async function createdService(reader: ClusterReader, { pod, spec, status }: ContainerOf, since: number) {
  const previous = !status.state?.terminated;
  const lines = await reader.logTail(pod, spec.name, previous);
  const words = lines?.join(' ').split(/[^\w-]+/);
  return (await reader.list('Service', pod.metadata.namespace)).find(
    ({ metadata }) =>
      Date.parse(metadata.creationTimestamp ?? '') > since &&
      words?.includes(metadata.name) &&
      pod.metadata.labels?.['app'] !== metadata.name,
  )?.metadata.name;
}

/** Revises the diagnosis of a stuck container if its inputs have changed since the failure. */
export async function withChangedInputs(
  reader: ClusterReader,
  of: ContainerOf,
  why: Explanation,
): Promise<Explanation> {
  if (why.state !== 'stuck') return why;
  const { pod, status, who } = of;
  const { waiting, running, terminated = status.lastState?.terminated } = status.state ?? {};
  if (pullFailureReason.test(waiting?.reason ?? '')) {
    const change = await changeSincePull(reader, of);
    if (!change) return why;
    // The back-off doubles, so it is at most as long as all earlier ones together.
    const age = elapsedSince(Date.parse(pod.status?.startTime ?? ''), reader.instant);
    // The age is NaN if the pod has no start time.
    const upperBoundMs = age + initialBackoffMs || Infinity;
    const backoffMs = Math.min(upperBoundMs, maxBackoffMs);
    return {
      state: 'waiting',
      sentence: `${who} could not get its image, but ${change}. The kubelet retries within ${formatDuration(backoffMs)}.`,
      fix: await retryNow(reader, pod),
    };
  }
  if (waiting && !/^(?:CrashLoopBackOff|RunContainerError)$/.test(waiting.reason ?? '')) return why;

  const started = Date.parse((running ?? terminated)?.startedAt ?? '');
  const restartsSoon = async (change: string): Promise<Explanation> => ({
    state: 'waiting',
    sentence: `${why.sentence} ${change}`,
    fix: await retryNow(reader, pod),
  });
  const willRestart = !running && pod.spec.restartPolicy !== 'Never';
  if (willRestart && (await isRebuilt(reader, pod, of.spec))) {
    return restartsSoon('Its image has been rebuilt since; the next restart uses the new one.');
  }

  const image = await changedImage(reader, pod);
  if (image) {
    return {
      ...why,
      sentence: `${why.sentence} ${image.text}`,
      facts: [...(why.fix ? [`If it still fails afterwards: ${why.fix.text}`] : []), ...(why.facts ?? [])],
      fix: { ...image.fix, outsidePod: true },
    };
  }

  const hasStarted = started > 0; // False for NaN.
  if (!hasStarted || (!running && !willRestart)) return why;
  if (willRestart && lookupError.test(why.sentence)) {
    const service = await createdService(reader, of, started);
    if (service) return restartsSoon(`The Service ${code(service)} did not exist then, but it does now.`);
  }

  const source = await changedSource(reader, of, started, running ? fixedAtStart : [...fixedAtStart, 'files']);
  if (!source) return why;
  const changed = `The ${titleOf(source)} has changed since the container started`;
  if (!running) return restartsSoon(`${changed}; the next restart uses the new values.`);
  return {
    state: 'stuck',
    sentence: `${why.sentence} ${changed}, and it still has the old values.`,
    facts: why.fix ? [`If it still fails after a restart: ${why.fix.text}`] : [],
    fix: await restartPods(reader, [pod]),
    about: keyOf(source),
  };
}
