// The worker of one kube-controller-manager process.

import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { controllerManagerProcess, tightLimits } from '../src/cluster/processes/kube-controller-manager.ts';

runProcess(controllerManagerProcess(tightLimits));
