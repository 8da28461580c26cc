// Stops a terminating pod's containers, and removes them from the runtime once the pod is deleted.

import type { Env } from '../../../base/env/env.ts';
import type { Pod } from '../../api/generated/types.ts';
import { referenceTo } from '../../client/cache/keys.ts';
import { type Killer, killPod } from '../containers/kill.ts';
import type { TerminationMessages } from '../containers/termination-message.ts';
import type { ProbeManager } from '../probes/manager.ts';
import type { CallContext, RuntimeService } from '../runtime-service.ts';
import type { StatusManager } from '../status/manager.ts';
import type { StatusReporter } from '../status/reporter.ts';
import { decideToStop } from './decisions.ts';
import { gracePeriodOf } from './pod.ts';
import type { SyncRequest } from './pod-workers.ts';
import type { RuntimeCache } from './runtime-cache.ts';
import { hasRunningContainer, readySandbox } from './runtime-pod.ts';

interface PodTerminatorParts {
  env: Env;
  cache: RuntimeCache;
  service: RuntimeService;
  killer: Killer;
  probes: ProbeManager;
  messages: TerminationMessages;
  statuses: StatusManager;
  reporter: StatusReporter;
}

export class PodTerminator {
  private readonly parts: PodTerminatorParts;

  constructor(parts: PodTerminatorParts) {
    this.parts = parts;
  }

  /** Stops the pod's probes and containers. Throws if a container is still running afterwards. */
  async terminate(request: SyncRequest): Promise<void> {
    const { env, cache, statuses, reporter, probes, killer } = this.parts;
    const { uid, pod, kill } = request;
    const runtimePod = (await cache.fresh(uid)) ?? cache.get(uid);
    const context: CallContext = {
      trace: env.trace.span(),
      subject: pod
        ? referenceTo(pod)
        : { apiVersion: 'v1', kind: 'Pod', namespace: runtimePod?.namespace, name: runtimePod?.name ?? '', uid },
    };
    const terminal = false;
    if (pod) statuses.set(pod, await reporter.makeStatus(pod, runtimePod, terminal), context.trace);
    probes.stopLivenessAndStartup(uid);
    await decideToStop(env, context, request, runtimePod);
    if (runtimePod) {
      const podIp = readySandbox(runtimePod)?.ip ?? '';
      await killPod({ ...killer, hooks: { ...killer.hooks, podIp } }, context, runtimePod, {
        pod,
        ...(kill?.graceSeconds === undefined ? {} : { graceSeconds: kill.graceSeconds }),
      });
    }
    probes.removePod(uid);
    const after = await cache.fresh(uid);
    if (hasRunningContainer(after)) throw new Error('detected running containers after a successful KillPod');
  }

  /** Stops the running containers again, with the pod's new grace period. */
  shortenGrace(pod: Pod): void {
    const context: CallContext = { trace: this.parts.env.trace.span(), subject: referenceTo(pod) };
    for (const container of this.parts.cache.get(pod.metadata.uid ?? '')?.containers ?? []) {
      if (container.state !== 'running') continue;
      void this.parts.service
        .stopContainer(context, container.id, container.metadata.name, gracePeriodOf(pod))
        .catch(() => {}); // the pod worker's own stop reports a failure
    }
  }

  /** Removes a deleted pod's containers and sandboxes from the runtime. */
  async cleanUp(uid: string): Promise<void> {
    const runtimePod = await this.parts.cache.fresh(uid);
    if (!runtimePod) return;
    const context: CallContext = {
      trace: this.parts.env.trace.span(),
      subject: { apiVersion: 'v1', kind: 'Pod', namespace: runtimePod.namespace, name: runtimePod.name, uid },
    };
    for (const container of runtimePod.containers) {
      await this.parts.service.removeContainer(context, container.id);
      this.parts.messages.forget(container.id);
    }
    for (const sandbox of runtimePod.sandboxes) await this.parts.service.removePodSandbox(context, sandbox.id);
    await this.parts.cache.relist();
  }
}
