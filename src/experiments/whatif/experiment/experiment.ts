// Runs one experiment on a world: disrupts it, follows it until nothing more can happen, and judges each column.

import type { EndpointSlice, Pod, ReplicaSet, Service } from '../../../kubernetes/api/generated/types.ts';
import {
  endpointSlices,
  networkPolicies,
  nodes,
  pods,
  replicaSets,
  services,
} from '../../../kubernetes/client/index.ts';
import { autoscalerConflicts } from '../causes/autoscaler-causes.ts';
import type { Cause } from '../causes/cause.ts';
import { cycleCauses } from '../causes/cycle-causes.ts';
import { markDefault } from '../causes/defaults.ts';
import type { Evidence } from '../causes/evidence.ts';
import { findCauses } from '../causes/find-causes.ts';
import { recordHistory } from '../causes/history.ts';
import { columnsOf } from '../compare.ts';
import type { Disruption, Outcome } from '../report.ts';
import { keyOf, type ObjectName, type Scenario } from '../scenario.ts';
import type { Cycle } from '../simulation/cycles.ts';
import type { World, WorldChange } from '../simulation/world.ts';
import { Activity } from './activity.ts';
import { DesiredState } from './desired-state.ts';
import { injectDisruptions } from './disrupt.ts';
import { cyclesOf, judge, judgeAtStart, neverSettles, unevictedPods, unsettled } from './judge.ts';
import { lossesOf } from './losses.ts';
import { Meter, type TrackedPod } from './meter.ts';
import { awaitingNodes } from './node-capacity.ts';
import { heldUpByAdmission, wasCommandRefused } from './refused-disruptions.ts';

/** Outcomes by `keyOf`. With no disruption, it judges the world as it is. The caller stops the world. */
export async function runExperiment(
  world: World,
  scenario: Scenario,
  disruptions: readonly Disruption[],
): Promise<Record<string, Outcome>> {
  const meter = meterFor(world, scenario);
  meter.expectScaling(disruptions);
  const lostNodes = lossesOf(disruptions, scenario.nodes).nodes;
  const desired = new DesiredState(world, meter, scenario.workloads, disruptions, lostNodes);
  const recording = recordHistory(world);
  const hasDisruption = disruptions.length > 0;
  const earlierCycles = hasDisruption ? world.cycles.running() : [];
  const unserved = new Set(scenario.services.map(keyOf).filter((key) => meter.working(key) === 0));
  const withDeadTraffic = new Set(
    hasDisruption ? [] : scenario.services.map(keyOf).filter((key) => meter.hasDeadTraffic(key)),
  );
  // A workload whose pod has made room for a task is stuck only if it still lacks the pod afterwards.
  const awaitsTasks = scenario.tasks !== undefined && desired.stuck().size > 0;
  const runs = (hasDisruption || awaitsTasks || withDeadTraffic.size > 0) && !world.overrun;
  const unevicted = runs ? await disrupt(world, scenario, disruptions, meter) : [];
  const history = recording.finish();

  const lacking = desired.stuck().difference(new Set(awaitingNodes(world, scenario, disruptions, meter)));
  const stuck = new Set([...lacking, ...heldUpByAdmission(world, disruptions)]);
  const cycles = world.cycles.running();
  const ending = { meter, stuck, scaledDown: desired.scaledDown(), unevicted, cycles };
  const refusedEvictions = unevicted.map(({ pod }) => pod.metadata.uid!);

  function outcomeOf(column: ObjectName): Outcome {
    const withoutEnd = () => unsettled(meter.peek(keyOf(column)));
    if (world.overrun)
      return { ...withoutEnd(), causes: [...autoscalerConflicts(scenario), { type: 'overrun', ...world.overrun }] };
    // A column that never settles from the start has that verdict once, in the row without disruptions.
    if (neverSettles(column, { meter, cycles: earlierCycles }))
      return { ...withoutEnd(), verdict: 'unaffected', causes: [] };
    const outageMs = unserved.has(keyOf(column)) ? history.durationMs : undefined;
    const outcome = hasDisruption ? judge(column, ending) : judgeAtStart(column, ending, outageMs);
    const dropsRequests = withDeadTraffic.has(keyOf(column)) && outcome.deadTrafficSeconds > 0;
    if (dropsRequests && outcome.verdict === 'reduced') outcome.hasDeadTrafficAtStart = true;
    const evidence = { scenario, world, history, disruptions, column, outcome, refusedEvictions, cycles };
    const causes = causesOf(evidence, cyclesOf(column, ending)[0]);
    return { ...outcome, causes: causes.map((cause) => markDefault(cause, scenario)) };
  }

  return Object.fromEntries(columnsOf(scenario).map((column) => [keyOf(column), outcomeOf(column)]));
}

