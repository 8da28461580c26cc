// Minimal pod sandbox configurations for tests, each with a unique UID.

import { plainSandbox } from '../../../kubernetes/cri/plain-config.ts';
import type { PodSandboxConfig } from '../../../kubernetes/cri/runtime.ts';

let serial = 0;

export function sandboxConfig(name: string, change: Partial<PodSandboxConfig> = {}): PodSandboxConfig {
  serial++;
  return plainSandbox(name, `00000000-0000-4000-9000-${String(serial).padStart(12, '0')}`, change);
}
