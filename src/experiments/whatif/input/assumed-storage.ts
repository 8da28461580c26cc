// Maps the storage that files ask for to the simulation's two drivers: disks that attach to one node at a time, and
// file shares. Volumes on a node's own disk stay what they are.

import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
  StorageClass,
} from '../../../kubernetes/api/generated/types.ts';
import {
  diskDriver,
  fileDriver,
  isBuiltInDriver,
  isShareable,
  localPathProvisioner,
} from '../../../kubernetes/client/component-helpers/disk-driver.ts';
import { nodeSelectorMatches } from '../../../kubernetes/client/component-helpers/node-affinity.ts';
import { noProvisioner } from '../../../kubernetes/client/component-helpers/volumes.ts';
import { volumeAnnotations } from '../../../kubernetes/client/index.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { type Assumption, keyOf, type NotModelledReason, type ScenarioNode } from '../scenario.ts';
import { dependenciesOf } from './dependencies.ts';
import { asNodeObject, hostnameLabel } from './nodes.ts';
import { fileVolumes } from './pod-support.ts';
import { claimTemplatesOf, hasPods, nameOf, objectKey, ofKind, templateOf } from './workloads.ts';

const betaClassAnnotation = 'volume.beta.kubernetes.io/storage-class';

/** The classes that replace those of other provisioners. */
const diskClass = 'whatif-disk';
const shareClass = 'whatif-share';

/** The fields of a PersistentVolume that are not its source. */
const commonVolumeFields = [
  'accessModes',
  'capacity',
  'claimRef',
  'nodeAffinity',
  'persistentVolumeReclaimPolicy',
  'storageClassName',
  'volumeMode',
];

interface Claim {
  metadata?: Partial<PersistentVolumeClaim['metadata']> | undefined;
  spec: PersistentVolumeClaimSpec;
}

/** What became of a claim. */
interface Finding {
  assumed?: { type: 'networkDisk' | 'sharedVolume'; storageClass?: string };
  obstacle?: NotModelledReason;
}

export interface AssumedStorage {
  /** StorageClasses to add. */
  objects: KubeObject[];
  assumptions: Assumption[];
  obstacles: Map<KubeObject, NotModelledReason>;
}

const storageClassOf = (name: string, provisioner: string): KubeObject => ({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name },
  provisioner,
});

/** Gives a volume of another driver one of ours, in place. */
function adoptVolume(volume: PersistentVolume): Finding {
  const { spec, metadata } = volume;
  if (spec.local || spec.hostPath || isBuiltInDriver(spec.csi?.driver)) return {};
  const isShare = isShareable(volume) || fileVolumes.some((type) => type in spec);
  const common = Object.entries(spec).filter(([field]) => commonVolumeFields.includes(field));
  const csi = { driver: isShare ? fileDriver : diskDriver, volumeHandle: metadata.name };
  volume.spec = { ...Object.fromEntries(common), csi };
  return { assumed: { type: isShare ? 'sharedVolume' : 'networkDisk' } };
}

class Storage {
  readonly #classes: StorageClass[];
  readonly #volumes: Map<PersistentVolume, Finding>;
  /** The volumes that a PVC asks for by name. */
  readonly #namedVolumes: Set<string | undefined>;
  readonly #generatedNodes: readonly ScenarioNode[] | undefined;

  constructor(objects: readonly KubeObject[], generatedNodes: readonly ScenarioNode[] | undefined) {
    this.#classes = ofKind(objects, 'StorageClass');
    const volumes = ofKind<PersistentVolume>(objects, 'PersistentVolume');
    this.#volumes = new Map(volumes.map((volume) => [volume, adoptVolume(volume)]));
    const claims = ofKind<PersistentVolumeClaim>(objects, 'PersistentVolumeClaim');
    this.#namedVolumes = new Set(claims.map(({ spec }) => spec.volumeName));
    this.#generatedNodes = generatedNodes;
  }