function causesOf(evidence: Evidence, cycle: Cycle | undefined): Cause[] {
  const { verdict } = evidence.outcome;
  if (verdict === 'unaffected') return [];
  // After a disruption, a Service may be down for another reason than its pods' cycle.
  const isDecisive = verdict === 'neverSettles' || evidence.disruptions.length === 0;
  const ofCycle = isDecisive ? cycleCauses(evidence, cycle) : [];
  return ofCycle.length > 0 ? ofCycle : findCauses(evidence);
}

function meterFor(world: World, scenario: Scenario): Meter {
  const before = {
    nodes: [...world.all(nodes)],
    pods: world.all(pods),
    replicaSets: world.all(replicaSets),
    network: networkOf(world),
    endpointSlices: world.all(endpointSlices),
    isServing: (uid: string) => world.isServing(uid),
  };
  return new Meter(scenario, before, () => world.simulation.now());
}

function networkOf(world: World) {
  return { networkPolicies: world.all(networkPolicies), services: world.all(services), pods: world.all(pods) };
}

/** Resolves with the pods that a drain could not evict. */
async function disrupt(
  world: World,
  scenario: Scenario,
  disruptions: readonly Disruption[],
  meter: Meter,
): Promise<Readonly<TrackedPod>[]> {
  const { simulation } = world;
  const losses = lossesOf(disruptions, scenario.nodes);
  const activity = new Activity({ now: () => simulation.now(), losses, pods: meter.pods.values() });
  const unsubscribe = world.onChange((change) => follow(change, world, meter, activity));
  meter.setNodes(losses.nodes, new Set());
  function onProgress(drained: ReadonlySet<string>): void {
    meter.setNodes(losses.nodes, drained);
    activity.quiescence.progressed();
  }
  const injection = injectDisruptions(world, disruptions, { nodes: scenario.nodes, onProgress });
  let hasFailed = false;
  injection.done.catch(() => {
    hasFailed = !wasCommandRefused(world);
  });

  await activity.quiescence.run(simulation, () => hasFailed || world.overrun !== undefined);
  if (hasFailed) await injection.done;
  unsubscribe();
  if (world.overrun) return [];
  // Otherwise a disruption that never happened would be reported as harmless.
  if (injection.isSubmitting()) throw new Error('the simulated API server did not respond to a disruption');
  return unevictedPods(meter, injection.refusedEvictions());
}

function follow(change: WorldChange, world: World, meter: Meter, activity: Activity): void {
  if (change.type === 'serving') {
    meter.setServing(change.podUid, world.isServing(change.podUid));
    const tracked = meter.pods.get(change.podUid);
    if (tracked) activity.podChanged(tracked);
    return;
  }
  const { kind, object, deleted } = change;
  const uid = object.metadata.uid!;
  switch (kind) {
    case 'Pod':
      meter.setPod(object as Pod);
      if (deleted) {
        activity.podRemoved();
        meter.removePod(uid);
      } else activity.podChanged(meter.pods.get(uid)!);
      break;
    case 'ReplicaSet':
      meter.setReplicaSet(object as ReplicaSet);
      break;
    case 'Service':
      meter.setService(object as Service);
      break;
    case 'NetworkPolicy':
      meter.setNetwork(networkOf(world));
      break;
    case 'EndpointSlice':
      meter.setSlice(object as EndpointSlice, deleted);
      break;
    default:
      activity.objectChanged(kind, object.metadata.name);
  }
}
