// The interface between the controller manager and its controllers. Upstream: cmd/kube-controller-manager/app
// ControllerContext and controller descriptors.

import type { Env } from '../../../base/env/env.ts';
import type { ControllerOptions } from '../../client/controller/controller.ts';
import type { DiscoveryCache } from '../../client/discovery/discovery-cache.ts';
import type { EventRecorder, InformerFactory, RestClient } from '../../client/index.ts';
import type { ControllerManagerConfig } from '../config.ts';

export interface ControllerContext {
  readonly env: Env;
  readonly client: RestClient;
  /** Shared informers, one per resource. Request them during initialization; they are started afterwards. */
  readonly informers: InformerFactory;
  /** The served resources. Like an informer, it is shared, and must be requested during initialization. */
  discovery(): DiscoveryCache;
  readonly config: ControllerManagerConfig;
  /** A recorder whose Events come from `component` ("deployment-controller"). */
  recorder(component: string): EventRecorder;
  /** A controller whose failed reconciles are reported through `onError`. */
  controller(name: string, options: Omit<ControllerOptions, 'env' | 'name' | 'onError'>): Runnable;
  /** Creates the `onError` callback for a Controller. */
  onError(controller: string): (key: string, error: unknown) => void;
}

/** A controller that runs until its signal aborts. Informers have synced before `run` is called. */
export interface Runnable {
  run(signal: AbortSignal): Promise<void>;
}

/** Registers informers, indices and handlers; does nothing else until it is run. */
export type InitController = (context: ControllerContext) => Runnable;

/** Runs several controllers as one. */
export function together(...parts: Runnable[]): Runnable {
  return {
    async run(signal) {
      await Promise.all(parts.map((part) => part.run(signal)));
    },
  };
}