  /** Changes the claim in place, so that it gets a volume in the simulation. */
  provide({ metadata, spec }: Claim): Finding {
    // The contents of a volume are not modelled.
    delete spec.dataSource;
    delete spec.dataSourceRef;
    const isDefault = ({ metadata }: StorageClass) => metadata.annotations?.[volumeAnnotations.defaultClass] === 'true';
    const named = metadata?.annotations?.[betaClassAnnotation] ?? spec.storageClassName;
    const className = named ?? this.#classes.findLast(isDefault)?.metadata.name;
    delete metadata?.annotations?.[betaClassAnnotation];

    const volumes = [...this.#volumes.keys()].filter((volume) => this.#mayBind({ metadata, spec }, className, volume));
    if (volumes[0]) {
      // A claim binds only to a volume of its own class.
      spec.storageClassName = className ?? volumes[0].spec.storageClassName ?? '';
      return this.#findingFor(volumes);
    }

    const storageClass = this.#classes.find((each) => each.metadata.name === className);
    const provisioner = storageClass?.provisioner;
    if (provisioner === noProvisioner) {
      const dependency = { kind: 'PersistentVolume', name: spec.volumeName ?? `of StorageClass ${className}` };
      return { obstacle: { type: 'missingDependency', dependency } };
    }
    delete spec.volumeName;
    delete spec.selector;
    if (isBuiltInDriver(provisioner) || provisioner === localPathProvisioner) {
      spec.storageClassName = className;
      return {};
    }

    const isShare = isShareable({ spec } as PersistentVolumeClaim);
    spec.storageClassName = isShare ? shareClass : diskClass;
    return {
      assumed: { type: isShare ? 'sharedVolume' : 'networkDisk', ...(className && { storageClass: className }) },
    };
  }

  #mayBind({ metadata = {}, spec }: Claim, className: string | undefined, volume: PersistentVolume): boolean {
    if (spec.volumeName) return volume.metadata.name === spec.volumeName;
    const reservedFor = volume.spec.claimRef?.name;
    // A template has no namespace, and its name starts those of its claims.
    if (reservedFor)
      return metadata.namespace ? reservedFor === metadata.name : reservedFor.startsWith(`${metadata.name}-`);
    // Nearly every cluster has a default class, so a claim without a class gets a new volume.
    return (volume.spec.storageClassName ?? '') === className && !this.#namedVolumes.has(volume.metadata.name);
  }

  #findingFor(volumes: readonly PersistentVolume[]): Finding {
    const nodes = this.#generatedNodes?.map(asNodeObject);
    for (const { spec } of volumes) {
      const affinity = spec.nodeAffinity?.required;
      if (!affinity || !nodes || nodes.some((node) => nodeSelectorMatches(affinity, node))) continue;
      const label = affinity.nodeSelectorTerms[0]?.matchExpressions?.[0]?.key ?? hostnameLabel;
      return { obstacle: { type: 'needsNodeLabel', label } };
    }
    return volumes.map((volume) => this.#volumes.get(volume)).find((finding) => finding?.assumed) ?? {};
  }
}

/** Changes PVCs, claim templates and PersistentVolumes in place. `generatedNodes` is set if the input has no nodes. */
export function assumeStorage(
  objects: readonly KubeObject[],
  generatedNodes?: readonly ScenarioNode[],
): AssumedStorage {
  const storage = new Storage(objects, generatedNodes);
  const claims = ofKind(objects, 'PersistentVolumeClaim');
  const findingsByClaim = new Map(
    claims.map((claim) => [objectKey(claim), storage.provide(claim as unknown as Claim)]),
  );
  const allFindings = [...findingsByClaim.values()];

  const result: AssumedStorage = { objects: [], assumptions: [], obstacles: new Map() };
  for (const workload of objects.filter(hasPods)) {
    const { volumes = [] } = templateOf(workload).spec;
    const templates: Claim[] = [
      ...claimTemplatesOf(workload),
      ...volumes.flatMap(({ ephemeral }) => ephemeral?.volumeClaimTemplate ?? []),
    ];
    const findings = [
      ...templates.map((template) => storage.provide(template)),
      ...dependenciesOf(workload).flatMap((dependency) => findingsByClaim.get(keyOf(dependency)) ?? []),
    ];
    allFindings.push(...findings);
    const obstacle = findings.find((finding) => finding.obstacle)?.obstacle;
    if (obstacle) result.obstacles.set(workload, obstacle);
    const distinct = new Map(findings.flatMap(({ assumed }) => (assumed ? [[JSON.stringify(assumed), assumed]] : [])));
    for (const assumed of distinct.values()) result.assumptions.push({ object: nameOf(workload), ...assumed });
  }
  if (allFindings.some(({ assumed }) => assumed)) {
    result.objects.push(storageClassOf(diskClass, diskDriver), storageClassOf(shareClass, fileDriver));
  }
  return result;
}
