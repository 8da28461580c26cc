// Detects a Helm hook that needs an object which Helm creates only after the hook has finished.

import type { Job, Pod } from '../../../kubernetes/api/generated/types.ts';
import { type Cause, defineCauses } from '../../causes/cause.ts';
import { type ClusterReader, find, type KubeObject, ownersOf } from '../../cluster-reader.ts';
import { code, type ObjectKey } from '../../explanation.ts';
import { field, locatedAt, record } from '../../observation.ts';
import { howRead } from '../configuration.ts';
import { releaseCommand, releasesIn } from './release.ts';

function needs(pod: Pod, kind: string, name: string): boolean {
  const { containers, initContainers = [], serviceAccountName, volumes = [] } = pod.spec;
  if (kind === 'ConfigMap' || kind === 'Secret') return howRead(pod, kind, name) !== undefined;
  if (kind === 'ServiceAccount') return serviceAccountName === name;
  if (kind === 'PersistentVolumeClaim') return volumes.some((each) => each.persistentVolumeClaim?.claimName === name);
  const words = [...containers, ...initContainers].flatMap(({ command, args, env = [] }) =>
    `${command} ${args} ${env.map(({ value }) => value)}`.split(/[^\w-]/),
  );
  return kind === 'Service' && words.includes(name);
}

const preHookEvent = /pre-(?:install|upgrade)/;
const manifestKind = /^kind: *"?(\w+)/m;
const manifestName = /^metadata:.*?[\s{]name: *["']?([\w.-]+)/ms;

type HookOrder = { object: ObjectKey; event: string; release: string; needed: ObjectKey };

const hookCauses = defineCauses({
  hookNeedsLaterObject({ object: hook, event, release, needed: { kind, name } }: HookOrder) {
    const earlier = `make the ${kind} a ${event} hook with a lower helm.sh/hook-weight`;
    const later = `make the ${hook.kind} a ${event.replace('pre', 'post')} hook`;
    const options = kind === 'Service' ? later : `${later}, or ${earlier}`;
    const repeat = event === 'pre-install' ? 'uninstall the release and install it' : 'upgrade';
    return {
      text: `The ${hook.kind} is a ${event} hook of the Helm release ${code(release)}, and Helm creates the chart's ${kind} ${code(name)} only after this hook has finished.`,
      advice: `In the chart, ${options}. Then ${repeat} again. Do not create the ${kind} yourself: Helm refuses to take it over.`,
    };
  },
});

export async function hookOrder(reader: ClusterReader, object: KubeObject): Promise<Cause | undefined> {
  if (object.kind !== 'Job' && object.kind !== 'Pod') return undefined;
  const hook = (await ownersOf(reader, object)).at(-1) ?? object;
  const { name: hookName, namespace, annotations } = hook.metadata;
  const event = preHookEvent.exec(annotations?.['helm.sh/hook'] ?? '')?.[0];
  if (!event) return undefined;
  const pod = (object.kind === 'Job' ? (object as Job).spec.template : object) as Pod;
  for (const stored of await releasesIn(reader, namespace)) {
    const { name: release, hooks, manifest = '' } = stored;
    const own = hooks?.find(({ kind, name }) => kind === hook.kind && name === hookName);
    if (!own) continue;
    const ordinary = manifest.split(/^---/m).map((text) => ({
      kind: manifestKind.exec(text)?.[1] ?? '',
      name: manifestName.exec(text)?.[1] ?? '',
    }));
    const laterHooks = (hooks ?? []).filter(({ weight = 0 }) => weight >= (own.weight ?? 0));
    for (const { kind, name } of [...ordinary, ...laterHooks]) {
      const needed = { kind, namespace, name };
      if (!needs(pod, kind, name) || (await find(reader, needed))) continue;
      const location = locatedAt(
        field(hook, 'metadata.annotations[helm.sh/hook]', annotations?.['helm.sh/hook']),
        record(needed, 'It is in the chart, but does not exist.', releaseCommand('all', stored)),
      );
      return hookCauses.hookNeedsLaterObject({ ...location, event, release, needed });
    }
  }
  return undefined;
}
