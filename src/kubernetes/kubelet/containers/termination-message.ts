// Reads termination messages from a file or the log. Upstream: getTerminationMessage in kuberuntime_container.go.
// Invariants: each is read once and cached while its container exists; it is the last 4096 bytes of the file, or the
// last 2048 bytes and 80 lines of the log.

import { concat } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import type { ContainerRuntime, ContainerStatus } from '../../cri/runtime.ts';
import { terminationFileAnnotation, terminationPolicyAnnotation } from '../pods/runtime-pod.ts';

const maxFileBytes = 4096;
const maxReadBytes = 1 << 20;
const maxLogBytes = 2048;
const maxLogLines = 80;

export class TerminationMessages {
  private readonly runtime: ContainerRuntime;
  private readonly os: NodeOs;
  private readonly known = new Map<string, string>();

  constructor(runtime: ContainerRuntime, os: NodeOs) {
    this.runtime = runtime;
    this.os = os;
  }

  /** Reads and caches the messages of exited containers. */
  async load(containers: ContainerStatus[]): Promise<void> {
    for (const container of containers)
      if (container.state === 'exited' && !this.known.has(container.id))
        this.known.set(container.id, await this.read(container));
  }

  get(container: ContainerStatus): string {
    return this.known.get(container.id) ?? '';
  }

  forget(containerId: string): void {
    this.known.delete(containerId);
  }

  private async read(container: ContainerStatus): Promise<string> {
    const file = container.annotations[terminationFileAnnotation];
    if (file) {
      const bytes = await this.endOfFile(file).catch(() => undefined);
      if (bytes && bytes.length > 0) return new TextDecoder().decode(bytes);
    }
    const fromLog =
      container.annotations[terminationPolicyAnnotation] === 'FallbackToLogsOnError' && container.exitCode !== 0;
    return fromLog ? this.tail(container.id) : '';
  }

  private async endOfFile(file: string): Promise<Uint8Array | undefined> {
    const start = await this.os.readFile(file, maxReadBytes);
    if (start?.length !== maxReadBytes) return start?.subarray(-maxFileBytes);
    // readFile cannot seek, and a process is too slow to start for every container.
    const { exitCode, stdout } = await this.os.run(['tail', '-c', String(maxFileBytes), file]);
    return exitCode === 0 ? stdout : start.subarray(-maxFileBytes);
  }

  private async tail(containerId: string): Promise<string> {
    const parts: Uint8Array[] = [];
    try {
      for await (const line of this.runtime.logs(containerId, { tailLines: maxLogLines })) parts.push(line.content);
    } catch (error) {
      return `Error reading termination message from logs: ${messageOf(error)}`;
    }
    return new TextDecoder().decode(concat(parts).subarray(-maxLogBytes));
  }
}
