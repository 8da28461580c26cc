// A container's status describes its last attempt. These checks find what has changed since, so that a fix that is
// already in place is not advised again.

import type { Node, Pod } from '../../../api/generated/types.ts';
import { localhostPortOf } from '../../../api/localhost-service.ts';
import { elapsedSince } from '../../../lib/async/date-steps.ts';
import { explainAddons } from '../../addons/registry.ts';
import { type ClusterReader, eventsAbout, find, keyOf, timeOfEvent } from '../../cluster-reader.ts';
import { code, type Explanation, type Finding } from '../../explanation.ts';
import { changedAt, howRead } from '../configuration.ts';
import { restartPods } from '../workloads/pod-replacement.ts';
import { titleOf } from '../workloads/pod-template.ts';
import type { ContainerOf } from './container.ts';

async function changedSource(
  reader: ClusterReader,
  { pod, spec }: Pick<ContainerOf, 'pod' | 'spec'>,
  since: number,
  uses: RegExp,
) {
  for (const kind of ['ConfigMap', 'Secret'] as const)
    for (const source of await reader.list(kind, pod.metadata.namespace))
      if (uses.test(howRead(pod, kind, source.metadata.name, [spec]) ?? '') && changedAt(source) > since)
        return { ...source, kind };
  return undefined;
}

/** A finding if a running container cannot have the current values, and a sentence if it has to reread a file. */
export async function changedConfiguration(reader: ClusterReader, pod: Pod): Promise<Finding | string | undefined> {
  const reloads = explainAddons.some((addon) => addon.reloadsFiles?.(pod));
  for (const uses of reloads ? [/env|subPath/] : [/env|subPath/, /files/])
    for (const spec of pod.spec.containers) {
      const { state } = pod.status?.containerStatuses?.find(({ name }) => name === spec.name) ?? {};
      const started = Date.parse(state?.running?.startedAt ?? '');
      const source = started >= 0 && (await changedSource(reader, { pod, spec }, started, uses));
      if (!source) continue;
      const how = howRead(pod, source.kind, source.metadata.name, [spec]);
      const changed = `The ${titleOf(source)} changed after the container ${code(spec.name)} of ${pod.metadata.name} started.`;
      const fix = await restartPods(reader, [pod]);
      if (how === 'files')
        return `${changed} Mounted files are updated within a minute, but a program that reads them only at startup keeps the old values until it restarts${fix.command ? `: ${code(fix.command)}` : ''}.`;
      const once = how === 'env' ? 'Environment variables are' : 'A file mounted by subPath is';
      return { text: `${changed} ${once} never updated, so any changed values have not reached it.`, fix };
    }
  return undefined;
}

const familiarName = (image: string) => image.replace(/^docker\.io\/(library\/)?/, '').replace(/:latest$/, '');

async function changeSincePull(reader: ClusterReader, of: ContainerOf): Promise<string | undefined> {
  const { pod, spec, status } = of;
  if (pod.spec.volumes?.some(({ image }) => image)) return undefined;
  const image = familiarName(spec.image ?? '');
  const message = status.state?.waiting?.message ?? '';
  const failed = /^Back-off pulling image "([^"]+)"/.exec(message)?.[1];
  if (failed && familiarName(failed) !== image) return `its image is now ${code(spec.image ?? '')}`;
  const node = await find<Node>(reader, { kind: 'Node', name: pod.spec.nodeName ?? '' });
  const isPresent = node?.status?.images?.some(({ names }) => names?.some((name) => familiarName(name) === image));
  // For a registry on localhost, the kubelet requires credentials even if another pod has pulled the image.
  const isDenied = localhostPortOf(image) && /(?:no basic auth credentials|401 Unauthorized)$/.test(message);
  if (isPresent && !isDenied && spec.imagePullPolicy !== 'Always') return `${pod.spec.nodeName} has the image now`;
  const pull = (await eventsAbout(reader, pod)).find(({ reason }) => reason === 'Pulling');
  const secret = pull && (await changedSource(reader, of, timeOfEvent(pull), /pull/));
  // Repeated Events are rate-limited, so this holds only for the longest back-off.
  return secret && elapsedSince(changedAt(secret), reader.instant) < 300_000
    ? `the ${titleOf(secret)} has changed since`
    : undefined;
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
  if (/^(?:ErrImage|ImagePull)/.test(waiting?.reason ?? '')) {
    const change = await changeSincePull(reader, of);
    if (!change) return why;
    return {
      state: 'waiting',
      sentence: `${who} could not get its image, but ${change}. The kubelet retries within five minutes.`,
    };
  }
  if (waiting && waiting.reason !== 'CrashLoopBackOff') return why;
  const started = Date.parse((running ?? terminated)?.startedAt ?? '');
  if (!(started > 0) || (!running && pod.spec.restartPolicy === 'Never')) return why;
  const source = await changedSource(reader, of, started, running ? /env|subPath/ : /env|subPath|files/);
  if (!source) return why;
  const changed = `${why.sentence} The ${titleOf(source)} has changed since the container started`;
  if (!running) return { state: 'waiting', sentence: `${changed}; the next restart uses the new values.` };
  return {
    state: 'stuck',
    sentence: `${changed}, and it still has the old values.`,
    facts: why.fix ? [`If it still fails after a restart: ${why.fix.text}`] : [],
    fix: await restartPods(reader, [pod]),
    about: keyOf(source),
  };
}
