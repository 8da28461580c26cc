// A rule looks at one subject, and returns the causes that it can show. registry.ts lists them all.

import type {
  CronJob,
  Job,
  NetworkPolicy,
  Pod,
  PodDisruptionBudget,
  Service,
} from '../../kubernetes/api/generated/types.ts';
import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import type { ClusterReader, KubeObject } from '../cluster-reader.ts';
import type { ContainerEnd } from '../diagnose/containers/exit.ts';
import type { ContainerView, LoggedError } from '../diagnose/containers/view.ts';
import type { ControllerError } from '../diagnose/controller-error.ts';
import type { NameLookup } from '../diagnose/network/dns.ts';
import type { ServiceEndpoints } from '../diagnose/network/service-rules.ts';
import type { FailedRun } from '../diagnose/pods/changed-inputs.ts';
import type { PodError } from '../diagnose/pods/log-errors.ts';
import type { FailedProbe } from '../diagnose/pods/probe-errors.ts';
import type { Placement } from '../diagnose/scheduling/refusals.ts';
import type { UnboundClaim } from '../diagnose/storage/pvc.ts';
import type { NodeSoftware } from '../diagnose/version-skew.ts';
import type { Autoscaling } from '../diagnose/workloads/autoscaler.ts';
import type { Workload } from '../diagnose/workloads/pod-template.ts';
import type { FailedBuild } from '../docker/build-failure.ts';
import type { FailedCheck } from '../docker/health.ts';
import type { DockerReader } from '../docker/reader.ts';
import type { DiagnosedObject } from '../evidence/evidence.ts';
import type { FaultSubject } from '../faults/fault-rules.ts';
import type { RecordObservation } from '../observation.ts';
import type { Context as RequestContext } from '../request/backend.ts';
import type { Refusal } from '../request/refusals.ts';

/** Their rules apply in pods and outside Kubernetes alike, so they read a ContainerView instead of the cluster. */
export interface ContainerSubjects {
  startError: RecordObservation;
  oomKill: ContainerEnd;
  /** It exited with 0, but should keep running. */
  earlySuccess: { lastLine: string | undefined };
  loggedError: LoggedError;
  /** The most telling error of a log, if nothing else explains it. */
  unexplainedError: LoggedError;
}

/** Their rules are about containers outside Kubernetes, and read the Docker daemon. */
export interface DockerSubjects {
  /** For the mistakes in how it was created. */
  dockerContainer: ContainerRecord;
  /** For the edits that have not reached it. */
  outdatedContainer: ContainerRecord;
  dockerError: LoggedError & { container: ContainerRecord };
  failedHealthCheck: FailedCheck;
  /** The command's error output. */
  refusedDockerCommand: string;
  failedBuild: FailedBuild;
}

/** What rules look at: an object, or a situation such as a pod without a node. */
export interface Subjects extends ContainerSubjects, DockerSubjects {
  /** As `diagnosedObject`, for a built-in kind, but its causes may explain a failure. */
  builtInObject: DiagnosedObject;
  /** An object that is stuck or waiting. The best cause continues that of its own checks. */
  failingObject: KubeObject;
  /** An object whose diagnosis advises a change to `faulty`. Only facts are used. */
  advisedChange: { object: KubeObject; faulty: KubeObject };

  // Pods
  /** No scheduler has reported on it for a while. */
  unprocessedPod: Pod;
  placement: Placement;
  failedProbe: FailedProbe;
  /** Its causes are changes since it started. The first one revises the diagnosis. */
  failedRun: FailedRun;

  // Containers
  podError: PodError;

  // Workloads
  uncountedBudget: PodDisruptionBudget;
  blockingBudget: PodDisruptionBudget;
  readyWorkload: Workload;
  /** A controller's failure to create a pod. */
  rejectedPod: ControllerError;
  unfinishedJob: Job;
  cronJob: CronJob;
  autoscaler: Autoscaling;
  unboundClaim: UnboundClaim;

  // Storage, nodes and the control plane
  nodeSoftware: NodeSoftware;
  faultSubject: FaultSubject;

  // Services and connections
  networkPolicy: NetworkPolicy;
  externalNameService: Service;
  /** A Service of any other type. */
  serviceEndpoints: ServiceEndpoints;
  /** A Service that has ready endpoints. */
  servedService: Service;
  /** The Service is reduced to the dialled port, if that is known. */
  serviceCall: { caller: Pod; service: Service };
  /** A pod that queries DNS. */
  resolver: Pod;
  nameLookup: NameLookup;

  // Requests and commands
  failedHandshake: RequestContext;
  refusedRequest: Refusal;

  // Subjects that add-ons have rules for too. Run them with `causesWithAddons`.
  /** An object of any kind, for the problems that its diagnosis does not show. They are incidental by default. */
  diagnosedObject: DiagnosedObject;
  /** For the changes that have had no effect on them. */
  runningPods: readonly Pod[];
}

/** A string is a fact: worth knowing, but no defect. Only `resultsOf` returns facts. */
type Result = Cause | string | undefined;
type Found = Result | readonly Result[];

/** It does not depend on which other rules ran. The ranking decides among their causes. */
export type Rule<Subject, Reader = ClusterReader> = (reader: Reader, subject: Subject) => Found | Promise<Found>;

type Readers = {
  [Kind in keyof Subjects]: Kind extends keyof ContainerSubjects
    ? ContainerView
    : Kind extends keyof DockerSubjects
      ? DockerReader
      : ClusterReader;
};

/** Of two causes of equal rank, that of the earlier rule wins. */
export type Rules = { readonly [Kind in keyof Subjects]: readonly Rule<Subjects[Kind], Readers[Kind]>[] };

export async function runRules<Subject, Reader = ClusterReader>(
  reader: Reader,
  rules: readonly Rule<Subject, Reader>[],
  subject: Subject,
): Promise<{ causes: Cause[]; facts: string[] }> {
  const found = (await Promise.all(rules.map((rule) => rule(reader, subject)))).flat();
  return {
    causes: found.filter((each) => typeof each === 'object'),
    facts: found.filter((each) => typeof each === 'string'),
  };
}

/** Runs all rules for a subject. */
export function resultsOf<Kind extends keyof Subjects>(
  reader: Readers[Kind],
  kind: Kind,
  subject: Subjects[Kind],
  more: readonly Rule<Subjects[Kind], Readers[Kind]>[] = [],
) {
  const rules: Rules = reader.rules;
  return runRules<Subjects[Kind], Readers[Kind]>(reader, [...rules[kind], ...more], subject);
}

export async function causesOf<Kind extends keyof Subjects>(
  reader: Readers[Kind],
  kind: Kind,
  subject: Subjects[Kind],
  more: readonly Rule<Subjects[Kind], Readers[Kind]>[] = [],
): Promise<Cause[]> {
  return (await resultsOf(reader, kind, subject, more)).causes;
}
