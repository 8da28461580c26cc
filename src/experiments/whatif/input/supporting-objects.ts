// Selects what the simulation needs besides the workloads and Services, and adds what the input leaves out.

import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { type Assumption, keyOf } from '../scenario.ts';
import {
  dependenciesOf,
  dependencyName,
  mergeDependencies,
  namespaceObject,
  placeholderFor,
  withoutValues,
} from './dependencies.ts';
import { configuresExtenders, isSchedulerConfig } from './scheduler-config.ts';
import { hasKind, nameOf, objectKey } from './workloads.ts';

const initialNamespaces = ['default', 'kube-system', 'kube-public', 'kube-node-lease'];

export interface Support {
  objects: KubeObject[];
  /** To be created last before the workloads, so that they limit pods but reject nothing else. */
  policies: KubeObject[];
  assumptions: Assumption[];
}

export function supportingObjects(input: readonly KubeObject[], workloads: readonly KubeObject[]): Support {
  const namespaces = new Set(workloads.map(({ metadata }) => metadata.namespace ?? 'default'));
  const dependencies = mergeDependencies(workloads.flatMap(dependenciesOf));
  const needed = new Set(dependencies.map(keyOf));
  const present = new Set(input.map(objectKey));

  const objects: KubeObject[] = [];
  const policies: KubeObject[] = [];
  for (const object of input) {
    const { name = '', namespace } = object.metadata;
    const key = objectKey(object);
    if (isSchedulerConfig(object) && !configuresExtenders(object)) objects.push(object);
    else if (namespace && !namespaces.has(namespace)) continue;
    else if (hasKind(object, 'LimitRange', 'ResourceQuota', 'PodDisruptionBudget')) policies.push(object);
    else if (hasKind(object, 'ConfigMap', 'Secret') && needed.has(key)) objects.push(withoutValues(object));
    else if (hasKind(object, 'ServiceAccount', 'RuntimeClass') && needed.has(key)) objects.push(object);
    else if (hasKind(object, 'PriorityClass') && !name.startsWith('system-')) objects.push(object);
    else if (hasKind(object, 'StorageClass', 'PersistentVolume', 'PersistentVolumeClaim')) objects.push(object);
    else if (hasKind(object, 'Namespace') && namespaces.has(name)) objects.push(object);
  }

  const isMissing = (name: string) =>
    !initialNamespaces.includes(name) && !present.has(objectKey(namespaceObject(name)));
  objects.push(...[...namespaces].filter(isMissing).map(namespaceObject));
  objects.push(...dependencies.filter((dependency) => !present.has(keyOf(dependency))).map(placeholderFor));

  const assumptions = workloads.flatMap((workload) =>
    dependenciesOf(workload)
      .filter((dependency) => !present.has(keyOf(dependency)))
      .map(
        (each): Assumption => ({
          object: nameOf(workload),
          type: 'dependencyExists',
          dependency: dependencyName(each),
        }),
      ),
  );
  return { objects, policies, assumptions };
}
