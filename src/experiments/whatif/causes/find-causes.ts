// Finds the fields that decided an outcome. A cause is reported only if the pods' history shows it at work, so a
// weakness in a manifest that played no part in this experiment is not.

import { services } from '../../../kubernetes/client/index.ts';
import { objectKey } from '../experiment/workloads.ts';
import { keyOf } from '../scenario.ts';
import { applyCause, missedTargetCause } from './autoscaler-causes.ts';
import { blockedDrainCause } from './budget-causes.ts';
import type { Cause } from './cause.ts';
import type { Evidence } from './evidence.ts';
import { networkCauses } from './network-causes.ts';
import { outageCauses, preemptionCause } from './outage-causes.ts';
import { recoveryCauses } from './recovery-causes.ts';
import { refusedEndpointCauses } from './refusal-causes.ts';
import {
  alwaysHadWorkingPod,
  backendsOf,
  deadTrafficCauses,
  localPolicyCause,
  narrowSelectorCause,
  versionSelectorCause,
  wiringCause,
} from './service-causes.ts';
import { allPods, type Subject, subjectOf } from './subject.ts';
import { taskDelayCause, taskTrafficCause } from './task-causes.ts';
import { decidingDrains } from './upgrade-steps.ts';

type Found = (Cause | undefined)[];

function workloadCauses(subject: Subject): Found {
  const { verdict, downSeconds, staysDown } = subject.evidence.outcome;
  const { obstacles, delays } = recoveryCauses(subject);
  // Where waiting would not have helped, only an order that keeps further pods back matters.
  const isPermanent = obstacles.length > 0 && (verdict === 'stuck' || staysDown);
  const waits = isPermanent ? delays.filter(({ type }) => type === 'orderedReady') : delays;
  const wasDown = verdict === 'down' || downSeconds > 0 || staysDown;
  const outage = wasDown ? outageCauses(subject) : [];
  if (outage.some((cause) => cause?.type === 'singleReplica')) outage.unshift(missedTargetCause(subject));
  // What keeps it from recovering matters more than what took it down.
  const main = isPermanent ? [...obstacles, ...outage] : [...outage, ...obstacles];
  const blockedDrain = verdict === 'stuck' ? blockedDrainCause(subject) : undefined;
  return [applyCause(subject), blockedDrain, preemptionCause(subject), ...main, taskDelayCause(subject), ...waits];
}

function serviceCauses(evidence: Evidence): Found {
  const service = evidence.world.all(services).find((each) => objectKey('Service', each) === keyOf(evidence.column));
  if (!service) return [];
  const backends = backendsOf(evidence, service);
  const isFromStart = evidence.disruptions.length === 0;
  const unreachable = networkCauses(evidence, service, backends);
  const toTask = evidence.outcome.deadTrafficSeconds > 0 ? taskTrafficCause(evidence, service) : undefined;
  const deadTraffic = [toTask, ...deadTrafficCauses(evidence, service, backends)];
  // If only some of the pods are unreachable, they drop their share of the traffic for good.
  if (evidence.outcome.deadTrafficStays) deadTraffic.push(...unreachable);
  if (evidence.outcome.verdict !== 'down') {
    return [...deadTraffic, localPolicyCause(evidence, service, backends), ...backends.flatMap(workloadCauses)];
  }

  const wiring = wiringCause(evidence, service, backends);
  if (wiring) return [wiring];
  if (isFromStart && unreachable.length > 0) return unreachable;
  const pods = backends.flatMap(allPods);
  if (!alwaysHadWorkingPod(evidence, pods)) return [...backends.flatMap(workloadCauses), ...deadTraffic];
  // Some pod always worked, but the Service did not use it.
  const obstacles = backends.flatMap((backend) => recoveryCauses(backend).obstacles);
  return [narrowSelectorCause(evidence, service, pods), ...deadTraffic, ...obstacles];
}

/** One field is named once, even if it is at work twice. So is a rule and one of its terms. */
function distinct(found: Found): Cause[] {
  const causes = new Map<string, Cause>();
  for (const cause of found) {
    if (!cause) continue;
    const key = cause.field === undefined ? cause.type : `${keyOf(cause.object)} ${cause.field.replace(/\[\d+]$/, '')}`;
    // That the field keeps a new pod out follows from how it placed the old ones.
    const explainsMore = cause.type === 'confinedToNodes' || cause.type === 'drawnTogether';
    if (!causes.has(key) || explainsMore) causes.set(key, cause);
  }
  return [...causes.values()];
}

function columnCauses(evidence: Evidence): Found {
  const subject = evidence.column.kind === 'Service' ? undefined : subjectOf(evidence, evidence.column);
  return subject
    ? workloadCauses(subject)
    : [...refusedEndpointCauses(evidence), versionSelectorCause(evidence), ...serviceCauses(evidence)];
}

/** Most important first. Never empty if the column was down or stuck. */
export function findCauses(evidence: Evidence): Cause[] {
  const { column, outcome } = evidence;
  const isUpgrade = evidence.disruptions.some(({ type }) => type === 'upgradeNodes');
  const causes = distinct((isUpgrade ? decidingDrains(evidence) : [evidence]).flatMap(columnCauses));
  const needsCause = outcome.verdict === 'down' || outcome.verdict === 'stuck' || outcome.deadTrafficSeconds > 0;
  return causes.length === 0 && needsCause ? [{ type: 'unknown', object: column }] : causes;
}
