// Names objects and disruptions.

import { type Disruption, isAccepted, type Report } from '../report.ts';
import type { ObjectName } from '../scenario.ts';

const qualifiedName = ({ namespace, name }: ObjectName, usualNamespace: string | undefined) =>
  namespace === undefined || namespace === usualNamespace ? name : `${namespace}/${name}`;

/** "Deployment web", or "Deployment shop/web" outside the default namespace. */
export const objectText = (object: ObjectName): string => `${object.kind} ${qualifiedName(object, 'default')}`;

/** Adds "(accepted)" to the text for an object that `--accept` names. */
export const markAccepted = (text: string, object: ObjectName, report: Pick<Report, 'accepted'>): string =>
  isAccepted(report, object) ? `${text} (accepted)` : text;

/** "zone eu-1a", but "zone-1". */
const domainText = (kind: string, name: string) => (name.startsWith(kind) ? name : `${kind} ${name}`);

function phrase(disruption: Disruption, workloadText: (workload: ObjectName) => string): string {
  switch (disruption.type) {
    case 'deletePod':
      if (disruption.workload.kind === 'Pod') return `Delete ${objectText(disruption.workload)}`;
      return `Delete a pod of ${workloadText(disruption.workload)}`;
    case 'loseAllPods':
      return `Lose all pods of ${workloadText(disruption.workload)}`;
    case 'drainNode':
      return `Drain ${disruption.node}`;
    case 'upgradeNodes':
      return 'Upgrade the nodes';
    case 'loseNode':
      return `Lose ${disruption.node}`;
    case 'loseRack':
      return `Lose ${domainText('rack', disruption.rack)}`;
    case 'loseZone':
      return `Lose ${domainText('zone', disruption.zone)}`;
    case 'rollout':
      return `Rollout of ${workloadText(disruption.workload)}`;
    case 'release':
      return `New version of ${workloadText(disruption.workload)}`;
    case 'badRollout':
      return `Bad rollout of ${workloadText(disruption.workload)}`;
    case 'scaleToMaximum':
      return `Scale ${workloadText(disruption.workload)} to its maximum`;
    case 'scaleToMinimum':
      return `Scale ${workloadText(disruption.workload)} to its minimum`;
    case 'applyAgain':
      return 'Apply the manifests again';
    case 'loseControlPlane':
      return 'Lose the control plane';
  }
}

const joinDisruptions = (texts: readonly string[]) => texts.join(' + ') || 'Before any disruption';

const disruptionText = (disruption: Disruption): string => phrase(disruption, objectText);

/** The heading of a row. */
export const disruptionsText = (disruptions: readonly Disruption[]): string =>
  joinDisruptions(disruptions.map(disruptionText));

export interface Labels {
  object(object: ObjectName): string;
  disruptions(disruptions: readonly Disruption[]): string;
}

/** Shorter names for a table. They have a namespace, and a workload's kind, only where the report needs them. */
export function labelsFor({ services, workloads }: Pick<Report, 'services' | 'workloads'>): Labels {
  const namespaces = new Set([...services, ...workloads].map(({ namespace }) => namespace));
  const usualNamespace = namespaces.size === 1 ? [...namespaces][0] : 'default';
  const object = (name: ObjectName) => `${name.kind} ${qualifiedName(name, usualNamespace)}`;
  function workload(name: ObjectName): string {
    const isAmbiguous = workloads.some((other) => other.name === name.name && other.kind !== name.kind);
    return isAmbiguous ? object(name) : qualifiedName(name, usualNamespace);
  }
  return {
    object,
    disruptions: (disruptions) => joinDisruptions(disruptions.map((each) => phrase(each, workload))),
  };
}
