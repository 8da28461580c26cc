// Candidate edits for the objects around a workload: its budgets, quotas and webhooks, and the selectors of its Services.

import type { Edit } from '../../../explain/causes/edit.ts';
import { addQuantity, formatQuantity } from '../../../kubernetes/api/quantity.ts';
import { pathSteps } from '../../../tools/kubectl/advice/locate.ts';
import { asJson, at, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { CauseOf } from '../causes/cause.ts';
import { isWorkload, nameOf, objectKey } from '../input/workloads.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import { type Application, create, findObject, setFields } from './edit.ts';
import { moreReplicas } from './placement-edits.ts';
import { intendedWorkload, podLabelsOf, selectedBy, selectorOf, selects } from './selection.ts';

export function addBudget(application: Application, workload: KubeObject): Edit {
  const { name, namespace } = workload.metadata;
  const kind = 'PodDisruptionBudget';
  const isTaken = findObject(application, { ...nameOf(workload), kind }) !== undefined;
  return create({
    apiVersion: 'policy/v1',
    kind,
    metadata: { name: isTaken ? `${name}-${workload.kind.toLowerCase()}` : name, namespace },
    spec: { maxUnavailable: 1, selector: asJson(selectorOf(workload)) },
  });
}

export const allowOneEviction = (budget: KubeObject): Edit =>
  setFields(budget, { 'spec.minAvailable': undefined, 'spec.maxUnavailable': 1 });

/** With one replica, the eviction that the budget then allows is an outage. */
export function unblockBudget(application: Application, budget: KubeObject): Edit[] {
  const single = selectedBy(application, budget).filter(({ spec }) => (spec?.['replicas'] ?? 1) === 1);
  const scaled = single.flatMap((workload) => moreReplicas(application, workload)[0] ?? []);
  const loosened = [...allowOneEviction(budget), ...scaled];
  // A second replica already satisfies this budget.
  return budget.spec?.['minAvailable'] === 1 ? [scaled, loosened] : [loosened];
}

export function selectIntendedPods(application: Application, object: KubeObject): Edit[] {
  const workload = intendedWorkload(application, object);
  if (!workload) return [];
  const selector = selectorOf(workload);
  const value = object.kind === 'Service' ? (selector.matchLabels ?? podLabelsOf(workload)) : selector;
  return [setFields(object, { 'spec.selector': value })];
}

export function keepOne(rivals: readonly ObjectName[]): Edit[] {
  return rivals.map((kept) => rivals.filter((each) => each !== kept).map((object) => ({ type: 'delete', object })));
}

/** Twice the limit has room for a second copy of every pod. */
export function raiseQuota(quota: KubeObject, { field = '', value }: CauseOf<'quota'>): Edit[] {
  const resource = field.replace('spec.hard.', '');
  const doubled = formatQuantity(addQuantity(String(value), String(value)));
  return [setFields(quota, { [`spec.hard[${resource}]`]: doubled })];
}

/** Narrows the selector of a budget or Service to its workload. That gets another label if the task has all of its. */
export function excludeTask(application: Application, object: KubeObject, task: ObjectName): Edit[] {
  const [workload, ...others] = selectedBy(application, object);
  const manifest = application.tasks?.find((each) => objectKey(each.object) === keyOf(task))?.object;
  if (!workload || others.length > 0 || !manifest || workload.kind === 'Pod') return [];
  const taskLabels = podLabelsOf(manifest);
  const ownLabels = { ...selectorOf(workload).matchLabels, ...podLabelsOf(workload) };
  const found = Object.entries(ownLabels).find(([key, value]) => taskLabels[key] !== value);
  const [key, value] = found ?? ['workload', workload.metadata.name];
  const selector = object.kind === 'Service' ? 'spec.selector' : 'spec.selector.matchLabels';
  return [
    [
      ...setFields(object, { [`${selector}[${key}]`]: value }),
      ...setFields(workload, { [`spec.template.metadata.labels[${key}]`]: value }),
    ],
  ];
}

/** Exempts the namespace of the webhook's server or, if that holds other workloads too, only its pods. */
export function exemptOwnPods(
  application: Application,
  configuration: KubeObject,
  cause: CauseOf<'webhookBlocksItself'>,
): Edit[] {
  const { field = '', service: name } = cause;
  const service = findObject(application, name);
  if (!service) return [];
  function exclude(path: string, key: string, value: unknown): Edit {
    const others = (at(configuration, ...pathSteps(path), 'matchExpressions') ?? []) as unknown[];
    return setFields(configuration, {
      [`${path}.matchExpressions`]: [...others, { key, operator: 'NotIn', values: [value] }],
    });
  }
  const neighbours = application.objects.filter(
    (each) => isWorkload(each) && each.metadata.namespace === name.namespace && !selects(service, each),
  );
  if (neighbours.length === 0) return [exclude(field, 'kubernetes.io/metadata.name', name.namespace)];
  const isShared = (key: string, value: unknown) => neighbours.some((each) => podLabelsOf(each)[key] === value);
  const label = Object.entries(at(service, 'spec', 'selector') ?? {}).find((entry) => !isShared(...entry));
  return label ? [exclude(field.replace(/namespaceSelector$/, 'objectSelector'), ...label)] : [];
}
