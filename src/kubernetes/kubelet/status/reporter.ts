// Gathers a pod's status from the kubelet's managers, and passes it to the status manager.

import type { Env } from '../../../base/env/env.ts';
import { instantOf } from '../../../base/lib/async/date-steps.ts';
import { elapsedWithoutSlowStart } from '../../api/emulation.ts';
import type { Pod, PodStatus } from '../../api/generated/types.ts';
import { isStartingSlowly } from '../../api/slow-start.ts';
import type { EventRecorder } from '../../client/record/event-recorder.ts';
import type { TerminationMessages } from '../containers/termination-message.ts';
import type { PodRuntime } from '../pods/pod-runtime.ts';
import type { Allocations } from '../pods/resize.ts';
import type { RuntimePod } from '../pods/runtime-pod.ts';
import type { ProbeManager } from '../probes/manager.ts';
import type { CallContext } from '../runtime-service.ts';
import { generatePodStatus } from './generate.ts';
import type { StatusManager } from './manager.ts';

const minSlowStartRecheckMs = 1000;

const slowStartMessage = 'Starting slowly because the node is emulated. Probes and deadlines allow for the extra time';

interface StatusReporterParts {
  env: Env;
  recorder: EventRecorder;
  runtimeName: string;
  hostIp: string;
  statuses: StatusManager;
  allocations: Allocations;
  messages: TerminationMessages;
  podRuntime: PodRuntime;
  probes: ProbeManager;
}

export class StatusReporter {
  private readonly parts: StatusReporterParts;

  constructor(parts: StatusReporterParts) {
    this.parts = parts;
  }

  /** Generates the pod's current status. */
  async makeStatus(pod: Pod, runtimePod: RuntimePod | undefined, terminal: boolean): Promise<PodStatus> {
    const uid = pod.metadata.uid ?? '';
    await this.parts.messages.load(runtimePod?.containers ?? []);
    const previous = this.parts.statuses.get(uid) ?? pod.status ?? {};
    return generatePodStatus({
      pod: this.parts.allocations.given(pod),
      resizeProblem: this.parts.allocations.problem(uid),
      runtimePod,
      runtimeName: this.parts.runtimeName,
      oldStatuses: (kind) => {
        if (kind === 'init') return previous.initContainerStatuses ?? [];
        if (kind === 'ephemeral') return previous.ephemeralContainerStatuses ?? [];
        return previous.containerStatuses ?? [];
      },
      failure: (container) => this.parts.podRuntime.failure(uid, container),
      terminationMessage: (container) => this.parts.messages.get(container),
      readiness: this.parts.probes.of(uid),
      hostIp: this.parts.hostIp,
      now: this.parts.env.clock.now(),
      previous,
      terminal,
    });
  }

  /** Also reports the beginning of a slow start. */
  setStatus(pod: Pod, status: PodStatus, context: CallContext): void {
    if (isStartingSlowly({ ...pod, status }) && !isStartingSlowly(this.withLatestStatus(pod)))
      this.parts.recorder.event(pod, 'Normal', 'SlowStart', slowStartMessage);
    this.parts.statuses.set(pod, status, context.trace);
  }

  /** Cluster ms until activeDeadlineSeconds has passed, if there is one. */
  deadlineIn(pod: Pod): number | undefined {
    const seconds = pod.spec?.activeDeadlineSeconds;
    if (seconds === undefined) return undefined;
    const latest = this.withLatestStatus(pod);
    const now = instantOf(this.parts.env.clock);
    const startTime = latest.status?.startTime ?? pod.status?.startTime;
    const start = startTime ? Date.parse(startTime) : now.date;
    const remaining = seconds * 1000 - elapsedWithoutSlowStart([latest], start, now);
    // The remainder does not shrink during a slow start.
    return remaining > 0 && isStartingSlowly(latest) ? Math.max(remaining, minSlowStartRecheckMs) : remaining;
  }

  private withLatestStatus(pod: Pod): Pod {
    return { ...pod, status: this.parts.statuses.get(pod.metadata.uid ?? '') ?? pod.status ?? {} };
  }
}
