// The real kube-apiserver, an oracle for tests.

import { condaProgram, type Found } from './conda.ts';

/** Path of a kube-apiserver 1.34, or the reason that it is unavailable. */
export const findApiServer = (): Found => condaProgram('kube-apiserver', 'kubernetes-server', '1.34.3');
