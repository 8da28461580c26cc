// Wraps the container runtime so that mutating calls pass the `runtime` gate, where they are traced and can be paused.
// Invariants: a stopped kubelet makes no mutating calls; reads are not gated; errors propagate unchanged.

import type { Env } from '../../base/env/env.ts';
import type { RuntimeCall } from '../../base/env/intent.ts';
import type { ObjectReference, TraceContext } from '../../base/env/trace.ts';
import type { RuntimeArguments } from '../../base/env/trace-payloads/payloads.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type * as cri from '../cri/runtime.ts';

/** The last call that started or stopped a container, traced as the cause of its state change. */
export interface LastCall {
  spanId: string;
  stopped: boolean;
}

/** The trace span and the object that a call is made for. */
export interface CallContext {
  trace: TraceContext;
  subject: ObjectReference;
}

export class RuntimeService {
  readonly runtime: cri.ContainerRuntime;
  private readonly env: Env;
  private readonly signal: AbortSignal;
  private readonly lastCalls = new Map<string, LastCall>();
  private readonly starts = new Map<string, Promise<void>>();

  constructor(env: Env, runtime: cri.ContainerRuntime, signal: AbortSignal) {
    this.env = env;
    this.runtime = runtime;
    this.signal = signal;
  }

  lastCall(containerId: string): LastCall | undefined {
    return this.lastCalls.get(containerId);
  }

  /** The StartContainer call in progress. A runtime may report the container as running before it returns. */
  pendingStart(containerId: string): Promise<void> | undefined {
    return this.starts.get(containerId);
  }

  runPodSandbox(context: CallContext, config: cri.PodSandboxConfig): Promise<string> {
    return this.gated(context, { type: 'RunPodSandbox' }, { attempt: config.metadata.attempt }, () =>
      this.runtime.runPodSandbox(config),
    );
  }

  stopPodSandbox(context: CallContext, id: string): Promise<void> {
    return this.gated(context, { type: 'StopPodSandbox' }, { id }, () => this.runtime.stopPodSandbox(id));
  }

  removePodSandbox(context: CallContext, id: string): Promise<void> {
    return this.gated(context, { type: 'RemovePodSandbox' }, { id }, () => this.runtime.removePodSandbox(id));
  }

  createContainer(context: CallContext, sandbox: string, config: cri.ContainerConfig): Promise<string> {
    const { name, attempt } = config.metadata;
    const detail = { image: config.image, command: [...config.command, ...config.args], attempt };
    return this.gated(context, { type: 'CreateContainer', container: name }, detail, () =>
      this.runtime.createContainer(sandbox, config),
    );
  }

  startContainer(context: CallContext, id: string, name: string, options: cri.StartOptions): Promise<void> {
    return this.gated(context, { type: 'StartContainer', container: name }, { id }, (spanId) => {
      this.lastCalls.set(id, { spanId, stopped: false });
      const start = this.runtime.startContainer(id, options).finally(() => this.starts.delete(id));
      this.starts.set(id, start);
      return start;
    });
  }

  stopContainer(context: CallContext, id: string, name: string, graceSeconds: number): Promise<void> {
    return this.gated(context, { type: 'StopContainer', container: name }, { id, graceSeconds }, (spanId) => {
      this.lastCalls.set(id, { spanId, stopped: true });
      return this.runtime.stopContainer(id, graceSeconds);
    });
  }

  removeContainer(context: CallContext, id: string): Promise<void> {
    return this.gated(context, { type: 'RemoveContainer' }, { id }, () => {
      this.lastCalls.delete(id);
      return this.runtime.removeContainer(id);
    });
  }

  updateContainerResources(
    context: CallContext,
    id: string,
    name: string,
    resources: cri.LinuxContainerResources,
  ): Promise<void> {
    return this.gated(context, { type: 'UpdateContainerResources', container: name }, { id, ...resources }, () =>
      this.runtime.updateContainerResources(id, resources),
    );
  }

  async pullImage(context: CallContext, image: string, options: cri.PullOptions): Promise<string> {
    try {
      return await this.gated(context, { type: 'PullImage', image }, { image }, () =>
        this.runtime.pullImage(image, options),
      );
    } catch (error) {
      this.env.trace.record({
        gate: 'runtime',
        context: this.env.trace.span(context.trace),
        subject: context.subject,
        causes: [{ spanId: context.trace.spanId }],
        intents: [{ type: 'pullFailed', image }],
        detail: { image, error: messageOf(error) },
      });
      throw error;
    }
  }

  private async gated<T>(
    context: CallContext,
    call: RuntimeCall,
    detail: RuntimeArguments,
    run: (spanId: string) => Promise<T>,
  ): Promise<T> {
    const span = this.env.trace.span(context.trace);
    const held = this.env.trace.gate({
      gate: 'runtime',
      context: span,
      parentSpanId: context.trace.spanId,
      subject: context.subject,
      causes: [{ spanId: context.trace.spanId }],
      intents: [call],
      detail: { call: call.type, ...detail },
    });
    if (held) await held;
    this.signal.throwIfAborted();
    return run(span.spanId);
  }
}
