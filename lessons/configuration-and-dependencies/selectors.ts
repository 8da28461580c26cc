// Assertions about the ticket shop's selectors. They compare with pod templates, so a workload need not have a pod.

import type { LabelSelector } from '../../src/kubernetes/api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../src/kubernetes/api/selection/labels.ts';
import type { Look } from '../../src/lessons/check.ts';
import { must, read } from '../_helpers/criteria.ts';
import { allowed, denied, podLike } from '../_helpers/network.ts';

const servers = ['storefront', 'catalog', 'checkout', 'payments', 'ledger', 'sessions'];
const workloads = [...servers, 'reports'];
const budgeted = servers.filter((name) => name !== 'ledger');
const sources = [...workloads, 'an unlabelled pod'];
/** The sources that each workload's NetworkPolicy admits. */
const clientsOf: Record<string, string[]> = {
  storefront: sources,
  catalog: ['storefront', 'checkout'],
  checkout: ['storefront'],
  payments: ['checkout'],
  ledger: ['checkout', 'payments', 'reports'],
  sessions: ['storefront', 'checkout'],
  reports: [],
};
const serverPort = 8080;

interface Selecting {
  kind: string;
  /** Also the name of the workload that it must select. */
  name: string;
  selector: LabelSelector | undefined;
}

async function podLabels(look: Look): Promise<Map<string, Record<string, string>>> {
  const labels = new Map<string, Record<string, string>>();
  for (const name of servers) {
    const { spec } = await read(look, 'Deployment', name);
    labels.set(name, spec.template.metadata?.labels ?? {});
  }
  const { spec } = await read(look, 'CronJob', 'reports');
  return labels.set('reports', spec.jobTemplate.spec?.template.metadata?.labels ?? {});
}

async function selectingObjects(look: Look): Promise<Selecting[]> {
  const objects: Selecting[] = [];
  for (const name of servers) {
    const { selector } = (await read(look, 'Service', name)).spec;
    objects.push({ kind: 'Service', name, selector: selector && { matchLabels: selector } });
  }
  for (const name of workloads) {
    const { spec } = await read(look, 'NetworkPolicy', name);
    objects.push({ kind: 'NetworkPolicy', name, selector: spec?.podSelector ?? {} });
  }
  for (const name of budgeted) {
    const { spec } = await read(look, 'PodDisruptionBudget', name);
    objects.push({ kind: 'PodDisruptionBudget', name, selector: spec?.selector });
  }
  return objects;
}

export async function allApplied(look: Look): Promise<void> {
  await podLabels(look);
  await selectingObjects(look);
  for (const name of ['storefront', 'checkout', 'payments']) await read(look, 'ConfigMap', name);
  for (const name of ['payments', 'reports']) await read(look, 'ServiceAccount', name);
}

/** Asserts that each workload admits its clients, and neither another workload nor an unrelated pod. */
async function rulesAreKept(look: Look, labels: Map<string, Record<string, string>>): Promise<void> {
  const pod = (name: string) => podLike(name, 'default', labels.get(name) ?? {});
  for (const [target, clients] of Object.entries(clientsOf)) {
    for (const source of sources.filter((name) => name !== target)) {
      if (!clients.includes(source)) {
        await denied(look, pod(source), pod(target), serverPort);
        continue;
      }
      const subject = workloads.includes(source) ? `The ${source} pods` : 'Pods without labels';
      const message = `${subject} can no longer reach ${target}: a NetworkPolicy blocks them on TCP port ${serverPort}.`;
      await allowed(look, pod(source), pod(target), serverPort, message);
    }
  }
}

export async function selectorsAreRight(look: Look): Promise<void> {
  const labels = await podLabels(look);
  let unmatched = 0;
  for (const { kind, name, selector } of await selectingObjects(look)) {
    const matches = (workload: string) =>
      selector !== undefined && selectorMatches(labelSelectorAsSelector(selector), labels.get(workload));
    const selected = workloads.filter(matches);
    if (selected.length === 0) unmatched++;
    const others = selected.filter((workload) => workload !== name);
    must(others.length === 0, `The ${kind} ${name} selects the pods of ${others.join(', ')}.`);
  }
  // Naming the object would end the search.
  const subject = unmatched === 1 ? 'One object has' : `${unmatched} objects have`;
  must(unmatched === 0, `${subject} a selector that matches no workload.`);
  await rulesAreKept(look, labels);
}

export async function usesNewLabels(look: Look): Promise<void> {
  const isMigrated = ({ selector }: Selecting) => {
    const keys = [
      ...Object.keys(selector?.matchLabels ?? {}),
      ...(selector?.matchExpressions ?? []).map(({ key }) => key),
    ];
    return keys.some((key) => key.startsWith('app.kubernetes.io/'));
  };
  const old = (await selectingObjects(look)).find((object) => !isMigrated(object));
  must(!old, `The ${old?.kind} ${old?.name} does not select by the new labels.`);
}
