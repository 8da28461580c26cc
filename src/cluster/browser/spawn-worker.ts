// Creates the Web Workers of a cluster. Each URL is written out, so that the bundler finds the worker's entry point.

import { reloadAdvice } from '../../base/env/load-module.ts';
import { retainWorker } from '../../base/env/worker/retain-worker.ts';
import { fileServer } from '../../nodes/machine/file-server/address.ts';
import type { ProcessRole } from '../config/config.ts';
import type { ProgramWorker } from '../user-code/user-programs.ts';

export type SpawnWorker = (name: string) => Worker;

export const spawn: Record<ProcessRole, SpawnWorker> = {
  etcd: (name) => new Worker(new URL('../../../workers/etcd.ts', import.meta.url), { type: 'module', name }),
  'kube-apiserver': (name) =>
    new Worker(new URL('../../../workers/kube-apiserver.ts', import.meta.url), { type: 'module', name }),
  'kube-controller-manager': (name) =>
    new Worker(new URL('../../../workers/kube-controller-manager.ts', import.meta.url), { type: 'module', name }),
  'kube-scheduler': (name) =>
    new Worker(new URL('../../../workers/kube-scheduler.ts', import.meta.url), { type: 'module', name }),
  node: (name) => new Worker(new URL('../../../workers/node.ts', import.meta.url), { type: 'module', name }),
};

/** The page starts a node's emulator, because in Firefox a worker that starts a worker sometimes hangs forever. */
export const spawnEmulator = () =>
  new Worker(new URL('../../../workers/machine.ts', import.meta.url), { type: 'module', name: 'machine' });

export const spawnEtcdProxy = (name: string) =>
  new Worker(new URL('../../../workers/external-etcd.ts', import.meta.url), { type: 'module', name });

export function spawnProgram(name: string, onError: (message: string) => void): ProgramWorker {
  const worker = retainWorker(
    new Worker(new URL('../../../workers/user-code.ts', import.meta.url), { type: 'module', name }),
  );
  worker.onerror = (event) => {
    event.preventDefault();
    onError(event.message || `The program's worker could not be loaded. ${reloadAdvice}`);
  };
  return { endpoint: worker, terminate: () => worker.terminate() };
}

export const spawnFileServer = () =>
  new Worker(new URL('../../../workers/file-server.ts', import.meta.url), { type: 'module', name: fileServer });
