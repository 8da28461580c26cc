// The scenario of manifests in files or on stdin. Its nodes are the Node objects among them, or else those of a
// cluster, or else generated ones.

import { abortable } from '../../../base/lib/async/abortable.ts';
import type { Node } from '../../../kubernetes/api/generated/types.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { decodeTyped } from '../../../kubernetes/api/serializer/decode.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Simulator } from '../experiment/simulator.ts';
import type { Assumption, Scenario, ScenarioNode } from '../scenario.ts';
import { assumeStorage } from './assumed-storage.ts';
import { buildScenario, type RunningPod } from './build-scenario.ts';
import { InputError, NothingToTestError } from './input-error.ts';
import { appliedOver } from './last-applied.ts';
import { checkSize } from './limits.ts';
import { copyNode, defaultNodeCount, generateNodes, hasNodeFlags, isNodeDown, type NodeFlags } from './nodes.ts';
import { isPlacedByZone, missingNodeLabel } from './pod-support.ts';
import { downNodeAssumptions, readCluster, type SourceCluster } from './read-cluster.ts';
import { type FileSelection, type FileSource, readManifests } from './read-manifests.ts';
import type { TimingFlags } from './timing.ts';
import { allContainers, isWorkload, nameOf, objectKey, ofKind, templateOf } from './workloads.ts';

export interface FileOptions extends FileSelection, TimingFlags, NodeFlags {
  /** Its nodes are used unless the input has Node objects, or a flag describes the nodes. */
  cluster?: SourceCluster | undefined;
}

interface Nodes {
  nodes: ScenarioNode[];
  assumptions: Assumption[];
  runningPods: RunningPod[];
  areGenerated?: boolean;
  /** Those of the cluster that the nodes are from. */
  objects?: KubeObject[];
}

const assumedZones = 3;

/** A valid object as the API server reads it. Templates often leave keys without values, for example. */
function decoded(object: KubeObject): KubeObject {
  const resource = findKind(object.apiVersion, object.kind);
  return resource ? decodeTyped<KubeObject>(resource.type, object).object : object;
}

function givenNodes(objects: readonly Node[], flags: NodeFlags): Nodes {
  if (flags.nodes !== undefined || flags.zones !== undefined) {
    throw new InputError('--nodes and --zones cannot be used when the input has Node objects');
  }
  const nodes = objects.filter((node) => !isNodeDown(node)).map((node) => copyNode(node, flags));
  if (nodes.length === 0) throw new InputError('no Node of the input is Ready');
  return { nodes, assumptions: downNodeAssumptions(objects), runningPods: [] };
}

function requestsResources(workload: KubeObject): boolean {
  const { spec } = templateOf(workload);
  return [spec, ...allContainers(spec)].some(
    ({ resources }) => Object.keys({ ...resources?.requests, ...resources?.limits }).length > 0,
  );
}

function generatedNodes(workloads: readonly KubeObject[], flags: NodeFlags): Nodes {
  const zonal = flags.zones === undefined ? workloads.filter((each) => isPlacedByZone(templateOf(each).spec)) : [];
  const zones = Math.min(assumedZones, flags.nodes ?? defaultNodeCount);
  const nodes = generateNodes(zonal.length > 0 ? { ...flags, zones } : flags);
  const assumptions = zonal.map((workload): Assumption => ({ object: nameOf(workload), type: 'zones', zones }));
  const [first] = nodes;
  if (first && workloads.some(requestsResources)) {
    const { cpu, memoryBytes } = first.allocatable;
    assumptions.push({ object: { kind: 'Node', name: first.name }, type: 'nodeSize', cpu, memoryBytes });
  }
  return { nodes, assumptions, runningPods: [], areGenerated: true };
}

async function chooseNodes(objects: readonly KubeObject[], options: FileOptions, signal?: AbortSignal): Promise<Nodes> {
  const given = ofKind<Node>(objects, 'Node');
  if (given.length > 0) return givenNodes(given, options);
  if (options.cluster && !hasNodeFlags(options)) return readCluster(options.cluster, signal);
  return generatedNodes(objects.filter(isWorkload), options);
}

/** Throws an InputError, with all errors at once, if the input is invalid or too large, or has nothing to test. */
export async function scenarioFromFiles(
  source: FileSource,
  options: FileOptions,
  validator: Pick<Simulator, 'validate'>,
): Promise<Scenario> {
  const { signal } = source;
  const { manifests, applied, owned, errors } = await readManifests(source, options);
  const given = manifests.map(({ object }) => object);
  if (given.length + owned.length + errors.length === 0) {
    throw new NothingToTestError('nothing to test: the input has no objects');
  }
  checkSize(given, ofKind(given, 'Node').length || (options.nodes ?? 1));

  const validation = validator.validate(manifests);
  errors.push(...(await (signal ? abortable(validation, signal) : validation)));
  if (errors.length > 0) throw new InputError(errors.join('\n'));
  const objects = given.map(decoded);

  const {
    nodes,
    assumptions,
    runningPods,
    areGenerated,
    objects: live = [],
  } = await chooseNodes(objects, options, signal);
  const storage = assumeStorage(objects, areGenerated ? nodes : undefined);
  function factsOf(workload: KubeObject) {
    const label = areGenerated && missingNodeLabel(templateOf(workload).spec, nodes);
    const key = objectKey(workload);
    return {
      obstacle: label ? ({ type: 'needsNodeLabel', label } as const) : storage.obstacles.get(workload),
      applied: appliedOver(
        applied.get(key),
        live.find((each) => objectKey(each) === key),
      ),
    };
  }
  return buildScenario({
    source: 'files',
    nodes,
    areNodesGenerated: areGenerated,
    objects: [...objects, ...storage.objects],
    factsOf,
    runningPods,
    notModelled: owned,
    assumptions: [...assumptions, ...storage.assumptions],
    flags: options,
  });
}
