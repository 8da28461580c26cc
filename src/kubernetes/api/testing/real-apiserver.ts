// The real kube-apiserver, an oracle for tests, and the kube-controller-manager of the same package.

import { dirname, join } from 'node:path';
import { condaProgram, type Found } from './conda.ts';

/** Path of a kube-apiserver 1.34, or the reason that it is unavailable. */
export const findApiServer = (): Found => condaProgram('kube-apiserver', 'kubernetes-server', '1.34.3');

export function findControllerManager(): Found {
  const found = findApiServer();
  return found.path ? { path: join(dirname(found.path), 'kube-controller-manager') } : found;
}
