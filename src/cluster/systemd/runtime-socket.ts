// The CRI socket that containerd.service provides. While it is closed, calls fail and containers keep running.

import { type ContainerRuntime, RuntimeError } from '../../kubernetes/cri/runtime.ts';
import { dialError, runtimeEndpoint } from '../../kubernetes/kubelet/service/files.ts';

const loggedCalls = new Map<string | symbol, string>([
  ['pullImage', 'PullImage'],
  ['removeImage', 'RemoveImage'],
  ['createContainer', 'CreateContainer within sandbox'],
  ['startContainer', 'StartContainer for'],
  ['stopContainer', 'StopContainer for'],
  ['removeContainer', 'RemoveContainer for'],
  ['stopPodSandbox', 'StopPodSandbox for'],
  ['removePodSandbox', 'RemovePodSandbox for'],
]);

export class RuntimeSocket {
  readonly runtime: ContainerRuntime;
  log: ((message: string) => void) | undefined;
  #connection: AbortController | undefined;

  constructor(runtime: ContainerRuntime) {
    this.runtime = new Proxy(runtime, {
      get: (_, name) => {
        const method = Reflect.get(runtime, name);
        if (typeof method !== 'function') return method;
        return (...args: unknown[]) => {
          if (!this.#connection) {
            const error = new RuntimeError('Unavailable', dialError(runtimeEndpoint));
            if (name === 'events' || name === 'logs') throw error;
            return Promise.reject(error);
          }
          if (name === 'events')
            return runtime.events(AbortSignal.any([args[0] as AbortSignal, this.#connection.signal]));
          if (this.log && loggedCalls.has(name)) this.log(`${loggedCalls.get(name)} "${args[0]}"`);
          return method.apply(runtime, args);
        };
      },
    });
  }

  get isOpen(): boolean {
    return this.#connection !== undefined;
  }

  open(): void {
    this.#connection = new AbortController();
  }

  close(): void {
    this.#connection?.abort();
    this.#connection = undefined;
  }
}
